package runner

import (
	"testing"
	"time"
)

func TestPaceGoesByTheLatestWorlds(t *testing.T) {
	for name, c := range map[string]struct {
		history []int64
		want    time.Duration
	}{
		"the first wait for references": {[]int64{0, 0, 1, 11, 21}, 100 * time.Millisecond},
		"the first come from the cache": {[]int64{900, 910, 920, 930, 940}, 100 * time.Millisecond},
		"few have run":                  {[]int64{0, 1, 2, 3, 4}, 0},
		"there is only one tick":        {[]int64{50}, 0},
	} {
		if got := pace(c.history); got != c.want {
			t.Errorf("if %s, a world takes %v; want %v", name, got, c.want)
		}
	}
}
