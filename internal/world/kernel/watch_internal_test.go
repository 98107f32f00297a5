package kernel

import (
	"runtime"
	"testing"
	"time"
)

func TestTicksWithoutAProcessorDoNotCount(t *testing.T) {
	defer func(real func() time.Duration) { unserved = real }(unserved)
	for share, want := range map[time.Duration]int64{0: 100, tick * 3 / 4: 26} {
		waited := time.Hour // before this turn
		unserved = func() time.Duration { return waited }
		w := &watched{config: new(Config)}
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

// On a busy machine some thread is always waiting, even while another one runs an endless loop.
func TestWaitingDoesNotExcuseATurnThatHasHadItsTime(t *testing.T) {
	defer func(a, b func() time.Duration) { unserved, served = a, b }(unserved, served)
	for share, ends := range map[time.Duration]bool{tick / 20: false, tick / 2: true} {
		waited, ran := time.Hour, time.Hour
		unserved = func() time.Duration { return waited }
		served = func() time.Duration { return ran }
		w := &watched{config: &Config{Watchdog: 10 * tick}}
		for range 100 {
			w.still++
			waited += 2 * tick
			ran += share * time.Duration(runtime.NumCPU())
			w.excuse()
		}
		if late := w.still > 10; late != ends {
			t.Errorf("each core runs the process for %v of a tick, and %d of 100 ticks count", share, w.still)
		}
	}
}
