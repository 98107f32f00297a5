package checker

import "slices"

// element decides one element of a set that was added at most once, and removed with success at
// most once. The element is best present for as short a time as its observers allow: that helps all
// who did not see it.
func element(p *part, acts []act) (order []int32, bad *clash, fits bool) {
	put, take := int32(none), int32(none)
	for i, a := range acts {
		op := &put
		if a.verb == vTake {
			op = &take
		} else if a.verb != vPut {
			continue
		}
		if *op != none {
			return nil, nil, false
		}
		*op = int32(i)
	}
	// The put takes effect before rank to, and the take after rank from.
	to, from := int32(never), int32(0)
	firstSeen := int32(none)
	for i, a := range acts {
		if a.verb == vSeen {
			if p.ret[i] < to {
				to, firstSeen = p.ret[i], int32(i)
			}
			from = max(from, p.call[i])
		}
	}
	known := take != none && p.ret[take] != never // a removal that certainly succeeded
	if known && p.ret[take] < to {
		to, firstSeen = p.ret[take], take
	}
	switch {
	case put == none && firstSeen != none:
		return nil, &clash{class: ClassPhantom, ops: []int32{firstSeen},
			text: "nobody added this element"}, true
	case put == none || p.ret[put] == never && to == never: // nobody saw it: it need not be there
		return elementOrder(p, acts, none, none, never, never)
	case to < p.call[put]:
		return nil, &clash{class: ClassFuture, ops: []int32{firstSeen, put},
			text: "the element was observed before it was added"}, true
	}
	begin := min(to, p.ret[put]) - 1
	if take == none {
		return elementOrder(p, acts, put, none, begin, never)
	}
	end := max(from, p.call[take], begin)
	if end >= p.ret[take] {
		late := callAt(p, from)
		return nil, &clash{class: ClassStale, ops: []int32{put, take, late},
			text:  "the element was observed after its removal",
			edges: []tie{{take, late, EdgeBefore}, {late, take, EdgeObserves}}}, true
	}
	return elementOrder(p, acts, put, take, begin, end)
}

// elementOrder orders the operations for an element that is present from gap begin to gap end, or
// says which of them missed it.
func elementOrder(
	p *part, acts []act, put, take, begin, end int32,
) (order []int32, bad *clash, fits bool) {
	var early, ops, last []timed // early come before the put in its gap, last after its observers
	if put != none {
		ops = append(ops, timed{put, moment(begin, momentEnd)})
	}
	if take != none {
		last = append(last, timed{take, moment(end, momentMiddle)})
	}
	for i, a := range acts {
		op := int32(i)
		switch {
		case a.verb == vSeen:
			ops = append(ops, timed{op, moment(max(p.call[i], begin), momentMiddle)})
		case a.verb != vUnseen:
		case put == none || p.call[i] < begin:
			ops = append(ops, timed{op, moment(p.call[i], momentEnd)})
		case p.call[i] == begin:
			early = append(early, timed{op, moment(begin, momentEnd)})
		case take != none && p.ret[i]-1 >= end:
			last = append(last, timed{op, moment(max(end, p.call[i]), momentBegin)})
		default:
			bad := &clash{class: ClassLostWrite, ops: []int32{put, op},
				text: "the element was present throughout"}
			if take != none {
				bad.ops = append(bad.ops, take)
			}
			return nil, bad, true
		}
	}
	return sortTimed(slices.Concat(early, ops, last)), nil, true
}
