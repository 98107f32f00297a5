package checker

import (
	"cmp"
	"slices"
)

// This file decides what the takes of unknown outcome have taken from a queue, a stack or a priority
// queue with unique values. See queue.go for the terms.
//
// Such a take can only help by removing a value that stayed, which is one that was put and that no
// other take returned. It can do so at any time after its call. So an earlier take is always as
// good as a later one, and the earliest takes go to the values that have to be gone soonest.

// A decider is an algorithm for a collection with unique values.
type decider func(p *part, acts []act) (order []int32, bad *clash, fits bool)

// leftovers are the values that stayed, and the takes that may have removed them.
type leftovers struct {
	p     *part
	acts  []act   // without the uncertain takes
	puts  []int32 // of the values that stayed, by return
	takes []int32 // by call
}

func findLeftovers(p *part, acts []act) *leftovers {
	l := &leftovers{p: p, acts: slices.Clone(acts)}
	for i, a := range acts {
		if a.verb == vPut || p.ret[i] != never {
			continue
		}
		l.acts[i] = act{}
		l.takes = append(l.takes, int32(i))
	}
	if len(l.takes) == 0 {
		return l
	}
	taken := make([]bool, len(acts)) // by value
	for _, a := range l.acts {
		if a.verb == vTake {
			taken[a.a] = true
		}
	}
	for _, e := range p.events {
		if a := acts[e>>1]; e&1 == 1 && a.verb == vPut && !taken[a.a] {
			l.puts = append(l.puts, e>>1)
		}
	}
	return l
}

// taking returns the acts in which the first take removes the value of the first of puts, and so on.
func (l *leftovers) taking(puts []int32) []act {
	acts := slices.Clone(l.acts)
	for i := range min(len(puts), len(l.takes)) {
		acts[l.takes[i]] = act{verb: vTake, a: acts[puts[i]].a}
	}
	return acts
}

// without returns the acts as if the values that stayed had never been put.
func (l *leftovers) without() []act {
	acts := slices.Clone(l.acts)
	for _, put := range l.puts {
		acts[put] = act{}
	}
	return acts
}

// withPut returns a take, and the put of its value if it has one. An explanation needs both or neither.
func (l *leftovers) withPut(take int32) []int32 {
	if l.acts[take].verb != vTake {
		return []int32{take}
	}
	return []int32{take, int32(slices.Index(l.acts, act{verb: vPut, a: l.acts[take].a}))}
}

// decideWithoutChoice settles the cases in which it does not matter what the uncertain takes have removed:
// the part is legal if they removed nothing, or illegal even without the values that stayed.
func (l *leftovers) decideWithoutChoice(decide decider) (order []int32, bad *clash, fits, settled bool) {
	order, bad, fits = decide(l.p, l.acts)
	if bad == nil || len(l.takes) == 0 {
		return order, bad, fits, true
	}
	_, bad, _ = decide(l.p, l.without())
	return nil, bad, true, bad != nil
}

// tooFewTakes is the clash of a take that came when a value was still in its way.
func tooFewTakes(ops []int32) *clash {
	return &clash{class: ClassLostWrite, ops: ops,
		text: "more values are missing than the takes of unknown outcome can have removed"}
}

// queue decides a queue with unique values. Whatever needs one value to be gone also needs each
// value to be gone whose put returned earlier. So the order of those returns is the best one.
func queue(p *part, acts []act) (order []int32, bad *clash, fits bool) {
	l := findLeftovers(p, acts)
	if order, bad, fits, settled := l.decideWithoutChoice(fifo); settled {
		return order, bad, fits
	}
	order, bad, fits = fifo(p, l.taking(l.puts))
	if bad != nil {
		uncertain := func(op int32) bool { return slices.Contains(l.takes, op) }
		return nil, tooFewTakes(slices.DeleteFunc(bad.ops, uncertain)), true
	}
	return order, nil, fits
}

// These bound the work on the deadlines of a stack or a priority queue: the pairs of operations that
// are compared, and how often deadlines are corrected.
const (
	maxDeadlineWork = 50_000_000
	maxCorrections  = 64
)

// byDeadlines decides a collection in which it takes a guess to say when a value has to be gone.
// decide is the algorithm for the case that all takes have happened.
// hides reports whether the value of put is in the way of a take that was called after that put had
// returned; the taken value was put by other.
func byDeadlines(
	p *part, acts []act, decide decider, hides func(put, other int32) bool,
) (order []int32, bad *clash, fits bool) {
	l := findLeftovers(p, acts)
	if order, bad, fits, settled := l.decideWithoutChoice(decide); settled {
		return order, bad, fits
	}
	blocked, ok := l.firstBlocked(hides)
	if !ok {
		return nil, nil, false
	}
	due := make([]int32, p.len()) // by put: the rank before which its value has to be gone
	for _, put := range l.puts {
		due[put] = never
		if blocked[put] != none {
			due[put] = p.ret[blocked[put]]
		}
	}
	for round := range maxCorrections {
		puts, late := l.byDue(due)
		if late != none && round == 0 {
			return nil, tooFewTakes(append(l.withPut(blocked[late]), late)), true
		}
		if late != none {
			break // the corrected deadlines are guesses, so they prove nothing
		}
		order, bad, fits = decide(p, l.taking(puts))
		if bad == nil {
			return order, nil, fits
		}
		if !l.correct(due, puts, bad) {
			break
		}
	}
	return nil, nil, false
}

// firstBlocked returns, for the put of each value that stayed, the take that returns first of those
// that the value is certainly in the way of, or none. It returns false if that is too much work.
func (l *leftovers) firstBlocked(hides func(put, other int32) bool) (blocked []int32, ok bool) {
	p := l.p
	putOf := make([]int32, p.len()) // by value
	for i, a := range l.acts {
		if a.verb == vPut {
			putOf[a.a] = int32(i)
		}
	}
	blocked = slices.Repeat([]int32{none}, p.len())
	work := 0
	for _, put := range l.puts {
		for _, e := range p.events[p.ret[put]:] {
			work++
			take, a := e>>1, l.acts[e>>1]
			if e&1 == 0 || p.call[take] < p.ret[put] {
				continue
			}
			if a.verb == vTakeEmpty || a.verb == vTake && hides(put, putOf[a.a]) {
				blocked[put] = take
				break
			}
		}
		if work > maxDeadlineWork {
			return nil, false
		}
	}
	return blocked, true
}

// byDue returns the puts of the values that stayed in the order of their deadlines, and the first for
// which no take is called in time, or none.
func (l *leftovers) byDue(due []int32) (puts []int32, late int32) {
	puts = slices.Clone(l.puts)
	slices.SortStableFunc(puts, func(a, b int32) int { return cmp.Compare(due[a], due[b]) })
	for i, put := range puts {
		if due[put] == never {
			return puts[:i], none
		}
		if i >= len(l.takes) || l.p.call[l.takes[i]] > due[put] {
			return nil, put
		}
	}
	return puts, none
}

// correct brings forward the deadline of the value that a clash is about and that was removed last.
// It reports whether there is such a value. puts are the values that were given takes, in order.
func (l *leftovers) correct(due, puts []int32, bad *clash) bool {
	last, removed := int32(none), int32(-1)
	for _, op := range bad.ops {
		if !slices.Contains(l.puts, op) {
			continue
		}
		at := int32(len(l.p.events))
		if i := slices.Index(puts, op); i >= 0 {
			at = l.p.call[l.takes[i]]
		}
		if at > removed {
			last, removed = op, at
		}
	}
	if last != none {
		due[last] = removed - 1
	}
	return last != none
}

// stack decides a stack with unique values.
func stack(p *part, acts []act) (order []int32, bad *clash, fits bool) {
	return byDeadlines(p, acts, lifo, func(put, other int32) bool { return p.ret[other] < p.call[put] })
}
