package clock

import (
	"math"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// Skewed is the clock of a simulated machine. It shows true time, apart from its offset and the
// faults in force. Its methods may be called from several goroutines at once.
//
// To the goroutines of its own node it is package time. To others, Since, Until, Sleep and After go
// by its monotonic time, so a jump of the wall clock does not change them. Since and Until
// recognize the times that Now has returned by their location, which is called UTC. As with package
// time, a time keeps its monotonic reading through Add, and loses it through UTC, Local, In and
// marshalling. Unlike there, Round(0) keeps it, and t.Sub(u) always goes by the wall clock.
type Skewed struct {
	start time.Time // true

	mu turn.Lock
	timeline
	group  kernel.Group   // whose package time shows this clock; 0 for none
	guests []kernel.Group // further ones, until the next is governed
	alarms []*alarm       // in the order in which they were set
	zones  map[time.Duration]*time.Location
	apart  map[*time.Location]time.Duration // how far wall time was ahead of monotonic time

	corrected time.Duration // what correct has taken back of drifts

	drifts  []*int64  // in force
	strobes []*strobe // in force
	stops   int       // in force

	ownDrift int64 // while no drift is in force
}

var _ Clock = (*Skewed)(nil)

// A clockInside has the methods that the simulator needs, and that are no part of the public API. Package hooks documents
// them.
type clockInside struct{ s *Skewed }

func init() { hooks.OfClock = func(clock any) hooks.Clock { return clockInside{clock.(*Skewed)} } }

func (in clockInside) GovernTime(g kernel.Group) {
	s := in.s
	s.mu.Lock()
	defer s.mu.Unlock()
	s.group, s.guests = g, nil
	s.group.SetClock(s.table())
}

func (in clockInside) ShareTime(g kernel.Group) (end func()) {
	s := in.s
	s.mu.Lock()
	defer s.mu.Unlock()
	s.guests = append(s.guests, g)
	g.SetClock(s.table())
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.guests = slices.DeleteFunc(s.guests, func(other kernel.Group) bool { return other == g })
	}
}

func (in clockInside) Read() (monotonic, stopped time.Duration) {
	s := in.s
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.elapsed()
	p := s.pieces.at(now).from(now)
	return p.mono, p.asleep
}

func (in clockInside) WallTime(at time.Time) time.Time {
	s := in.s
	s.mu.Lock()
	defer s.mu.Unlock()
	wall, _ := s.read(at.Sub(s.start))
	return wall
}

func (in clockInside) Correct() { in.s.correct() }

func (in clockInside) HoldTimers() (release func()) {
	s := in.s
	show := func(table func() *kernel.Clock) {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, g := range append([]kernel.Group{s.group}, s.guests...) {
			if g != 0 {
				g.SetClock(table())
			}
		}
	}
	show(func() *kernel.Clock {
		c := s.table()
		c.Pieces = []kernel.ClockPiece{{From: c.Start, Node: c.Start}}
		return c
	})
	return func() { show(s.table) }
}

// NewSkewed returns a clock whose wall time is ahead of true time by offset, or behind if offset is
// negative.
//
// One further argument is a lasting drift in parts per million. It is there for older programs; use
// [Skewed.Drift].
func NewSkewed(offset time.Duration, drift ...int64) *Skewed {
	if len(drift) > 1 {
		panic("clock: NewSkewed takes one drift at most")
	}
	first := piece{apart: offset}
	if len(drift) == 1 {
		checkDrift(drift[0])
		first.drift = drift[0]
	}
	start := kernel.WorldTime()
	return &Skewed{
		start:    start,
		timeline: timeline{epoch: start.Round(0).UTC(), pieces: pieces{first}},
		ownDrift: first.drift,
		zones:    make(map[time.Duration]*time.Location),
		apart:    make(map[*time.Location]time.Duration),
	}
}

func (s *Skewed) elapsed() time.Duration { return kernel.WorldTime().Sub(s.start) }

// own reports whether package time shows the current goroutine this clock.
func (s *Skewed) own() bool {
	m, ok := kernel.Now()
	if !ok || m.Group == 0 {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return m.Group == s.group || slices.Contains(s.guests, m.Group)
}

// Now returns wall time.
func (s *Skewed) Now() time.Time {
	if s.own() {
		return time.Now()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now()
}

func (s *Skewed) now() time.Time {
	wall, mono := s.read(s.elapsed())
	if s.stops > 0 {
		return wall // without a monotonic reading, as it stands still
	}
	apart := wall.Sub(s.start) - mono
	z := s.zones[apart]
	if z == nil {
		z = time.FixedZone("UTC", 0)
		s.zones[apart], s.apart[z] = z, apart
	}
	return wall.In(z)
}

// Since returns the time that has passed since t: by monotonic time if t comes from Now, else by
// wall time.
func (s *Skewed) Since(t time.Time) time.Duration { return -s.Until(t) }

// Until returns the time that will pass until t: by monotonic time if t comes from Now, else by
// wall time.
func (s *Skewed) Until(t time.Time) time.Duration {
	if s.own() {
		return time.Until(t)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	wall, mono := s.read(s.elapsed())
	if apart, ok := s.apart[t.Location()]; ok {
		return t.Sub(s.start) - apart - mono
	}
	return t.Round(0).Sub(wall)
}

// Sleep pauses the current goroutine until monotonic time has advanced by d.
func (s *Skewed) Sleep(d time.Duration) {
	if s.own() {
		time.Sleep(d)
	} else if d > 0 {
		<-s.After(d)
	}
}

// After returns a channel that receives the wall time when monotonic time has advanced by d.
func (s *Skewed) After(d time.Duration) <-chan time.Time {
	if s.own() {
		return time.After(d)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	_, now := s.read(s.elapsed())
	a := &alarm{due: now + min(max(d, 0), math.MaxInt64-now), c: make(chan time.Time, 1)}
	s.alarms = append(s.alarms, a)
	s.arm(a)
	return a.c
}

// An alarm is a timer that follows the clock.
type alarm struct {
	due   time.Duration // monotonic
	c     chan time.Time
	timer *time.Timer // in true time; nil while the clock has always stood still
}

// arm sets an alarm's timer to when the alarm is due, by what is known now.
func (s *Skewed) arm(a *alarm) {
	now := s.elapsed()
	at, ok := s.pieces.at(now).when(now, a.due)
	switch {
	case !ok && a.timer != nil:
		a.timer.Stop()
	case !ok:
	case a.timer == nil:
		a.timer = kernel.AfterFunc(at-now, func() { s.fire(a) })
	default:
		kernel.Reset(a.timer, at-now)
	}
}

// fire is called when an alarm's timer has fired.
func (s *Skewed) fire(a *alarm) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.Index(s.alarms, a)
	if i < 0 {
		return
	}
	_, mono := s.read(s.elapsed())
	if mono < a.due {
		s.arm(a) // the clock was changed meanwhile
		return
	}
	s.alarms = slices.Delete(s.alarms, i, i+1)
	a.c <- s.now()
}
