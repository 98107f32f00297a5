package checker

import (
	"maps"
	"math"
	"math/bits"
	"reflect"
	"slices"
)

// The refuter forgets which uncertain operations it has spent, so on its own it would repeat the
// largest transfer of a bank fifty times. This file bounds its states by the integers in them: no
// balance can be higher than all the transfers to its account together can make it.
//
// The bounds assume nothing about the model. What an operation can add to an integer is the most that
// it has added in the steps computed so far. That covers the steps of a real order, by induction: if
// its first steps were computed, they end within the bounds, so the refuter computes the next step.

// maxGauges is the number of integers of a state that are watched.
const maxGauges = 8

// A reading has the watched integers of a state. Any function of the state would be sound, so large
// integers may be truncated.
type reading [maxGauges]int32

// gauges gives the first integers that it meets in states their places in a reading. It knows an
// integer by a hash of the fields, indices and keys that lead to it.
type gauges struct {
	places map[uint64]int
	others map[uint64]int32 // the integers of the state at hand that have no place yet
}

func newGauges() *gauges { return &gauges{places: map[uint64]int{}, others: map[uint64]int32{}} }

func (g *gauges) read(state reflect.Value) (r reading) {
	g.walk(state, 0, 0, &r)
	if len(g.others) == 0 {
		return r
	}
	for _, path := range slices.Sorted(maps.Keys(g.others)) { // the order of a map must not matter
		if place := len(g.places); place < maxGauges {
			g.places[path] = place
			r[place] = g.others[path]
		}
	}
	clear(g.others)
	return r
}

func (g *gauges) walk(v reflect.Value, path uint64, depth int, r *reading) {
	if depth > hashDepth {
		return
	}
	inside := func(v reflect.Value, name uint64) { g.walk(v, mix(path+1)^name, depth+1, r) }
	switch kind := v.Kind(); {
	case v.CanInt():
		g.add(path, int32(v.Int()), r)
	case v.CanUint() && kind != reflect.Uintptr:
		g.add(path, int32(v.Uint()), r)
	case kind == reflect.Interface:
		inside(v.Elem(), 0)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			inside(v.Field(i), uint64(i))
		}
	case kind == reflect.Array, kind == reflect.Slice:
		for i := range min(v.Len(), maxGauges) {
			inside(v.Index(i), uint64(i))
		}
	case kind == reflect.Map && v.Len() <= maxGauges:
		for key, element := range v.Seq2() {
			inside(element, hashValue(key, 0))
		}
	}
}

func (g *gauges) add(path uint64, n int32, r *reading) {
	if place, ok := g.places[path]; ok {
		r[place] += n
	} else if len(g.places) < maxGauges {
		g.others[path] += n
	}
}

// heights has each integer of a reading and its negative, so that upper bounds serve as lower ones too.
type heights [2 * maxGauges]int64

func (r *reading) heights() (h heights) {
	for i, n := range r {
		h[2*i], h[2*i+1] = int64(n), -int64(n)
	}
	return h
}

// A ceiling bounds the heights of the positions of real orders. For each height, let the credit of an
// order be the sum of the gains of the uncertain operations that it has spent. Then each real order has
//
//	height ≤ base + credit  and  minCredit ≤ credit ≤ the gains of all that were called.
//
// Gains only grow, which keeps these inequalities true.
type ceiling struct {
	*course
	readings []reading // by state
	// gains has, for each column of the stateTable, the most that its operation has added to each
	// height. For a stock that is at least 0, since its operations need not happen.
	gains           []heights
	base, minCredit heights
	top             heights // base and the gains of all uncertain operations that were called
}

// noGain is the gain of an operation of known outcome before its first step.
const noGain = math.MinInt64

func newCeiling(c *course, initial reading) *ceiling {
	b := &ceiling{course: c, readings: []reading{initial}, base: initial.heights()}
	b.gains = make([]heights, len(c.stocks)+int(c.slots))
	for slot := range c.slots {
		b.vacate(int(slot))
	}
	return b
}

// vacate prepares a slot for the next operation of known outcome.
func (c *ceiling) vacate(slot int) {
	for i := range len(heights{}) {
		c.gains[len(c.stocks)+slot][i] = noGain
	}
}

// note learns from a step of the operation in a column.
func (c *ceiling) note(state, next, column int32) {
	gain := &c.gains[column]
	for i, after := range &c.readings[next] {
		change := int64(after) - int64(c.readings[state][i])
		gain[2*i] = max(gain[2*i], change)
		gain[2*i+1] = max(gain[2*i+1], -change)
	}
}

// update sets top by the gains that are known now.
func (c *ceiling) update(g *gate) {
	c.top = c.base
	for _, op := range c.uncertain[:g.called] {
		for i, gain := range &c.gains[c.stockOf[op]] {
			c.top[i] += gain
		}
	}
}

// heightsOf returns the heights of a position, less the gains of its open operations. These gains
// join the base when their operations return.
func (c *ceiling) heightsOf(p *position) heights {
	h := c.readings[p.state].heights()
	for done := p.done; done != 0; done &= done - 1 {
		for i, gain := range &c.gains[len(c.stocks)+bits.TrailingZeros64(done)] {
			h[i] -= gain
		}
	}
	return h
}

// admits reports whether a real order may lead to a position, as of the last update.
func (c *ceiling) admits(p *position) bool {
	for i, height := range c.heightsOf(p) {
		if height > c.top[i] {
			return false
		}
	}
	return true
}

// pass tightens the bounds by the frontier after a gate, which must not be empty. If a read has shown
// that a balance rose by 10, then uncertain operations worth 10 are no longer there to raise it.
func (c *ceiling) pass(g *gate, frontier []position) {
	lowest := c.heightsOf(&frontier[0])
	highest := lowest
	for n := range frontier {
		for i, height := range c.heightsOf(&frontier[n]) {
			lowest[i] = min(lowest[i], height)
			highest[i] = max(highest[i], height)
		}
	}
	slot := bits.TrailingZeros64(g.bit)
	for i, gain := range &c.gains[len(c.stocks)+slot] {
		c.base[i] += gain
		c.minCredit[i] = max(c.minCredit[i], lowest[i]-c.base[i])
		c.base[i] = min(c.base[i], highest[i]-c.minCredit[i])
	}
	c.vacate(slot)
}
