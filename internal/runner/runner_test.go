package runner

import (
	"runtime"
	"testing"
)

func TestFreshWorldsUseAllCores(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	for _, c := range []struct {
		config Config
		owned  bool
		want   int
	}{
		{Config{Fresh: true}, false, 3},
		{Config{Fresh: true, Parallel: 1}, false, 1},
		{Config{Fresh: true}, true, 1}, // a worker starts no others
		{Config{}, false, 1},
	} {
		if got := max(1, (&Runner{config: c.config, owned: c.owned}).atATime()); got != c.want {
			t.Errorf("%+v: %d worlds at a time", c, got)
		}
	}
}
