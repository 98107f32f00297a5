package kernel

import (
	"testing"
	"time"
)

func TestTicksWithoutAProcessorDoNotCount(t *testing.T) {
	defer func(real func() time.Duration) { unserved = real }(unserved)
	for share, want := range map[time.Duration]int64{0: 100, tick * 3 / 4: 26} {
		waited := time.Hour // before this turn
		unserved = func() time.Duration { return waited }
		w := new(watched)
		for range 100 {
			w.still++
			waited += share
			w.excuse()
		}
		if w.still != want {
			t.Errorf("the process waits for %v of each tick, and %d of 100 ticks count; want %d", share, w.still, want)
		}
	}
}
