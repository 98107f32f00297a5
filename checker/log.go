package checker

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/checker/internal/minheap"
)

// This file judges logs. The longest read says which value is in each of the first places, and an
// append that reports its index says so of one place. The places are filled in their order. Where
// there is a choice, the append that returns first is as good as any other: in an order that has it
// later, the two can change places.

// A logBuilder puts the operations of a log in order.
type logBuilder[V comparable] struct {
	p   *part
	ops []*Operation[Op[V], LogResult[V]]

	values  []V             // of the longest read
	longest int32           // that read
	readsOf map[int][]int32 // by the number of values that they found
	indexed map[int]int32   // the appends that have reported an index, by that index

	order []int32
	done  []bool
	rank  int32 // the first return whose operation is not in order; all calls before it are in ready
	// ready has the appends without an index that can come next, by value while values lasts.
	ready map[V]*minheap.Heap
	spare *minheap.Heap // replaces ready after the last of values
}

func (b *logBuilder[V]) op(i int32) *Operation[Op[V], LogResult[V]] { return b.ops[b.p.ops[i]] }

// index returns the place that an append certainly has, or 0.
func (b *logBuilder[V]) index(i int32) int {
	if b.p.ret[i] == never {
		return 0
	}
	return b.op(i).Out.Index
}

func decideLog[V comparable](p *part, ops []*Operation[Op[V], LogResult[V]]) ([]int32, *clash, bool) {
	b := &logBuilder[V]{
		p: p, ops: ops, done: make([]bool, p.len()),
		readsOf: map[int][]int32{}, indexed: map[int]int32{}, ready: map[V]*minheap.Heap{},
	}
	if bad := b.notePlaces(); bad != nil {
		return nil, bad, true
	}
	for length := 0; ; length++ {
		for _, read := range b.readsOf[length] {
			if bad := b.place(read); bad != nil {
				return nil, bad, true
			}
		}
		if b.advance(); int(b.rank) == len(p.events) {
			return b.order, nil, true
		}
		next, bad := b.choose(length + 1)
		if bad == nil {
			bad = b.place(next)
		}
		if bad != nil {
			return nil, bad, true
		}
	}
}

// notePlaces notes what reads and indices say of the places, unless they contradict each other.
func (b *logBuilder[V]) notePlaces() *clash {
	for i := range int32(b.p.len()) {
		o := b.op(i)
		if o.In.Kind == Append {
			index := b.index(i)
			if other, twice := b.indexed[index]; twice {
				return blame(i, ClassLostWrite, "#%d was given the same index", b.op(other).ID)
			}
			if index != 0 {
				b.indexed[index] = i
			}
			continue
		}
		values := o.Out.Values
		for at := range min(len(values), len(b.values)) {
			if values[at] != b.values[at] {
				bad := blame(i, ClassLostWrite, "it has %s at index %d, where #%d read %s",
					textOf(values[at]), at+1, b.op(b.longest).ID, textOf(b.values[at]))
				bad.ops = append(bad.ops, b.longest)
				return bad
			}
		}
		if len(values) > len(b.values) {
			b.values, b.longest = values, i
		}
		b.readsOf[len(values)] = append(b.readsOf[len(values)], i)
	}
	return nil
}

// advance moves rank to the first return whose operation is not in order.
func (b *logBuilder[V]) advance() {
	for ; int(b.rank) < len(b.p.events); b.rank++ {
		e := b.p.events[b.rank]
		op := e >> 1
		if e&1 == 1 && !b.done[op] {
			return
		}
		if e&1 == 0 && b.op(op).In.Kind == Append && b.index(op) == 0 {
			b.candidates(b.op(op).In.Value).Push(op)
		}
	}
}

// candidates returns the appends that are ready for a place which needs the given value.
func (b *logBuilder[V]) candidates(value V) *minheap.Heap {
	if b.spare != nil {
		return b.spare
	}
	if b.ready[value] == nil {
		b.ready[value] = minheap.New(b.byReturn)
	}
	return b.ready[value]
}

// choose returns the append for an index.
func (b *logBuilder[V]) choose(index int) (int32, *clash) {
	var value V
	isRead := index <= len(b.values)
	if isRead {
		value = b.values[index-1]
	} else if b.spare == nil { // any value will do from here on
		var all []int32
		for _, ready := range b.ready {
			all = append(all, ready.All()...)
		}
		b.spare = minheap.New(b.byReturn, all...)
	}
	if op, ok := b.indexed[index]; ok {
		if isRead && b.op(op).In.Value != value {
			return none, blame(b.firstToRead(index), ClassLostWrite, "it has %s at index %d, which was given to #%d",
				textOf(value), index, b.op(op).ID)
		}
		return op, nil
	}
	if ready := b.candidates(value); ready.Len() > 0 {
		return ready.Pop(), nil
	}
	if isRead {
		return none, blame(b.firstToRead(index), ClassImpossible, "no append can have put %s at index %d",
			textOf(value), index)
	}
	return none, blame(b.p.events[b.rank]>>1, ClassImpossible, "no append can have filled index %d before it", index)
}

// firstToRead returns the read that returned first of those that have a value at an index.
func (b *logBuilder[V]) firstToRead(index int) int32 {
	return b.p.events[slices.IndexFunc(b.p.events, func(e int32) bool {
		o := b.op(e >> 1)
		return e&1 == 1 && o.In.Kind == Read && len(o.Out.Values) >= index
	})] >> 1
}

// place puts op next, unless an operation that has to come later had returned before its call.
func (b *logBuilder[V]) place(op int32) *clash {
	if b.advance(); b.p.call[op] < b.rank {
		b.order = append(b.order, op)
		b.done[op] = true
		return nil
	}
	earlier := b.p.events[b.rank] >> 1
	o, other := b.op(op), b.op(earlier)
	bad := blame(op, ClassReordered, "#%d had returned before it was called, but comes after it", other.ID)
	switch {
	case o.In.Kind == Read && other.In.Kind == Read:
		bad = blame(op, ClassStale, "#%d had read a longer log before", other.ID)
	case o.In.Kind == Read:
		bad = blame(op, ClassLostWrite, "it lacks %s, which had been appended before", textOf(other.In.Value))
	}
	bad.ops = append(bad.ops, earlier)
	return bad
}

// byReturn orders operations by their returns. Operations that never return come in the order of their calls.
func (b *logBuilder[V]) byReturn(x, y int32) int {
	return cmp.Or(cmp.Compare(b.p.ret[x], b.p.ret[y]), cmp.Compare(x, y))
}
