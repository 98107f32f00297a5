package checker

import (
	"math/bits"
	"reflect"
	"slices"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// An operation of unknown outcome stays open for ever. The general search tells apart each set of
// them that has taken effect, so fifty timeouts can be too many for it. Two other searches then
// take turns with it. They need nothing of a model but its Step.
//
// Both go from return to return, and keep a frontier: the positions in which the object can be
// when an operation has just returned (Lowe's just-in-time linearization). Both treat positions
// as one if they differ only in the uncertain operations that they have spent:
//
//   - The guesser (frontier_guess.go) keeps the likeliest of them. It may miss an order, but the
//     order that it finds is real. So it can only say Ok.
//   - The refuter (frontier_refute.go) keeps one that has spent no more than any of them. It may
//     see an order that is not real, but it misses none. So it can only say Illegal.
//
// This file has what they share.

// A course is a part as the sequence of its returns.
type course struct {
	gates     []gate
	uncertain []int32 // the operations that need not have happened and may change the state, by call
	stocks    []stock
	stockOf   []int32 // by operation, for the uncertain operations
	slots     int32   // the most operations of known outcome that are open at a time
}

// A gate is the return of an operation. Only positions in which it has taken effect pass.
type gate struct {
	op     int32
	bit    uint64   // of op, in position.done
	open   []openOp // the operations of known outcome that are open, including op
	called int32    // how many of course.uncertain have been called
}

// An openOp is an operation of known outcome that is open at a gate.
type openOp struct {
	op, slot int32
	reads    bool
	// twins has the bits of the open operations with the same input and output that return earlier.
	// They go first, as in the general search.
	twins uint64
}

// A stock is the uncertain operations that have one input. Those that have been called are
// interchangeable, so they are spent in the order of their calls.
type stock struct {
	ops   []int32
	first int32 // the bit of ops[0] in position.spent; the other operations follow it
}

// A position is a state of the object, and the operations that may or may not have led to it.
type position struct {
	done  uint64 // the open operations that have taken effect, by slot
	state int32  // its number in a stateTable
	cost  int32  // what the uncertain operations have cost; each search has its own prices
	spent bitset // the uncertain operations that have taken effect; it is never changed in place
}

// maxOpen is the number of open operations for which position.done has room.
const maxOpen = 64

// newCourse returns nil if too many operations are open at a time.
func newCourse[S, In, Out any](m *Model[S, In, Out], p *part, ops []*Operation[In, Out]) *course {
	open, _ := p.width()
	if open > maxOpen {
		return nil
	}
	c := &course{stockOf: make([]int32, p.len()), slots: int32(open)}
	alike := firstAlike(p, ops)
	var now []openOp
	var taken uint64
	for _, e := range p.events {
		op := e >> 1
		o := ops[p.ops[op]]
		switch {
		case e&1 == 1:
			at := slices.IndexFunc(now, func(o openOp) bool { return o.op == op })
			bit := uint64(1) << now[at].slot
			c.gates = append(c.gates, gate{op, bit, withTwins(p, now, alike), int32(len(c.uncertain))})
			now = slices.Delete(now, at, at+1)
			taken &^= bit
		case p.ret[op] != never:
			slot := int32(bits.TrailingZeros64(^taken))
			now = append(now, openOp{op: op, slot: slot, reads: m.Reads(o.In, o.known())})
			taken |= 1 << slot
		case !m.Reads(o.In, o.known()):
			c.addUncertain(op, alike[op])
		}
	}
	first := int32(0)
	for i := range c.stocks {
		c.stocks[i].first = first
		first += int32(len(c.stocks[i].ops))
	}
	return c
}

// firstAlike returns for each operation the first one that has the same input and output, and is
// equally certain to have happened.
func firstAlike[In, Out any](p *part, ops []*Operation[In, Out]) []int32 {
	type likeness struct {
		in, out            any
		answered, optional bool
	}
	firsts := map[likeness]int32{}
	alike := make([]int32, p.len())
	for op := range int32(p.len()) {
		o := ops[p.ops[op]]
		key := likeness{in: o.In, answered: o.known() != nil, optional: p.ret[op] == never}
		if key.answered {
			key.out = o.Out
		}
		alike[op] = op
		if !reflect.ValueOf(key).Comparable() {
			continue
		}
		if first, ok := firsts[key]; ok {
			alike[op] = first
		} else {
			firsts[key] = op
		}
	}
	return alike
}

// withTwins returns a copy of open in which the twins are set.
func withTwins(p *part, open []openOp, alike []int32) []openOp {
	open = slices.Clone(open)
	for i := range open {
		o := &open[i]
		for _, other := range open {
			if alike[other.op] == alike[o.op] && p.ret[other.op] < p.ret[o.op] {
				o.twins |= 1 << other.slot
			}
		}
	}
	return open
}

// addUncertain puts op into the stock of the operation first, which may be op itself.
func (c *course) addUncertain(op, first int32) {
	if first == op {
		c.stockOf[op] = int32(len(c.stocks))
		c.stocks = append(c.stocks, stock{})
	}
	c.stockOf[op] = c.stockOf[first]
	s := &c.stocks[c.stockOf[op]]
	s.ops = append(s.ops, op)
	c.uncertain = append(c.uncertain, op)
}

// start returns the position before all operations.
func (c *course) start() position { return position{spent: make(bitset, (len(c.uncertain)+63)/64)} }

// draw returns the next operation of a stock that is not spent, and its bit. The operation is none
// if all that were called before the gate are spent.
func (c *course) draw(s *stock, spent bitset, g *gate) (op, bit int32) {
	bit = spent.firstClear(s.first)
	i := int(bit - s.first)
	if i >= len(s.ops) || g.called == 0 || s.ops[i] > c.uncertain[g.called-1] {
		return none, none
	}
	return s.ops[i], bit
}

type bitset []uint64

// firstClear returns the first bit at or after from that is not set.
func (b bitset) firstClear(from int32) int32 {
	for int(from>>6) < len(b) {
		if unset := ^b[from>>6] >> (from & 63); unset != 0 {
			return from + int32(bits.TrailingZeros64(unset))
		}
		from = (from | 63) + 1
	}
	return from
}

// with returns b and one more bit, which may be none.
func (b bitset) with(bit int32) bitset {
	if bit == none {
		return b
	}
	more := slices.Clone(b)
	more[bit>>6] |= 1 << (bit & 63)
	return more
}

// within reports whether other.with(bit) has all bits of b.
func (b bitset) within(other bitset, bit int32) bool {
	for i, word := range b {
		word &^= other[i]
		if int32(i) == bit>>6 {
			word &^= 1 << (bit & 63)
		}
		if word != 0 {
			return false
		}
	}
	return true
}

// and returns the bits that are in both sets.
func (b bitset) and(other bitset) bitset {
	both := slices.Clone(b)
	for i := range both {
		both[i] &= other[i]
	}
	return both
}

// A stateTable numbers the states of a model from 0, the initial state, and remembers recent steps.
// It also counts the work and the memory of the search that uses it.
type stateTable struct {
	*course
	compute func(state, op int32) int32
	// distance is Model.distance, or nil.
	distance func(state, op int32) int32
	// read returns the integers of a state, for a ceiling.
	read func(state int32) reading
	// computed, if it is set, is told of each step that the model has accepted.
	computed func(state, next, column int32)

	recent    []knownStep // by state and column; a new step replaces an old one
	maxRecent int         // recent does not grow beyond this length
	misses    int         // steps that were computed since recent has grown
	work      int64
	bytes     int64 // of the states
	pause     int64 // the work at which the simulator is next told that the search is alive
}

type knownStep struct{ state, op, next int32 }

// stepWork is the work of a call of Model.Step, where a step that is looked up counts 1.
const stepWork = 32

// knownStepBytes is the memory of a step that a stateTable remembers.
const knownStepBytes = int64(unsafe.Sizeof(knownStep{}))

// stateOverhead is the memory of a state beyond its own size: its entry in the index, and a guess at
// what it points to. The map of a small bank takes about 250 bytes.
const stateOverhead = 256

func newStateTable[S, In, Out any](
	m *Model[S, In, Out], p *part, ops []*Operation[In, Out], c *course,
) *stateTable {
	t := &stateTable{course: c, maxRecent: 1 << 18}
	t.forget(1 << 8)
	var states []S
	var sameHash []int32         // by state: the one before it with the same hash
	latest := map[uint64]int32{} // by hash
	number := func(state S) int32 {
		hash := m.Hash(state)
		first, ok := latest[hash]
		if !ok {
			first = none
		}
		for n := first; n != none; n = sameHash[n] {
			if m.Equal(states[n], state) {
				return n
			}
			t.work += stepWork / 4 // a model without a hash is compared with all its states
		}
		latest[hash] = int32(len(states))
		states = append(states, state)
		sameHash = append(sameHash, first)
		t.bytes += int64(unsafe.Sizeof(state)) + stateOverhead
		return int32(len(states) - 1)
	}
	number(m.Init())
	t.compute = func(state, op int32) int32 {
		o := ops[p.ops[op]]
		next, ok := m.Step(states[state], o.In, o.known())
		if !ok {
			return none
		}
		return number(next)
	}
	gauges := newGauges()
	t.read = func(state int32) reading { return gauges.read(reflect.ValueOf(&states[state]).Elem()) }
	if m.distance != nil {
		t.distance = func(state, op int32) int32 {
			t.work += stepWork / 2
			o := ops[p.ops[op]]
			return int32(m.distance(states[state], o.In, o.known()))
		}
	}
	return t
}

func (t *stateTable) forget(size int) {
	t.recent = slices.Repeat([]knownStep{{state: none}}, size)
	t.misses = 0
}

// step returns the state after an operation, or none if the model refuses it. Operations that are
// tried at the same gate have different columns.
func (t *stateTable) step(state, op, column int32) int32 {
	t.work++
	columns := len(t.stocks) + int(t.slots)
	k := &t.recent[(int(state)*columns+int(column))&(len(t.recent)-1)]
	if k.state == state && k.op == op {
		return k.next
	}
	t.work += stepWork
	next := t.compute(state, op)
	*k = knownStep{state, op, next}
	if next != none && t.computed != nil {
		t.computed(state, next, column)
	}
	if t.misses++; t.misses > len(t.recent) && 4*len(t.recent) <= t.maxRecent {
		t.forget(4 * len(t.recent))
	}
	return next
}

// afterKnown returns the state after an open operation, or none if it can't come next.
func (t *stateTable) afterKnown(from *position, o *openOp) int32 {
	if from.done>>o.slot&1 == 1 || o.twins&^from.done != 0 {
		return none
	}
	return t.step(from.state, o.op, int32(len(t.stocks))+o.slot)
}

// afterUncertain returns the state after an operation of a stock, or none if that changes nothing.
func (t *stateTable) afterUncertain(from *position, stock int32) int32 {
	next := t.step(from.state, t.stocks[stock].ops[0], stock)
	if next == from.state {
		return none
	}
	return next
}

// freeRead returns an open operation that changes no state and can come next, or nil. Nothing else
// has to be tried then.
func (t *stateTable) freeRead(from *position, g *gate) *openOp {
	for i := range g.open {
		if o := &g.open[i]; o.reads && t.afterKnown(from, o) != none {
			return o
		}
	}
	return nil
}

// affords reports whether all moves from one more position can be tried within a limit of work.
func (t *stateTable) affords(limit int64) bool {
	if t.work >= t.pause && checkerclock.Working != nil {
		checkerclock.Working()
		t.pause = t.work + overEvery*stepWork
	}
	return t.work+int64(len(t.stocks)+2*int(t.slots))*(stepWork+1) <= limit
}

// A positionIndex finds the number of a position by its state and its open operations.
type positionIndex struct {
	cells []indexCell // open addressing
	used  int
	age   uint32 // cells of another age are empty
}

type indexCell struct {
	done   uint64
	state  int32
	number int32
	age    uint32
}

func (x *positionIndex) clear() {
	x.age++
	x.used = 0
}

// at returns where the number of a position is kept. It is none for a new position.
func (x *positionIndex) at(done uint64, state int32) *int32 {
	if 2*x.used >= len(x.cells) {
		x.grow()
	}
	last := uint64(len(x.cells) - 1)
	for i := fold(done^uint64(state)<<32^uint64(state), seqBase) & last; ; i = (i + 1) & last {
		c := &x.cells[i]
		if c.age != x.age {
			*c = indexCell{done, state, none, x.age}
			x.used++
		}
		if c.done == done && c.state == state {
			return &c.number
		}
	}
}

func (x *positionIndex) grow() {
	old := x.cells
	x.cells = make([]indexCell, max(64, 2*len(old)))
	x.used = 0
	for _, c := range old {
		if c.age == x.age {
			*x.at(c.done, c.state) = c.number
		}
	}
}

// An agenda is a priority queue for small costs. Of tasks with equal costs, the oldest goes first.
type agenda[T any] struct {
	base    int32 // the cost of the first bucket; no task costs less
	buckets [][]T
	heads   []int // by bucket: its first task that is not done
	cheap   int   // no bucket before this one has a task
}

func (a *agenda[T]) clear(base int32) {
	for i := range a.buckets {
		a.buckets[i], a.heads[i] = a.buckets[i][:0], 0
	}
	a.base, a.cheap = base, 0
}

func (a *agenda[T]) push(cost int32, task T) {
	i := int(cost - a.base)
	for len(a.buckets) <= i {
		a.buckets, a.heads = append(a.buckets, nil), append(a.heads, 0)
	}
	a.buckets[i] = append(a.buckets[i], task)
	a.cheap = min(a.cheap, i)
}

func (a *agenda[T]) pop() (cost int32, task T, ok bool) {
	for ; a.cheap < len(a.buckets); a.cheap++ {
		if i := a.cheap; a.heads[i] < len(a.buckets[i]) {
			a.heads[i]++
			return a.base + int32(i), a.buckets[i][a.heads[i]-1], true
		}
	}
	return 0, task, false
}
