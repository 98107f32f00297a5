//lint:file-ignore SA1019 These are the tests of deprecated names.

package clock_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/terrella-go/terrella/clock"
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
