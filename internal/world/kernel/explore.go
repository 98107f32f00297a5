package kernel

import (
	"slices"
)

// An Explorer goes through the schedules of a program. Of those that differ only in the order of
// steps that have nothing to do with each other it runs one: dynamic partial-order reduction
// (Flanagan and Godefroid, POPL 2005) with source sets and sleep sets (Abdulla and others, POPL
// 2014).
//
// Goroutines share memory under locks, through channels and by atomic operations, and they share
// timers, files and sockets; a data race is not seen here. A select statement takes each of its
// ready cases. What the program draws is the same in each schedule.
type Explorer struct {
	// Schedules is how many were run to their end, Spent how many more were begun and turned out to be known.
	Schedules, Spent int
	// TooLong says that a schedule had more steps than there is room for: it was not run to its end.
	TooLong bool
	// Unseen says why schedules may be missing. It is empty if none are.
	Unseen string

	states   []state
	schedule Schedule
}

// A state is what lies before a step of the latest run.
type state struct {
	chosen  uint32
	choice  uint32   // which of its ready cases the step's select statement takes
	cases   uint32   // how many there are
	could   []uint32 // run
	planned []uint32 // have to run next, one after the other
	done    []uint32 // have been tried
	asleep  []uint32 // need not be tried
	light   []uint32 // those of both whose steps do more than they announce
}

// Next has run run another schedule. It reports whether there was one left.
func (e *Explorer) Next(run func(*Schedule)) bool {
	if e.Schedules+e.Spent > 0 && !e.backtrack() {
		return false
	}
	run(&e.schedule)
	r := e.schedule.run
	switch {
	case r.lost:
		e.Unseen = "the program has taken another way under the same schedule, so something outlives its worlds"
		return false
	case r.full && !r.fair:
		// A goroutine may wait in a loop. A loop that ends by itself can look the same, so a program
		// is searched fairly only if it has to be.
		*e = Explorer{schedule: Schedule{fair: true, run: r}}
		return e.Next(run)
	case r.full:
		e.TooLong = true
		return false
	case r.spent:
		e.Spent++
	default:
		e.Schedules++
	}
	e.notice()
	e.extend(r)
	e.race(r)
	return true
}

// notice notes what keeps the latest run from telling all conflicts.
func (e *Explorer) notice() {
	switch {
	case e.schedule.served:
		e.Unseen = "the program has waited for a goroutine or a timer outside of the world"
	case !simSeesAtomics():
		e.Unseen = "atomic operations are not seen without the compiler of Terrella's toolchain, which TERRELLA_VARIABLES=shared turns off"
	}
}

// Script returns who ran, step by step, in the latest schedule.
func (e *Explorer) Script() []uint32 { return e.schedule.run.ran }

// backtrack goes back to the latest state that has something left to try.
func (e *Explorer) backtrack() bool {
	for ; len(e.states) > 0; e.states = e.states[:len(e.states)-1] {
		s := &e.states[len(e.states)-1]
		if !s.advance() {
			continue
		}
		e.schedule.Script, e.schedule.asleep = e.schedule.Script[:0], nil
		for _, s := range e.states {
			e.schedule.Script = append(e.schedule.Script, s.chosen|s.choice<<caseShift)
		}
		for _, who := range slices.Concat(s.asleep, s.done) {
			if slices.Contains(s.light, who) {
				who |= lightly
			}
			e.schedule.asleep = append(e.schedule.asleep, who)
		}
		return true
	}
	return false
}

// advance chooses the next case, or else the next goroutine. It reports whether there is one.
func (s *state) advance() bool {
	if s.choice++; s.choice < s.cases {
		return true
	}
	s.done = append(s.done, s.chosen)
	for _, who := range s.planned {
		if !slices.Contains(s.done, who) && !slices.Contains(s.asleep, who) {
			s.chosen, s.choice = who, 0
			return true
		}
	}
	return false
}

// extend enters the states of a run.
func (e *Explorer) extend(r *steer) {
	could, did := byStep(r.could, len(r.ran)), byStep(r.did, len(r.ran))
	for i := max(len(e.states)-1, 0); i < len(r.ran); i++ {
		if i == len(e.states) {
			s := state{chosen: r.who(i), planned: []uint32{r.who(i)}}
			for _, c := range could[i] {
				s.could = append(s.could, c.who)
				if c.how == 0 {
					continue
				}
				s.asleep = append(s.asleep, c.who)
				if slices.Contains(e.schedule.asleep, c.who|lightly) {
					s.light = append(s.light, c.who)
				}
			}
			e.states = append(e.states, s)
		}
		s := &e.states[i]
		s.cases = 0
		if at := slices.IndexFunc(did[i], func(t touch) bool { return t.how == cases }); at >= 0 {
			s.cases = uint32(did[i][at].what)
		}
		if unannounced(did[i]) {
			s.light = append(s.light, s.chosen)
		}
	}
}

// who returns the goroutine that has run in a step.
func (r *steer) who(step int) uint32 { return r.ran[step] & (1<<caseShift - 1) }

// unannounced reports whether a step has touched something that its scheduling point has not told.
func unannounced(step []touch) bool {
	var told uintptr
	if len(step) > 0 && step[0].origin == announced {
		told = step[0].what
	}
	return slices.ContainsFunc(step, func(t touch) bool { return t.how == stops || t.how < begets && t.what != told })
}

func byStep(all []touch, steps int) [][]touch {
	out := make([][]touch, steps)
	for _, t := range all {
		if int(t.step) < steps {
			out[t.step] = append(out[t.step], t)
		}
	}
	return out
}

// depend reports whether the order of two actions matters.
func depend(a, b touch) bool {
	same := a.what == b.what || a.how <= change && b.how <= change && (a.what == anywhere || b.what == anywhere)
	return same && a.what != 0 && a.how < begets && b.how < begets && !(a.how == b.how && (a.how == read || a.how == count))
}

// stop has a step that kills or freezes a group conflict with all that the group's goroutines do.
// It plans those that were about to run, since their next steps may never come.
func (e *Explorer) stop(r *steer, did [][]touch) {
	const groups = 1 << 8 // plus a group's number, this stands for the group; no value has such an address
	could := byStep(r.could, len(r.ran))
	for _, t := range r.did {
		if t.how != stops || int(t.step) >= len(did) {
			continue
		}
		for i := range did {
			for _, c := range could[i] {
				switch s := &e.states[i]; {
				case c.what != t.what:
				case i == int(t.step) && !slices.Contains(s.planned, c.who):
					s.planned = append(s.planned, c.who)
				case c.who == r.who(i) && len(did[i]) > 0:
					did[i] = append(did[i], touch{how: read, what: groups + t.what})
				}
			}
		}
		did[t.step] = append(did[t.step], touch{how: change, what: groups + t.what})
	}
}

// race looks for steps whose order could have been another, and plans it.
func (e *Explorer) race(r *steer) {
	n := len(r.ran)
	did := byStep(r.did, n)
	e.stop(r, did)
	before := make([]set, n) // the steps that happen before each
	latest := make(map[uint32]int)
	born := make(map[uint32]set)
	for j := range n {
		who := r.who(j)
		own := newSet(n)
		if i, ok := latest[who]; ok {
			own.join(before[i])
			own.add(i)
		}
		own.join(born[who])
		all := newSet(n)
		all.join(own)
		for i := j - 1; i >= 0; i-- {
			if !related(did[i], did[j]) {
				continue
			}
			if !own.has(i) && r.who(i) != who {
				e.plan(i, j, r, did, before, own)
			}
			all.join(before[i])
			all.add(i)
		}
		before[j] = all
		latest[who] = j
		for _, t := range did[j] {
			if t.how == begets {
				s := newSet(n)
				s.join(born[uint32(t.what)])
				s.join(all)
				s.add(j)
				born[uint32(t.what)] = s
			}
		}
	}
}

func related(a, b []touch) bool {
	for _, x := range a {
		for _, y := range b {
			if depend(x, y) {
				return true
			}
		}
	}
	return false
}

// plan has the state before step i run somebody through whom step j comes first, if nobody is
// planned there who leads to that.
func (e *Explorer) plan(i, j int, r *steer, did [][]touch, before []set, own set) {
	s := &e.states[i]
	var between []int  // steps that do not happen after step i, up to step j
	var first []uint32 // whose steps could be the first of them
	for k := i + 1; k <= j; k++ {
		hb := own
		if k < j {
			hb = before[k]
		}
		if k < j && hb.has(i) {
			continue
		}
		after := func(b int) bool { return hb.has(b) || r.who(b) == r.who(k) || k == j && related(did[b], did[j]) }
		if !slices.ContainsFunc(between, after) {
			first = append(first, r.who(k))
		}
		between = append(between, k)
	}
	if len(between) == 1 && !slices.Contains(s.could, r.who(j)) {
		return // step j waits for step i
	}
	if slices.ContainsFunc(first, func(who uint32) bool { return slices.Contains(s.planned, who) }) {
		return
	}
	for _, who := range first {
		if slices.Contains(s.could, who) {
			s.planned = append(s.planned, who)
			return
		}
	}
}

type set []uint64

func newSet(n int) set       { return make(set, (n+63)/64) }
func (s set) add(i int)      { s[i/64] |= 1 << (i % 64) }
func (s set) has(i int) bool { return s[i/64]>>(i%64)&1 != 0 }
func (s set) join(other set) {
	for i, x := range other {
		s[i] |= x
	}
}
