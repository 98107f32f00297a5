package runner

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
)

// firstSeed is the first of the numbers from which other schedules are drawn.
const firstSeed = 1000

// A variation makes cases that are like that of a failure. An edit may move a failure out of the
// recorded run, and into one of these.
type variation struct {
	id   plan.Variation
	name string // in reports
	// least is how many runs it gets, however frequent the failure was.
	least int
	// wide tells that its runs have little in common with the recorded one. If one of them fails in
	// another way, that says nothing about this failure.
	wide bool
	make func(number uint64) plan.Case
}

// A varier varies the case of a failure.
type varier struct {
	plan.Case
	met     map[int]met   // by the place of the fault in the case
	elapsed time.Duration // how long its world lasts
}

type met struct {
	began   time.Duration
	moments []faults.When
}

// newVarier returns the varier of a case whose world lasts so long, and whose faults have met these
// events.
func newVarier(c plan.Case, list []plan.Met, elapsed time.Duration) *varier {
	v := &varier{Case: c, met: make(map[int]met), elapsed: elapsed}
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
func (v *varier) HasEvents() bool { return len(v.met) > 0 }

// timed reports whether a fault begins at a time, or at an event.
func timed(f *faults.Fault) bool { return !f.Spec().Setting && f.Spec().Layer != faults.Point }

// variations returns those that differ for this case. Faults move far only if free is set: a test
// that names its faults may be right to fail when they come at quite other times.
func (v *varier) variations(free bool) []variation {
	list := []variation{{plan.Schedules, "in other schedules", 32, false, v.schedule}}
	if v.HasEvents() {
		list = append(list, variation{plan.Events, "with faults at the events that they met", 64, false, v.atEvents})
	}
	if len(v.Faults)+len(v.Ops) > 0 {
		near := func(number uint64) plan.Case { return nearby(v.Case, number) }
		list = append(list, variation{plan.Near, "with faults and requests moved a little", 64, false, near})
		if free {
			list = append(list, variation{plan.Far, "with faults and requests moved far", 256, true, v.far})
		}
	}
	return append(list, variation{plan.Seeds, "with faults and requests drawn anew", 64, true, v.seed})
}

// schedule returns the case in another schedule.
func (v *varier) schedule(number uint64) plan.Case {
	c := v.Case
	c.Luck, c.FIFO = firstSeed+number, false
	return c
}

func (v *varier) stream(name string, number uint64) *prng.Stream {
	return prng.Seed(v.Seed).Name(name).Num(number).Stream()
}

// ownSchedules is how many cases of atEvents keep the schedule of the failure: one for each way in
// which a file says what a fault has met.
const ownSchedules = 4

// atEvents has faults begin at the events that they met.
func (v *varier) atEvents(number uint64) plan.Case {
	c, s := v.Clone(), v.stream("events", number)
	if number >= ownSchedules {
		c.Luck, c.FIFO = firstSeed+number, c.FIFO && s.Chance(1, 4)
	}
	for i := range c.Faults {
		switch m, ok := v.met[i]; {
		case !ok:
		case number < ownSchedules:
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

// recount returns a number of an event or a visit that is near n.
func recount(s *prng.Stream, n int) int {
	by := 1 + s.IntN(1<<s.IntN(4))
	if s.Chance(1, 2) && n > by {
		return n - by
	}
	return n + by
}

// nearby returns a case whose faults and operations are up to a second earlier or later than those of c,
// half the time all by the same, and whose schedule is another.
func nearby(c plan.Case, number uint64) plan.Case {
	c = c.Clone()
	c.Luck, c.FIFO = firstSeed+number, false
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
func (v *varier) far(number uint64) plan.Case {
	c, s := v.Clone(), v.stream("far", number)
	c.Luck, c.FIFO = firstSeed+number, c.FIFO && s.Chance(1, 4)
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
func (v *varier) seed(number uint64) plan.Case {
	if number == 0 {
		return plan.Case{Seed: v.Seed}
	}
	return plan.Case{Seed: v.stream("seeds", number).Uint64()}
}
