package clock

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
)

// Step moves wall time by d, back if d is negative.
//
// Deprecated: Use [Skewed.Jump].
func (s *Skewed) Step(d time.Duration) { s.Jump(d) }

// SetDrift makes the clock run fast by drift parts per million, or slow. A [Skewed.Drift] that
// begins later counts instead, until it ends.
//
// Deprecated: Use [Skewed.Drift].
func (s *Skewed) SetDrift(drift int64) {
	checkDrift(drift)
	s.change(func() {
		s.ownDrift = drift
		s.setDrift(drift)
	})
}

// Slew makes the clock gain d, or lose it, little by little: by rate parts per million. It panics if
// the rate is not positive.
//
// Deprecated: Use [Skewed.Drift] for a while.
func (s *Skewed) Slew(d time.Duration, rate int64) {
	s.change(func() {
		s.changed = s.elapsed()
		s.pieces = s.pieces.slew(s.changed, d, rate)
	})
}

// Leap puts a leap second where wall time reaches at. The clock shows the second before again if
// the leap second is inserted, and otherwise skips the next.
//
// Deprecated: Use [Skewed.LeapSecond].
func (s *Skewed) Leap(at time.Time, inserted bool) {
	s.change(func() { s.leaps = append(s.leaps, leapSecond(at, inserted)) })
}

func leapSecond(at time.Time, inserted bool) leap {
	if inserted {
		return leap{at.Round(0), -time.Second}
	}
	return leap{at.Round(0), time.Second}
}

// Suspend stops monotonic time and timers until [Skewed.Resume]. Wall time goes on.
//
// Deprecated: Use [Skewed.Stop].
func (s *Skewed) Suspend() { s.suspend(true) }

// Resume ends what [Skewed.Suspend] began.
//
// Deprecated: Call the function that [Skewed.Stop] returns.
func (s *Skewed) Resume() { s.suspend(false) }

func (s *Skewed) suspend(on bool) {
	s.change(func() {
		switch {
		case on && !s.suspended:
			s.addStops(1)
		case !on && s.suspended:
			s.addStops(-1)
		}
		s.suspended = on
	})
}

// Read returns what the clock shows now.
//
// Deprecated: Use [Skewed.Now] and [Skewed.Since].
func (s *Skewed) Read() Reading {
	s.mu.Lock()
	defer s.mu.Unlock()
	wall, mono := s.read(s.elapsed())
	return Reading{wall, mono}
}

// Timeline returns what the clock shows, as a value. True time counts from when the clock was made.
//
// Deprecated: Ask the clock itself.
func (s *Skewed) Timeline() Timeline {
	s.mu.Lock()
	defer s.mu.Unlock()
	return Timeline{timeline{s.epoch, slices.Clone(s.pieces), s.strobe, slices.Clone(s.leaps)}}
}

// Govern has package time follow the clock for a group of goroutines of a world.
//
// Deprecated: A world does this for the clock of each node.
func (s *Skewed) Govern(group uint32) { hooks.OfClock(s).GovernTime(kernel.Group(group)) }

// An Overlay begins faults of a clock that may overlap and end in any order.
//
// Deprecated: The methods of [Skewed] do the same.
type Overlay struct{ c *Skewed }

// NewOverlay returns an overlay of a clock.
//
// Deprecated: The methods of [Skewed] do the same.
func NewOverlay(c *Skewed) *Overlay { return &Overlay{c} }

// Drift is [Skewed.Drift].
func (o *Overlay) Drift(ppm int64) (end func()) { return o.c.Drift(ppm) }

// Jump is [Skewed.Jump].
func (o *Overlay) Jump(d time.Duration) (end func()) { return o.c.Jump(d) }

// Strobe is [Skewed.Strobe].
func (o *Overlay) Strobe(d, period time.Duration) (end func()) { return o.c.Strobe(d, period) }

// Stop is [Skewed.Stop].
func (o *Overlay) Stop() (end func()) { return o.c.Stop() }
