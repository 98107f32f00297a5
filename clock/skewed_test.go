package clock_test

import (
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/terrella-go/terrella/clock"
)

const (
	second = time.Second
	hour   = time.Hour
)

// bubble runs a test in virtual time, where the time of day begins at midnight.
func bubble(t *testing.T, name string, f func(t *testing.T)) {
	t.Run(name, func(t *testing.T) { synctest.Test(t, f) })
}

// took returns the true time that f takes.
func took(f func()) time.Duration {
	start := time.Now()
	f()
	return time.Since(start)
}

func want[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: %v, want %v", what, got, want)
	}
}

// A clock without faults does what package time does.
func TestClocks(t *testing.T) {
	for name, make := range map[string]func() clock.Clock{
		"system": clock.System,
		"skewed": func() clock.Clock { return clock.NewSkewed(0) },
	} {
		bubble(t, name, func(t *testing.T) {
			c := make()
			start := c.Now()
			want(t, "now", start.Equal(time.Now()), true)
			want(t, "sleep", took(func() { c.Sleep(second) }), second)
			want(t, "sleep of nothing", took(func() { c.Sleep(-second) }), 0)
			want(t, "since", c.Since(start), second)
			want(t, "until", c.Until(start), -second)
			at := <-c.After(second)
			want(t, "after", at.Sub(start), 2*second)
			want(t, "after nothing", took(func() { <-c.After(-second) }), 0)
		})
	}
}

// TestFaultsAgainstTheirDefinitions changes clocks an hour after they were made, ends the change
// two hours later, and reads them at moments before, within and after it.
func TestFaultsAgainstTheirDefinitions(t *testing.T) {
	const begin, end = hour, 3 * hour
	type reading struct{ at, wall, mono time.Duration }
	never := func() {}
	for name, c := range map[string]struct {
		fault func(c *clock.Skewed, start time.Time) (end func())
		want  []reading
	}{
		"none": {func(*clock.Skewed, time.Time) func() { return never },
			[]reading{{0, 0, 0}, {begin, begin, begin}, {100 * hour, 100 * hour, 100 * hour}}},
		"fast by 100 parts per million": {func(c *clock.Skewed, _ time.Time) func() { return c.Drift(100) }, []reading{
			{begin + 9999, begin + 9999, begin + 9999}, {begin + 10_000, begin + 10_001, begin + 10_001},
			{begin + 5000*second, begin + 5000*second + second/2, begin + 5000*second + second/2},
			{4 * hour, 4*hour + 720*time.Millisecond, 4*hour + 720*time.Millisecond}}},
		"slow by 100 parts per million": {func(c *clock.Skewed, _ time.Time) func() { return c.Drift(-100) }, []reading{
			{begin + 1, begin, begin}, {begin + 2, begin + 1, begin + 1}, {4 * hour, 4*hour - 720*time.Millisecond, 4*hour - 720*time.Millisecond}}},
		"two drifts": {func(c *clock.Skewed, _ time.Time) func() { c.Drift(1000); return c.Drift(-1000) }, []reading{
			{begin + 1000*second, begin + 999*second, begin + 999*second},
			{end + 1000*second, end + 1000*second - 6200*time.Millisecond, end + 1000*second - 6200*time.Millisecond}}},
		"jump forward": {func(c *clock.Skewed, _ time.Time) func() { return c.Jump(10 * second) }, []reading{
			{begin - 1, begin - 1, begin - 1}, {begin, begin + 10*second, begin}, {end, end, end}}},
		"jump back": {func(c *clock.Skewed, _ time.Time) func() { return c.Jump(-10 * second) }, []reading{
			{begin, begin - 10*second, begin}, {end, end, end}}},
		"strobe": {func(c *clock.Skewed, _ time.Time) func() { return c.Strobe(7*second, second) }, []reading{
			{begin, begin, begin}, {begin + second - 1, begin + second - 1, begin + second - 1},
			{begin + second, begin + 8*second, begin + second}, {begin + 2*second, begin + 2*second, begin + 2*second},
			{end + second, end + second, end + second}}},
		"a strobe with no period": {func(c *clock.Skewed, _ time.Time) func() {
			c.Strobe(7*second, second)
			return c.Strobe(0, 0)
		}, []reading{{begin + second, begin + second, begin + second}}},
		"stop": {func(c *clock.Skewed, _ time.Time) func() { return c.Stop() }, []reading{
			{2 * hour, 2 * hour, begin}, {end, end, begin}, {4 * hour, 4 * hour, 2 * hour}}},
		"stop of a clock that drifts": {func(c *clock.Skewed, _ time.Time) func() { c.Drift(1000); return c.Stop() }, []reading{
			{begin + 1000*second, begin + 1001*second, begin}, {end + 1000*second, end + 1008200*time.Millisecond, begin + 1001*second}}},
		"two stops": {func(c *clock.Skewed, _ time.Time) func() { c.Stop()(); c.Stop(); return c.Stop() }, []reading{
			{end, end, begin}, {4 * hour, 4 * hour, begin}}},
		"leap second": {func(c *clock.Skewed, start time.Time) func() { c.LeapSecond(start.Add(2 * hour)); return never }, []reading{
			{2*hour - 1, 2*hour - 1, 2*hour - 1}, {2 * hour, 2*hour - second, 2 * hour}, {2*hour + second, 2 * hour, 2*hour + second}}},
		"leap second by the clock's own time": {func(c *clock.Skewed, start time.Time) func() {
			c.LeapSecond(start.Add(2 * hour))
			return c.Jump(hour - second)
		}, []reading{{begin + second - 1, 2*hour - 1, begin + second - 1}, {begin + second, 2*hour - second, begin + second}}},
	} {
		bubble(t, name, func(t *testing.T) {
			start := time.Now()
			s := clock.NewSkewed(0)
			time.AfterFunc(begin, func() {
				time.AfterFunc(end-begin, c.fault(s, start))
			})
			for _, w := range c.want {
				time.Sleep(w.at - time.Since(start))
				synctest.Wait()
				wall, mono := s.ReadAt(w.at)
				if wall := wall.Sub(start); wall != w.wall || mono != w.mono {
					t.Errorf("at %v: wall %v, monotonic %v; want %v, %v", w.at, wall, mono, w.wall, w.mono)
				}
			}
			for _, w := range c.want {
				_, mono := s.ReadAt(w.at)
				want(t, "monotonic time in the past, at "+w.at.String(), mono, w.mono)
			}
		})
	}
}

func TestTimersFollowChanges(t *testing.T) {
	for name, c := range map[string]struct {
		drift int64
		want  time.Duration // the first nanosecond at which the clock has counted ten seconds
	}{
		"fast": {1_000_000, 5 * second}, "slow": {-500_000, 20 * second}, "a little fast": {100, 9_999_000_100},
		"a little slow": {-100, 10_001_000_101},
	} {
		bubble(t, name, func(t *testing.T) {
			s := clock.NewSkewed(0)
			s.Drift(c.drift)
			want(t, "sleep", took(func() { s.Sleep(10 * second) }), c.want)
		})
	}
	bubble(t, "a jump moves wall time alone", func(t *testing.T) {
		s := clock.NewSkewed(0)
		start := s.Now()
		time.AfterFunc(second, func() { s.Jump(-hour) })
		want(t, "sleep", took(func() { s.Sleep(10 * second) }), 10*second)
		want(t, "since", s.Since(start), 10*second)
		want(t, "wall", s.Now().Sub(start), 10*second-hour)
		want(t, "since, without the monotonic reading", s.Since(start.UTC()), 10*second-hour)
	})
	bubble(t, "a drift begins under way", func(t *testing.T) {
		s := clock.NewSkewed(0)
		time.AfterFunc(4*second, func() { s.Drift(1_000_000) })
		want(t, "sleep", took(func() { s.Sleep(10 * second) }), 7*second)
	})
	bubble(t, "a clock returns to the drift that it was made with", func(t *testing.T) {
		s := clock.NewSkewed(0, 1_000_000)
		sleep := func() { s.Sleep(2 * second) }
		want(t, "its own drift", took(sleep), second)
		end := s.Drift(-500_000)
		want(t, "another drift", took(sleep), 4*second)
		end()
		want(t, "its own drift again", took(sleep), second)
	})
	bubble(t, "a timer set while the clock stands still", func(t *testing.T) {
		s := clock.NewSkewed(0)
		end := s.Stop()
		after := s.After(second)
		time.Sleep(hour)
		select {
		case <-after:
			t.Error("it fired")
		default:
		}
		end()
		want(t, "the rest", took(func() { <-after }), second)
	})
	bubble(t, "the clock stops and goes on", func(t *testing.T) {
		s := clock.NewSkewed(0)
		start := s.Now()
		time.AfterFunc(3*second, func() { time.AfterFunc(hour, s.Stop()) })
		want(t, "sleep", took(func() { s.Sleep(10 * second) }), hour+10*second)
		want(t, "since", s.Since(start), 10*second)
	})
}

func TestMonotonicReading(t *testing.T) {
	bubble(t, "survives Add", func(t *testing.T) {
		s := clock.NewSkewed(0)
		deadline := s.Now().Add(10 * second)
		s.Jump(hour)
		want(t, "until", s.Until(deadline), 10*second)
		want(t, "until, without", s.Until(deadline.In(time.UTC)), 10*second-hour)
		s.Sleep(second)
		want(t, "later", s.Until(deadline), 9*second)
	})
	s := clock.NewSkewed(hour) // in real time, where package time has readings of its own
	if now := s.Now(); now != now.Round(0) {
		t.Errorf("%#v has a monotonic reading of package time", now)
	}
}

func TestImpossibleFaults(t *testing.T) {
	s := clock.NewSkewed(0)
	for name, f := range map[string]func(){
		"a clock that stands":    func() { s.Drift(-1_000_000) },
		"a clock that goes back": func() { s.Drift(-1_000_001) },
		"too fast":               func() { s.Drift(math.MaxInt64) },
		"a negative period":      func() { s.Strobe(second, -1) },
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("no panic")
				}
			}()
			f()
		})
	}
}
