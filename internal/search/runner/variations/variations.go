// Package variations makes cases that are like that of a failure: with another schedule, or with
// faults and operations at other times. It runs none of them.
package variations

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// FirstSeed is the first of the numbers from which other schedules are drawn.
const FirstSeed = 1000

// A Variation makes cases that are like that of a failure. An edit may move a failure out of the
// recorded run, and into one of these.
type Variation struct {
	ID    plan.Variation
	Label string // in reports
	// Least is how many runs it gets, however frequent the failure was.
	Least int
	// Wide tells that its runs have little in common with the recorded one.
	Wide bool
	Make func(number uint64) plan.Case
}

// A Varier varies the case of a failure.
type Varier struct {
	plan.Case
	met     map[int]met   // by the place of the fault in the case
	elapsed time.Duration // how long its world lasts
}

type met struct {
	began   time.Duration
	moments []faults.When
}

// Of returns the varier of a case whose world lasts so long, and whose faults have met these
// events.
func Of(c plan.Case, list []plan.Met, elapsed time.Duration) *Varier {
	v := &Varier{Case: c, met: make(map[int]met), elapsed: elapsed}
	lines := faults.Texts(c.Faults)
	for _, m := range list {
		moments, _ := m.Moments() // was read already
		if i := slices.Index(lines, m.Fault); i >= 0 && len(moments) > 0 && timed(&c.Faults[i]) {
			v.met[i], lines[i] = met{time.Duration(m.Began), moments}, ""
		}
	}
	return v
}

// HasEvents reports whether it is known of any fault which event it has met.
func (v *Varier) HasEvents() bool { return len(v.met) > 0 }

// timed reports whether a fault begins at a time, or at an event.
func timed(f *faults.Fault) bool { return !f.Spec().Setting && f.Spec().Layer != faults.Point }

// All returns those that differ for this case. Faults move far only if free is set: a test
// that names its faults may be right to fail when they come at quite other times.
func (v *Varier) All(free bool) []Variation {
	list := []Variation{{plan.Schedules, "in other schedules", 32, false, v.Schedule}}
	if v.HasEvents() {
		list = append(list, Variation{plan.Events, "with faults at the same events", 64, false, v.AtEvents})
	}
	if len(v.Faults)+len(v.Ops) > 0 {
		near := func(number uint64) plan.Case { return Nearby(v.Case, number) }
		list = append(list, Variation{plan.Near, "with faults and requests moved a little", 64, false, near})
		if free {
			list = append(list, Variation{plan.Far, "with faults and requests moved far", 256, true, v.far})
		}
	}
	seeds := Variation{plan.Seeds, "with new faults and requests", 64, true, v.seed}
	if v.holds() { // what a partial fix leaves of a race often shows in less than 1 % of the worlds
		seeds.Least = 2048
	} else if v.Preemptions() != nil {
		seeds.Least = 512
	}
	return append(list, seeds)
}

// holds reports whether the case holds goroutines, by its seed or by a fault.
func (v *Varier) holds() bool {
	return prng.IsHolding(v.Seed) || slices.ContainsFunc(v.Faults, func(f faults.Fault) bool { return f.Kind == faults.Hold })
}

// Schedule returns the case in another schedule.
func (v *Varier) Schedule(number uint64) plan.Case {
	c := v.Case
	c.Luck, c.FIFO = FirstSeed+number, false
	return c
}

func (v *Varier) stream(name string, number uint64) *prng.Stream {
	return prng.Seed(v.Seed).Name(name).Num(number).Stream()
}

// OwnSchedules is how many cases of AtEvents keep the schedule of the failure: one for each way in
// which a file says what a fault has met.
const OwnSchedules = 4

// AtEvents has faults begin at the events that they met.
func (v *Varier) AtEvents(number uint64) plan.Case {
	c, s := v.Clone(), v.stream("events", number)
	if number >= OwnSchedules {
		c.Luck, c.FIFO = FirstSeed+number, c.FIFO && s.Chance(1, 4)
	}
	for i := range c.Faults {
		switch m, ok := v.met[i]; {
		case !ok:
		case number < OwnSchedules:
			c.Faults[i].When = m.moments[int(number)%len(m.moments)]
		default:
			c.Faults[i].When = m.draw(s, 0)
		}
	}
	return c
}

// draw returns a moment at an event that a fault has met, or at one like it. All else in the case
// comes later by shift.
func (m met) draw(s *prng.Stream, shift time.Duration) faults.When {
	w := m.moments[0]
	if w.Edge != 0 {
		return m.nearCall(s, shift)
	}
	if s.Chance(1, 2) {
		w = m.moments[s.IntN(len(m.moments))]
	}
	switch s.IntN(8) {
	case 0: // an edit has added such an event, or has taken one away
		w.Nth = recount(s, w.Nth)
	case 1: // or has renamed the file
		w.Named = ""
		fallthrough
	case 2, 3: // there are too many such events for their number to mean much
		early := time.Duration(s.IntN(int(time.Millisecond) << s.IntN(6)))
		w.Nth, w.At = 1, max(m.began-w.Plus+shift-early, 0)
	}
	return w
}

// nearCall returns the call that a fault has hit, or one of the calls around it. A fix that only moves the weak spot
// leaves it close by.
func (m met) nearCall(s *prng.Stream, shift time.Duration) faults.When {
	w := m.moments[0]
	if s.Chance(1, 2) {
		w = m.moments[s.IntN(len(m.moments))]
		if w.In[0] == "" { // the node may make many calls of other kinds before
			w.At = max(w.At, m.began-w.Plus-time.Duration(s.IntN(int(time.Millisecond)<<s.IntN(6))))
		}
		w.Nth, w.Plus = max(w.Nth-1+s.IntN(8), 1), 0
		if w.Event != site.Receive {
			w.Edge = []faults.Edge{faults.AtStart, faults.AtEnd}[s.IntN(2)]
		}
	}
	w.At = max(w.At+shift, 0)
	return w
}

// recount returns a number of an event or a visit that is near n.
func recount(s *prng.Stream, n int) int {
	by := 1 + s.IntN(1<<s.IntN(4))
	if s.Chance(1, 2) && n > by {
		return n - by
	}
	return n + by
}

// Nearby returns a case whose faults and operations are up to a second earlier or later than those of c,
// half the time all by the same, and whose schedule is another.
func Nearby(c plan.Case, number uint64) plan.Case {
	c = c.Clone()
	c.Luck, c.FIFO = FirstSeed+number, false
	s := prng.Seed(c.Seed).Name("nearby").Num(number).Stream()
	most := int64(time.Millisecond) << (number % 11)
	move := func() time.Duration { return time.Duration(int64(s.Uint64()%uint64(2*most+1)) - most) }
	all := move()
	by := func() time.Duration {
		if number%2 == 0 {
			return all
		}
		return move()
	}
	for i := range c.Faults {
		switch w := &c.Faults[i].When; {
		case w.At > 0:
			w.At = max(w.At+by(), 0)
		case w.Event == faults.Visit && number%2 == 1:
			w.Nth = recount(s, w.Nth)
		}
	}
	for i := range c.Ops {
		c.Ops[i].At = plan.Duration(max(time.Duration(c.Ops[i].At)+by(), 0))
	}
	return c
}

// far moves all faults and operations by the same time, up to the length of the run. Mostly they come
// later, as they must after a slower start. In half of the cases faults follow their events instead.
func (v *Varier) far(number uint64) plan.Case {
	c, s := v.Clone(), v.stream("far", number)
	c.Luck, c.FIFO = FirstSeed+number, c.FIFO && s.Chance(1, 4)
	shift := time.Duration(s.Float64() * float64(max(v.elapsed, time.Second)>>s.IntN(6)))
	if s.Chance(1, 4) {
		shift = -shift
	}
	follow, visits := s.Chance(1, 2), s.IntN(1<<s.IntN(7))
	for i := range c.Faults {
		f := &c.Faults[i]
		switch m, ok := v.met[i]; {
		case ok && follow:
			f.When = m.draw(s, shift)
		case timed(f):
			f.When.At = max(f.When.At+shift, 0)
		case f.When.Event == faults.Visit:
			f.When.Nth += visits
		}
	}
	for i := range c.Ops {
		c.Ops[i].At = max(c.Ops[i].At+plan.Duration(shift), 0)
	}
	return c
}

// seed draws everything anew, first from the seed that has failed.
func (v *Varier) seed(number uint64) plan.Case {
	if number == 0 {
		return plan.Case{Seed: v.Seed, Start: v.Start, Scenario: v.Scenario, Quiet: v.Quiet}
	}
	seed := v.stream("seeds", number).Uint64()
	// Its failure may be far rarer in other worlds, which would then pass for a fix. The same is true of any race once
	// an edit has moved its goroutines apart in time.
	if v.holds() || v.Preemptions() != nil && number%2 == 0 {
		seed = prng.Holding(seed)
	}
	return plan.Case{Seed: seed, Start: v.Start, Scenario: v.Scenario, Quiet: v.Quiet}
}

// Exceeds reports whether a variation has left the limits of the test, which its origin keeps.
func Exceeds(o, origin *pool.Outcome) bool { return o.Fit.Exceeded && !origin.Fit.Exceeded }
