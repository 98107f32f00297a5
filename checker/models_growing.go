package checker

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// GrowingSet returns the model of a set that only grows and is read whole: [Add] adds Op.Value, and
// [Read] returns all elements, in any order. Op.Key tells several sets apart.
func GrowingSet[V comparable]() Model[List[V], Op[V], []V] {
	m := Model[List[V], Op[V], []V]{
		Name: "growing set",
		Init: func() List[V] { return List[V]{} },
		Step: func(s List[V], in Op[V], out *[]V) (List[V], bool) {
			if in.Kind == Add {
				return List[V]{s.seq.push(in.Value)}, true
			}
			return s, in.Kind == Read && (out == nil || sameElements(s, *out))
		},
		Equal: func(a, b List[V]) bool { return maps.Equal(elements(a), elements(b)) },
		Hash: func(s List[V]) uint64 {
			sum := uint64(0)
			for v := range elements(s) {
				sum += mix(hashOf(v)) // the order does not matter
			}
			return sum
		},
		Key:   func(in Op[V], _ *[]V) any { return keyOfOp(in, nil) },
		Reads: func(in Op[V], _ *[]V) bool { return in.Kind == Read },
		Answer: func(s List[V], in Op[V]) []V {
			if in.Kind == Add {
				return nil
			}
			return distinct(s.seq.values())
		},
		Describe: func(in Op[V], out *[]V) string {
			switch {
			case out == nil:
				return in.String() + " -> ?"
			case in.Kind == Add:
				return in.String()
			}
			return in.String() + " -> " + describeList(*out)
		},
		DescribeState: func(s List[V]) string { return describeList(distinct(s.seq.values())) },
	}
	m.shape = &shape[Op[V], []V]{
		family: famSum, kinds: []Kind{Add, Read}, code: m.code(), decide: growing[V]}
	return m
}

func elements[V comparable](s List[V]) map[V]bool {
	all := make(map[V]bool, s.seq.n)
	for node, left := s.seq.top, s.seq.n; left > 0; node, left = node.below, left-1 {
		all[node.value] = true
	}
	return all
}

// sameElements reports whether read has each element of the set once, and no other.
func sameElements[V comparable](s List[V], read []V) bool {
	all := elements(s)
	if len(all) != len(read) {
		return false
	}
	for _, v := range read {
		if !all[v] {
			return false
		}
		delete(all, v)
	}
	return true
}

func distinct[V comparable](values []V) []V {
	seen := map[V]bool{}
	return slices.DeleteFunc(values, func(v V) bool {
		again := seen[v]
		seen[v] = true
		return again
	})
}

// A grown set is a part of a history of a growing set, and what is known of its elements.
type grown[V comparable] struct {
	p     *part
	ops   []*Operation[Op[V], []V]
	adds  map[V]int32 // by element
	first []int32     // by addition: the first read that has the element, or none
	last  []int32     // by addition: the last read that was seen to have it
	seen  int         // additions that a read has
}

func (g *grown[V]) op(i int32) *Operation[Op[V], []V] { return g.ops[g.p.ops[i]] }

// growing decides a growing set. The reads come in the order of their sizes. Each addition comes
// between the last read that lacks its element and the first that has it. Of several additions of one
// element, that holds for the first to be called, which has to take effect before any of them returns.
func growing[V comparable](
	p *part, ops []*Operation[Op[V], []V],
) (order []int32, bad *clash, fits bool) {
	narrowed := *p
	narrowed.ret = slices.Clone(p.ret)
	p = &narrowed
	g := &grown[V]{p: p, ops: ops, adds: map[V]int32{}}
	g.first = slices.Repeat([]int32{none}, p.len())
	g.last = slices.Clone(g.first)
	var reads, repeats []int32
	for i := range int32(p.len()) {
		in := g.op(i).In
		if in.Kind == Read {
			reads = append(reads, i)
			continue
		}
		if first, twice := g.adds[in.Value]; twice {
			p.ret[first] = min(p.ret[first], p.ret[i])
			if p.ret[i] != never {
				repeats = append(repeats, i)
			}
			p.ret[i] = never
			continue
		}
		g.adds[in.Value] = i
	}
	slices.SortStableFunc(reads, func(a, b int32) int {
		return cmp.Compare(len(g.op(a).Out), len(g.op(b).Out))
	})
	var runs [][]int32 // of additions and reads in turn; the order in each is free
	for i, r := range reads {
		fresh, bad := g.see(r)
		if bad != nil {
			return nil, bad, true
		}
		if i == 0 || len(fresh) > 0 {
			runs = append(runs, fresh, nil)
		}
		last := &runs[len(runs)-1]
		*last = append(*last, r)
	}
	var unseen []int32
	for i := range int32(p.len()) {
		if g.op(i).In.Kind == Add && g.first[i] == none && p.ret[i] != never {
			unseen = append(unseen, i)
		}
	}
	runs = append(runs, unseen)
	if bad := g.late(runs); bad != nil {
		return nil, bad, true
	}
	for _, run := range runs {
		slices.Sort(run) // by call
		order = append(order, run...)
	}
	return g.withRepeats(order, repeats), nil, true
}

// withRepeats puts additions into an order that has the first addition of each of their elements.
func (g *grown[V]) withRepeats(order, repeats []int32) []int32 {
	if len(repeats) == 0 {
		return order
	}
	var ops []timed
	moments := make([]int32, g.p.len())
	latest := int32(-1)
	for _, op := range order {
		latest = max(latest, g.p.call[op])
		moments[op] = latest
		ops = append(ops, timed{op, int64(latest)})
	}
	for _, op := range repeats {
		first := g.adds[g.op(op).In.Value]
		ops = append(ops, timed{op, int64(max(moments[first], g.p.call[op]))})
	}
	return sortTimed(ops)
}

// see returns the additions that r is the first read to see. The reads before it have no more
// elements, so it must have all of theirs.
func (g *grown[V]) see(r int32) (fresh []int32, bad *clash) {
	missing := g.seen
	for _, v := range g.op(r).Out {
		add, added := g.adds[v]
		switch {
		case !added:
			return nil, blame(r, ClassPhantom, "nobody added %s", textOf(v))
		case g.last[add] == r:
			return nil, blame(r, ClassDuplicate, "it has %s twice", textOf(v))
		case g.p.ret[r] < g.p.call[add]:
			return nil, blame(r, ClassFuture, "it returned before the addition of %s was called", textOf(v))
		case g.first[add] == none:
			g.first[add] = r
			fresh = append(fresh, add)
		default:
			missing--
		}
		g.last[add] = r
	}
	g.seen += len(fresh)
	for add := 0; missing > 0; add++ {
		if first := g.first[add]; first != none && g.last[add] != r {
			return nil, blame(r, ClassLostWrite, "it lacks %s, which #%d has, and has what that lacks",
				textOf(g.op(int32(add)).In.Value), g.op(first).ID)
		}
	}
	return fresh, nil
}

func blame(read int32, c Class, text string, args ...any) *clash {
	return &clash{class: c, ops: []int32{read}, text: fmt.Sprintf(text, args...)}
}

// late finds an operation that was called when one of a later run had returned.
func (g *grown[V]) late(runs [][]int32) *clash {
	earliest := int32(none) // the operation of later runs that returned first
	for _, run := range slices.Backward(runs) {
		for _, i := range run {
			if earliest == none || g.p.call[i] < g.p.ret[earliest] {
				continue
			}
			x, y := g.op(i), g.op(earliest)
			switch {
			case x.In.Kind == Add: // a read between the two has the one and not the other
				return blame(g.first[i], ClassLostWrite, "it has %s, but lacks %s, which had been added before",
					textOf(x.In.Value), textOf(y.In.Value))
			case y.In.Kind == Add:
				return blame(i, ClassLostWrite, "it lacks %s, which had been added before", textOf(y.In.Value))
			}
			lost := slices.IndexFunc(y.Out, func(v V) bool { return !slices.Contains(x.Out, v) })
			return blame(i, ClassStale, "it lacks %s, which #%d had read before", textOf(y.Out[lost]), y.ID)
		}
		for _, i := range run {
			if earliest == none || g.p.ret[i] < g.p.ret[earliest] {
				earliest = i
			}
		}
	}
	return nil
}
