//lint:file-ignore SA1019 These are the tests of deprecated names.

package clock_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/sim"
)

// Each change begins one second into a sleep of ten, on the clock and on its timeline.
func TestDeprecatedChanges(t *testing.T) {
	type line = clock.Timeline
	leap := time.Date(2000, 1, 1, 0, 0, 5, 0, time.UTC)
	for name, c := range map[string]struct {
		change     func(*clock.Skewed)
		line       func(line) line
		took, wall time.Duration
	}{
		"step": {func(s *clock.Skewed) { s.Step(-hour) },
			func(l line) line { return l.Step(second, -hour) }, 10 * second, 10*second - hour},
		"drift": {func(s *clock.Skewed) { s.SetDrift(2_000_000) },
			func(l line) line { return l.Drift(second, 2_000_000) }, 4 * second, 10 * second},
		"slew back": {func(s *clock.Skewed) { s.Slew(-second, 500_000) },
			func(l line) line { return l.Slew(second, -second, 500_000) }, 11 * second, 10 * second},
		"a step within a slew": {func(s *clock.Skewed) { s.Slew(2*second, 1_000_000); s.Step(hour) },
			func(l line) line { return l.Slew(second, 2*second, 1_000_000).Step(second, hour) },
			8 * second, 10*second + hour},
		"suspend twice": {func(s *clock.Skewed) { s.Suspend(); s.Suspend(); time.AfterFunc(hour, s.Resume) },
			func(l line) line { return l.Suspend(second).Resume(second + hour) }, hour + 10*second, hour + 10*second},
		"inserted leap second": {func(s *clock.Skewed) { s.Leap(leap, true) },
			func(l line) line { return l.Leap(leap, true) }, 10 * second, 9 * second},
		"deleted leap second": {func(s *clock.Skewed) { s.Leap(leap, false) },
			func(l line) line { return l.Leap(leap, false) }, 10 * second, 11 * second},
		"strobe": {func(s *clock.Skewed) { clock.NewOverlay(s).Strobe(hour, 6*second) },
			func(l line) line { return l.Strobe(second, hour, 6*second) }, 10 * second, 10*second + hour},
		"a strobe that has ended": {func(s *clock.Skewed) { s.Strobe(hour, 6*second); s.Strobe(0, 0) },
			func(l line) line { return l.Strobe(second, hour, 6*second).Strobe(second, 0, 0) },
			10 * second, 10 * second},
	} {
		bubble(t, name, func(t *testing.T) {
			s, start := clock.NewSkewed(0, 0), time.Now()
			before := s.Timeline()
			time.AfterFunc(second, func() { c.change(s) })
			want(t, "sleep", took(func() { s.Sleep(10 * second) }), c.took)
			want(t, "wall time", s.Read().Wall.Sub(start), c.wall)
			want(t, "monotonic time", s.Read().Mono, 10*second)
			made := clock.NewTimeline(start, 0)
			for _, l := range []line{s.Timeline(), c.line(before), c.line(line{}), c.line(made)} {
				want(t, "the timeline", l.At(c.took), s.Read())
				want(t, "its past", l.At(second/2).Mono, second/2)
				at, _ := l.When(0, 10*second)
				want(t, "when", at, c.took)
			}
			want(t, "the timeline before the change", before.At(hour).Wall.Sub(start), hour)
		})
	}
}

func TestOverlayOnADriftingClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := clock.NewSkewed(0, 1_000_000)
		o := clock.NewOverlay(s)
		sleep := func() { s.Sleep(2 * second) }
		want(t, "its own drift", took(sleep), second)
		end := o.Drift(-500_000)
		want(t, "another drift", took(sleep), 4*second)
		end()
		time.AfterFunc(hour, o.Stop())
		want(t, "a stop", took(sleep), hour+second)
		before := s.Now()
		o.Jump(hour)
		want(t, "a jump", s.Now().Sub(before), hour)
	})
}

// checkTimers checks the timers and contexts of a clock that runs twice as fast as true time.
func checkTimers(s *clock.Skewed, now func() time.Duration, errorf func(string, ...any)) {
	takes := func(what string, want time.Duration, f func()) {
		start := now()
		if f(); now()-start != want {
			errorf("%s takes %v; want %v", what, now()-start, want)
		}
	}
	timer := s.NewTimer(hour)
	if !timer.Stop() || timer.Stop() || timer.Reset(0) {
		errorf("a stopped timer says that it runs")
	}
	s.Sleep(2)
	timer.Reset(2 * second)
	takes("a timer that had fired unheard", second, func() { <-timer.C })

	called := make(chan bool)
	s.AfterFunc(second, func() { errorf("a stopped function is called") }).Stop()
	s.AfterFunc(4*second, func() { close(called) })
	takes("a function", 2*second, func() { <-called })

	ticker := s.NewTicker(2 * second)
	takes("two ticks", 2*second, func() { <-ticker.C; <-ticker.C })
	s.Sleep(21 * second)
	takes("a tick after missed ones", second/2, func() { <-ticker.C; <-ticker.C })
	ticker.Reset(10 * second)
	takes("two slower ticks", 10*second, func() { <-ticker.C; <-ticker.C })
	ticker.Stop()
	select {
	case <-ticker.C:
		errorf("a stopped ticker ticks")
	case <-s.After(hour):
	}

	ctx, cancel := s.WithTimeout(context.Background(), 2*second)
	defer cancel()
	child, cancel := s.WithDeadline(ctx, s.Now().Add(hour))
	defer cancel()
	takes("a time-out", second, func() { <-child.Done() })
	parent, cancel := context.WithCancel(context.Background())
	other, stop := s.WithTimeout(parent, hour)
	defer stop()
	takes("a cancellation", 0, func() { cancel(); <-other.Done() })
	if child.Err() != context.DeadlineExceeded || other.Err() != context.Canceled {
		errorf("the contexts end with %v and %v", child.Err(), other.Err())
	}
}

func TestDeprecatedTimers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		checkTimers(clock.NewSkewed(hour, 1_000_000), func() time.Duration { return time.Since(start) }, t.Errorf)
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
			n.Clock().Slew(-second, 500_000)
			start := w.Elapsed()
			if time.Sleep(10 * second); w.Elapsed()-start != 11*second {
				w.Errorf("a sleep over a slew takes %v", w.Elapsed()-start)
			}
			return nil
		})
		<-done
	})
}
