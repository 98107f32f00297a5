package clock

import (
	"slices"
	"time"
)

// Drift makes the clock run fast by ppm parts per million, or slow if ppm is negative, until end is
// called. The latest of several drifts counts. It panics unless ppm is above -1,000,000 and at most
// 10^12.
func (s *Skewed) Drift(ppm int64) (end func()) {
	checkDrift(ppm)
	s.change(func() { s.drifts = append(s.drifts, &ppm); s.setDrift(ppm) })
	return s.once(func() {
		if s.drifts = without(s.drifts, &ppm); len(s.drifts) > 0 {
			s.setDrift(latest(s.drifts))
		} else {
			s.setDrift(s.ownDrift)
		}
	})
}

func checkDrift(ppm int64) {
	if ppm <= -million || ppm > million*million {
		panic("clock: a drift must be above -1000000 parts per million, and at most 10^12")
	}
}

func (s *Skewed) setDrift(ppm int64) {
	s.pieces = s.pieces.change(s.elapsed(), func(p *piece) { p.drift = ppm })
}

// Jump moves wall time by d, back if d is negative, until end is called. Then it moves back by as
// much.
func (s *Skewed) Jump(d time.Duration) (end func()) {
	jump := func(d time.Duration) { s.pieces = s.pieces.jump(s.elapsed(), d) }
	s.change(func() { jump(d) })
	return s.once(func() { jump(-d) })
}

// Strobe makes wall time jump by d and back again, each after a period, until end is called. The
// latest of several strobes counts. With a period of 0 the clock is steady. A negative period panics.
func (s *Skewed) Strobe(d, period time.Duration) (end func()) {
	if period < 0 {
		panic("clock: the period of a strobe must not be negative")
	}
	set := func() {
		s.strobe = latest(s.strobes)
		s.strobe.begin = s.elapsed()
	}
	f := &strobe{jump: d, period: period}
	s.change(func() { s.strobes = append(s.strobes, f); set() })
	return s.once(func() { s.strobes = without(s.strobes, f); set() })
}

// Stop makes monotonic time stand still, and timers with it, until end is called. Wall time goes
// on. The clock runs again when all stops have ended.
func (s *Skewed) Stop() (end func()) {
	s.change(func() { s.addStops(1) })
	return s.once(func() { s.addStops(-1) })
}

func (s *Skewed) addStops(n int) {
	before := s.stops > 0
	s.stops += n
	if stopped := s.stops > 0; stopped != before {
		s.pieces = s.pieces.change(s.elapsed(), func(p *piece) { p.stopped = stopped })
	}
}

// LeapSecond inserts a leap second: once wall time reaches at, it shows the second before again.
func (s *Skewed) LeapSecond(at time.Time) {
	s.change(func() { s.leaps = append(s.leaps, at.Round(0)) })
}

// tolerated is the error of wall time that correct leaves: ntpd steps a clock only beyond it.
const tolerated = 128 * time.Millisecond

// correct takes back what drifts and leap seconds have done to wall time.
func (s *Skewed) correct() {
	s.change(func() {
		s.leaps = nil
		now := s.elapsed()
		p := s.pieces.at(now).from(now)
		gained := p.mono + p.asleep - p.begin - s.corrected
		if gained.Abs() <= tolerated {
			gained = 0
		}
		s.pieces = s.pieces.jump(now, -gained)
		s.corrected += gained
	})
}

// change changes the clock, and sets timers anew.
func (s *Skewed) change(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
	if s.group != 0 {
		s.group.SetClock(s.table())
	}
	for _, g := range s.guests {
		g.SetClock(s.table())
	}
	for _, a := range s.alarms {
		s.arm(a)
	}
}

// once returns a function that changes the clock when it is first called.
func (s *Skewed) once(f func()) func() {
	ended := false
	return func() {
		s.mu.Lock()
		first := !ended
		ended = true
		s.mu.Unlock()
		if first {
			s.change(f)
		}
	}
}

// latest returns the value of the fault that began last, zero if there is none.
func latest[T any](faults []*T) (last T) {
	if n := len(faults); n > 0 {
		last = *faults[n-1]
	}
	return last
}

func without[T any](faults []*T, f *T) []*T {
	return slices.DeleteFunc(faults, func(o *T) bool { return o == f })
}
