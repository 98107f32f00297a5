package checker

import "slices"

// A client that retries a put after a timeout may put its value in twice. This file gives each put a
// value of its own, so that the algorithms for unique values apply. It has to guess from which put
// a take has its value, so a clash after a guess proves nothing.

const (
	maxMatchings    = 32        // the guesses for one value
	maxRestarts     = 8         // how often the guessing begins again
	maxMatchingWork = 5_000_000 // the operations that are looked at for all guesses
)

// A repeatedValue is a value that was put more than once.
type repeatedValue struct {
	certain, uncertain []int32 // its puts, by call
	takes              []int32 // by call
}

// withRepeatedValues decides a queue, a stack or a priority queue in which values may repeat.
func withRepeatedValues(p *part, acts []act, decide decider) (order []int32, bad *clash, fits bool) {
	values, rest := separateRepeats(p, acts)
	if len(values) == 0 {
		return decide(p, acts)
	}
	if bad := overdrawn(p, acts); bad != nil {
		return nil, bad, true
	}
	// A legal history is still legal without all operations of some values, so this clash is certain.
	if _, bad, fits = decide(p, rest); bad != nil || !fits {
		return nil, bad, fits
	}
	m := matcher{p: p, decide: decide, tries: maxMatchingWork / len(acts)}
	for range maxRestarts {
		order, failed := m.matchAll(values, slices.Clone(rest))
		if failed == none {
			return order, nil, true
		}
		if failed == 0 {
			break
		}
		// The guesses for other values have left this one no room, so now it chooses first.
		values = slices.Concat(values[failed:failed+1], values[:failed], values[failed+1:])
	}
	return nil, nil, false
}

// A matcher tries guesses on a part.
type matcher struct {
	p      *part
	decide decider
	tries  int // that are left
}

// matchAll adds the values to acts one by one, each with the first guess that leads to no clash. It returns
// the order of all operations, or else the index of a value for which no guess works.
func (m *matcher) matchAll(values []*repeatedValue, acts []act) (order []int32, failed int) {
	for i, v := range values {
		works := func(puts []int32) bool {
			if m.tries--; m.tries < 0 {
				return false
			}
			v.match(acts, puts)
			found, bad, fits := m.decide(m.p, acts)
			order = found
			return fits && bad == nil
		}
		if !slices.ContainsFunc(v.matchings(), works) {
			return nil, i
		}
	}
	return order, none
}

// separateRepeats returns the values that repeat, and the acts without their operations. In those
// acts, the number of a value is the number of its put.
func separateRepeats(p *part, acts []act) (values []*repeatedValue, rest []act) {
	firstPut := slices.Repeat([]int32{none}, len(acts)) // by value
	repeated := map[int32]*repeatedValue{}
	for i, a := range acts {
		switch {
		case a.verb != vPut:
		case firstPut[a.a] == none:
			firstPut[a.a] = int32(i)
		case repeated[a.a] == nil:
			repeated[a.a] = &repeatedValue{}
			values = append(values, repeated[a.a])
		}
	}
	if len(values) == 0 {
		return nil, acts
	}
	rest = slices.Clone(acts)
	for i, a := range acts {
		op := int32(i)
		if a.verb != vPut && a.verb != vTake {
			continue
		}
		if a.verb == vTake && p.ret[op] == never {
			rest[op] = act{verb: vTakeAny} // a shrinker has made it optional
			continue
		}
		v := repeated[a.a]
		if v == nil {
			rest[op].a = firstPut[a.a]
			continue
		}
		rest[op] = act{}
		switch {
		case a.verb == vTake:
			v.takes = append(v.takes, op)
		case p.ret[op] == never:
			v.uncertain = append(v.uncertain, op)
		default:
			v.certain = append(v.certain, op)
		}
	}
	return values, rest
}

// matchings returns ways to give each take a put. The first of them use the puts that have certainly
// happened, since those would leave a value behind. Uncertain puts are used in the order of their calls.
func (v *repeatedValue) matchings() [][]int32 {
	var all [][]int32
	var extend func(puts, uncertain []int32)
	extend = func(puts, uncertain []int32) {
		if len(puts) == len(v.takes) {
			all = append(all, slices.Clone(puts))
			return
		}
		for _, put := range v.certain {
			if len(all) < maxMatchings && !slices.Contains(puts, put) {
				extend(append(puts, put), uncertain)
			}
		}
		if len(all) < maxMatchings && len(uncertain) > 0 {
			extend(append(puts, uncertain[0]), uncertain[1:])
		}
	}
	if len(v.takes) <= maxMatchings { // beyond that, so few guesses have no chance
		extend(nil, v.uncertain)
	}
	return all
}

// match adds the operations of v to acts, such that each take has the value of the put at its index.
func (v *repeatedValue) match(acts []act, puts []int32) {
	for _, put := range slices.Concat(v.certain, v.uncertain) {
		acts[put] = act{verb: vPut, a: put}
	}
	for i, take := range v.takes {
		acts[take] = act{verb: vTake, a: puts[i]}
	}
}

// overdrawn finds a take of a value that had been taken as often as it was put.
func overdrawn(p *part, acts []act) *clash {
	left := make([]int, len(acts))    // by value: the puts that were called, less the takes that returned
	ops := make([][]int32, len(acts)) // by value: these puts and takes
	for _, e := range p.events {
		op, returns := e>>1, e&1 == 1
		a := acts[op]
		switch {
		case a.verb == vPut && !returns:
			left[a.a]++
		case a.verb == vTake && returns:
			left[a.a]--
		default:
			continue
		}
		ops[a.a] = append(ops[a.a], op)
		if left[a.a] >= 0 {
			continue
		}
		if len(ops[a.a]) == 1 {
			return blame(op, ClassPhantom, "nobody had put this value in")
		}
		return &clash{class: ClassDuplicate, ops: ops[a.a], text: "the value was taken more often than it was put in"}
	}
	return nil
}
