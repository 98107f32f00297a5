//lint:file-ignore SA1019 These are the tests of deprecated names.

package sim_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/sim"
)

// checkTimers checks the timers and contexts of a clock that runs twice as fast as true time.
func checkTimers(s *clock.Skewed, now func() time.Duration, errorf func(string, ...any)) {
	takes := func(what string, want time.Duration, f func()) {
		start := now()
		if f(); now()-start != want {
			errorf("%s takes %v; want %v", what, now()-start, want)
		}
	}
	timer := s.NewTimer(time.Hour)
	if !timer.Stop() || timer.Stop() || timer.Reset(0) {
		errorf("a stopped timer says that it runs")
	}
	s.Sleep(2)
	timer.Reset(2 * time.Second)
	takes("a timer that had fired unheard", time.Second, func() { <-timer.C })

	called := make(chan bool)
	s.AfterFunc(time.Second, func() { errorf("a stopped function is called") }).Stop()
	s.AfterFunc(4*time.Second, func() { close(called) })
	takes("a function", 2*time.Second, func() { <-called })

	ticker := s.NewTicker(2 * time.Second)
	takes("two ticks", 2*time.Second, func() { <-ticker.C; <-ticker.C })
	s.Sleep(21 * time.Second)
	takes("a tick after missed ones", time.Second/2, func() { <-ticker.C; <-ticker.C })
	ticker.Reset(10 * time.Second)
	takes("two slower ticks", 10*time.Second, func() { <-ticker.C; <-ticker.C })
	ticker.Stop()
	select {
	case <-ticker.C:
		errorf("a stopped ticker ticks")
	case <-s.After(time.Hour):
	}

	ctx, cancel := s.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	child, cancel := s.WithDeadline(ctx, s.Now().Add(time.Hour))
	defer cancel()
	takes("a time-out", time.Second, func() { <-child.Done() })
	parent, cancel := context.WithCancel(context.Background())
	other, stop := s.WithTimeout(parent, time.Hour)
	defer stop()
	takes("a cancellation", 0, func() { cancel(); <-other.Done() })
	if child.Err() != context.DeadlineExceeded || other.Err() != context.Canceled {
		errorf("the contexts end with %v and %v", child.Err(), other.Err())
	}
}

func TestDeprecatedTimers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		checkTimers(clock.NewSkewed(time.Hour, 1_000_000), func() time.Duration { return time.Since(start) }, t.Errorf)
	})
}

func TestDeprecatedTimersAndSlewsOnANode(t *testing.T) {
	sim.Config{Runs: 2, ExactTime: true}.Test(t, func(w *sim.World) {
		done := make(chan bool)
		w.Node("n", func(_ context.Context, n *sim.Node) error {
			defer close(done)
			n.Clock().SetDrift(1_000_000)
			checkTimers(n.Clock(), w.Elapsed, w.Errorf)
			n.Clock().SetDrift(0)
			n.Clock().Slew(-time.Second, 500_000)
			start := w.Elapsed()
			if time.Sleep(10 * time.Second); w.Elapsed()-start != 11*time.Second {
				w.Errorf("a sleep over a slew takes %v", w.Elapsed()-start)
			}
			return nil
		})
		<-done
	})
}
