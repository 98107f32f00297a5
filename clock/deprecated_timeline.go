package clock

import (
	"math"
	"slices"
	"time"
)

// A Timeline is what a clock shows at each true time, counted from its beginning. It is a value: its
// methods return another one, which differs from a moment on. The zero value shows true time, from
// the first second of the year 2000.
//
// Deprecated: Use a [Skewed] clock in a bubble of [testing/synctest].
type Timeline struct{ line timeline }

// A Reading is what a clock shows.
//
// Deprecated: Use [Skewed.Now] and [Skewed.Since].
type Reading struct {
	// Wall is the time of day.
	Wall time.Time
	// Mono is the monotonic time since the beginning.
	Mono time.Duration
}

// NewTimeline returns the timeline of a clock that begins at a wall time, and runs fast by drift
// parts per million.
//
// Deprecated: Use [NewSkewed].
func NewTimeline(begin time.Time, drift int64) Timeline {
	checkDrift(drift)
	return Timeline{timeline{epoch: begin.Round(0).UTC(), pieces: pieces{{drift: drift}}}}
}

// At returns what the clock shows at a true time.
func (l Timeline) At(at time.Duration) Reading {
	if l.line.epoch.IsZero() {
		l.line.epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	wall, mono := l.line.read(at)
	return Reading{wall, mono}
}

// When returns the first true time, not before now, at which monotonic time has reached mono. It
// reports false if it never does, because the clock is suspended.
func (l Timeline) When(now, mono time.Duration) (time.Duration, bool) {
	return l.line.pieces.when(now, mono)
}

// Step returns the timeline with wall time moved by d from a true time on.
func (l Timeline) Step(at, d time.Duration) Timeline {
	l.line.pieces = slices.Clone(l.line.pieces).jump(at, d)
	return l
}

// Drift returns the timeline with another drift from a true time on. A slew ends there.
func (l Timeline) Drift(at time.Duration, drift int64) Timeline {
	checkDrift(drift)
	return l.change(at, func(p *piece) { p.drift, p.slew = drift, 0 })
}

// Slew returns the timeline with the clock gaining d, or losing it, from a true time on. It runs
// faster or slower by rate parts per million until then, as after adjtime(3). Slew panics if the rate
// is not positive.
func (l Timeline) Slew(at, d time.Duration, rate int64) Timeline {
	l.line.pieces = slices.Clone(l.line.pieces).slew(at, d, rate)
	return l
}

// Suspend returns the timeline with monotonic time standing still from a true time on. A slew ends
// there.
func (l Timeline) Suspend(at time.Duration) Timeline {
	return l.change(at, func(p *piece) { p.stopped, p.slew = true, 0 })
}

// Resume returns the timeline with monotonic time running again from a true time on.
func (l Timeline) Resume(at time.Duration) Timeline {
	return l.change(at, func(p *piece) { p.stopped = false })
}

// Strobe returns the timeline with wall time jumping forth and back, each after a period, from a true
// time on. A period of 0 ends that.
func (l Timeline) Strobe(at, jump, period time.Duration) Timeline {
	checkPeriod(period)
	l.line.strobe = strobe{at, jump, period}
	return l
}

// Leap returns the timeline with a leap second; see [Skewed.Leap].
func (l Timeline) Leap(at time.Time, inserted bool) Timeline {
	l.line.leaps = append(slices.Clip(l.line.leaps), leapSecond(at, inserted))
	return l
}

func (l Timeline) change(at time.Duration, f func(*piece)) Timeline {
	l.line.pieces = slices.Clone(l.line.pieces).change(at, f)
	return l
}

// slew adds a piece in which the clock gains d, and one that goes on after it.
func (ps pieces) slew(at, d time.Duration, rate int64) pieces {
	if rate <= 0 {
		panic("clock: the rate of a slew must be positive")
	}
	// The time is rounded so that the piece after it makes up for the rest by going forward.
	took := scale(d, million, rate)
	if d < 0 {
		took, rate = scaleUp(-d, million, rate), -rate
	}
	took = min(took, math.MaxInt64-at)
	first := ps.at(at).from(at)
	checkDrift(first.drift + rate)
	ps = ps.change(at, func(p *piece) { p.slew = rate })
	return ps.change(at+took, func(p *piece) {
		p.slew, p.mono = 0, first.mono+scale(took, million+first.drift, million)+d
	})
}
