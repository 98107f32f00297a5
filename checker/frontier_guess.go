package checker

import (
	"math"
	"slices"
)

// A guesser looks for an order in which uncertain operations do what they mostly do: nothing, or
// they take effect at about the time of their timeouts, or many in a row do. At each gate it tries
// the cheapest explanations first, and keeps only a few. When it is stuck, it tries the last gates
// again with more effort.
type guesser struct {
	*stateTable
	staleAt []int32   // by index into uncertain: the gate from which the operation is no longer recent
	saved   [][]guess // the frontier before each gate, as far as the guesser has come
	kept    int64     // guesses in saved

	// While it is stuck, each level has four times the work of the last. That work is spread over more
	// and more gates, which is the depth.
	level, depth int

	// These describe the search at one gate.
	found  []guess
	index  positionIndex
	todo   agenda[task]
	recent []int32 // indices into uncertain
	effort effort
	best   int32 // the cost of the cheapest guess that has passed
}

// A guess is a position with the order that has led to it.
type guess struct {
	position
	trail   *trail
	follows int32 // the index into uncertain that would continue a row, or none
	rival   int32 // an earlier guess in found with the same state and open operations, or none
	far     int32 // how far the model thinks that it is from passing the gate
	beaten  bool  // a later guess is as good in every way
}

// A trail is an order of operations, from its end.
type trail struct {
	op     int32
	before *trail
}

// A task is to try the moves of one price from a guess.
type task struct{ guess, price int32 }

// The prices of moves.
const (
	priceFree   = 0 // an operation of known outcome, or the uncertain one after the last
	priceRecent = 1 // an uncertain operation that has just timed out
	priceStale  = 4 // any other uncertain operation
)

// An effort says how hard a guesser tries to pass the next gate.
type effort struct {
	gates    int   // how many gates it searches, up to and including the next one
	work     int64 // for all of them
	breadth  int64 // the work at one gate after which it is content with the guesses that have passed
	slack    int32 // how much more than the cheapest guess the others may cost
	variants int   // how many guesses it keeps that differ only in what they have spent
	steered  bool  // it prefers the guesses that the model finds close to passing
}

// newGuesser returns a guesser. timedOut is the first gate after an operation's client gave up.
func newGuesser(t *stateTable, timedOut func(op int32) int32) *guesser {
	g := &guesser{stateTable: t, saved: [][]guess{{{position: t.start()}}}}
	for _, op := range t.uncertain {
		// By then each client has had a few operations, which are likely to have seen its effect.
		g.staleAt = append(g.staleAt, timedOut(op)+8+4*t.slots)
	}
	return g
}

func (g *guesser) memory() int64 { return g.bytes + (g.kept+int64(len(g.found)))*positionBytes }

// run goes on until its work reaches a limit, and reports whether it has found an order. If more is
// false, more work would not change that.
func (g *guesser) run(work, bytes int64) (found, more bool) {
	for len(g.saved) <= len(g.gates) {
		if g.memory() > bytes || g.level > maxLevel {
			return false, false
		}
		g.effort = g.nextEffort()
		if !g.affords(work - g.effort.work) {
			return false, true
		}
		switch {
		case g.attempt(bytes):
			g.level, g.depth = 0, 0
		case g.depth < g.level && g.effort.gates < len(g.saved):
			g.depth++
		default:
			g.level, g.depth = g.level+1, 0
		}
	}
	return true, false
}

// maxLevel ends a guesser that runs out of guesses before it runs out of work.
const maxLevel = 12

func (g *guesser) nextEffort() effort {
	unit := int64(64*g.slots+2*int32(len(g.stocks))+256) * stepWork
	if g.level == 0 {
		return effort{gates: 1, work: unit, breadth: unit / 2, slack: 2 * priceRecent, variants: 1}
	}
	e := effort{work: unit << (2 * g.level), slack: math.MaxInt32 / 2, variants: 1 << g.depth}
	e.gates = min(int(g.slots+1)<<(2*g.depth), len(g.saved))
	if e.gates == len(g.saved) { // the depth can't grow any more
		e.variants = max(e.variants, 1<<(g.level/2))
	}
	e.steered = g.distance != nil && g.level > 1
	e.breadth = e.work / int64(2*e.gates)
	return e
}

// attempt searches the last gates again, and reports whether it has passed the next one too.
func (g *guesser) attempt(bytes int64) bool {
	from := len(g.saved) - g.effort.gates
	limit := g.work + g.effort.work
	frontier := g.saved[from]
	var frontiers [][]guess
	kept := int64(0)
	for at := from; at < len(g.saved); at++ {
		frontier = g.pass(frontier, at, limit, bytes-kept*positionBytes)
		if len(frontier) == 0 {
			return false
		}
		frontiers = append(frontiers, frontier)
		kept += int64(len(frontier))
	}
	for _, replaced := range g.saved[from+1:] {
		g.kept -= int64(len(replaced))
	}
	g.kept += kept
	g.saved = append(g.saved[:from+1], frontiers...)
	return true
}

// pass returns the frontier after gate at.
func (g *guesser) pass(frontier []guess, at int, limit, bytes int64) []guess {
	gate := &g.gates[at]
	content := g.work + g.effort.breadth
	g.enter(frontier, at)
	for g.affords(limit) && g.memory() <= bytes {
		cost, t, ok := g.todo.pop()
		if !ok {
			break
		}
		if g.best != none && (cost > g.best+g.effort.slack || g.work > content) {
			break
		}
		if !g.found[t.guess].beaten {
			g.expand(t, gate)
		}
	}
	var next []guess
	for _, p := range g.found {
		if p.done&gate.bit != 0 && !p.beaten && p.cost <= g.best+g.effort.slack {
			p.done &^= gate.bit
			next = append(next, p)
		}
	}
	return next
}

// enter begins the search at a gate.
func (g *guesser) enter(frontier []guess, at int) {
	gate := &g.gates[at]
	g.recent = g.recent[:0]
	for i := gate.called - 1; i >= 0; i-- {
		if g.staleAt[i] > int32(at) {
			g.recent = append(g.recent, i)
		}
	}
	least := frontier[0].cost
	for _, p := range frontier {
		least = min(least, p.cost)
	}
	g.work += int64(len(frontier)) + int64(gate.called)/8
	g.found, g.best = g.found[:0], none
	g.index.clear()
	g.todo.clear(least)
	for _, p := range frontier {
		p.follows = none
		p.far = 0
		g.reach(p, none, none, gate)
	}
}

// expand tries the moves of a task. Dearer moves wait for their turn.
func (g *guesser) expand(t task, gate *gate) {
	from := g.found[t.guess]
	switch t.price {
	case priceFree:
		if o := g.freeRead(&from.position, gate); o != nil {
			g.tryKnown(from, o, gate)
			return
		}
		for i := range gate.open {
			g.tryKnown(from, &gate.open[i], gate)
		}
		for i := from.follows; i != none && i < gate.called; i++ {
			if g.tryUncertain(from, g.stockOf[g.uncertain[i]], i+1, gate) {
				break // a row only skips operations that can do nothing
			}
		}
		g.todo.push(from.cost+from.far+priceRecent, task{t.guess, priceRecent})
	case priceRecent:
		g.todo.push(from.cost+from.far+priceStale, task{t.guess, priceStale})
		from.cost += priceRecent
		for _, i := range g.recent {
			g.tryUncertain(from, g.stockOf[g.uncertain[i]], i+1, gate)
		}
	case priceStale:
		from.cost += priceStale
		for stock := int32(len(g.stocks)) - 1; stock >= 0; stock-- {
			g.tryUncertain(from, stock, none, gate)
		}
	}
}

func (g *guesser) tryKnown(p guess, o *openOp, gate *gate) {
	if p.state = g.afterKnown(&p.position, o); p.state != none {
		p.done |= 1 << o.slot
		g.reach(p, o.op, none, gate)
	}
}

// tryUncertain reports whether the stock has an operation left that changes the state.
func (g *guesser) tryUncertain(p guess, stock, follows int32, gate *gate) bool {
	op, bit := g.draw(&g.stocks[stock], p.spent, gate)
	if op == none {
		g.work++
		return false
	}
	if p.state = g.afterUncertain(&p.position, stock); p.state == none {
		return false
	}
	p.follows = follows
	g.reach(p, op, bit, gate)
	return true
}

// guessWork is the work of keeping a guess, which takes about as long as a quarter of a step.
const guessWork = stepWork / 4

// reach notes a guess that ends with op and has also spent bit, unless it has better rivals. Both op
// and bit may be none.
func (g *guesser) reach(p guess, op, bit int32, gate *gate) {
	latest := g.index.at(p.done, p.state)
	rivals := 0
	for n := *latest; n != none; n = g.found[n].rival {
		g.work++
		rival := &g.found[n]
		if rival.beaten {
			continue
		}
		if rival.spent.within(p.spent, bit) {
			return
		}
		if rival.cost <= p.cost {
			rivals++
		}
	}
	if rivals >= g.effort.variants {
		return
	}
	g.work += guessWork
	p.spent = p.spent.with(bit)
	for n := *latest; n != none; n = g.found[n].rival {
		if rival := &g.found[n]; p.spent.within(rival.spent, none) {
			rival.beaten = true
			p.cost = min(p.cost, rival.cost)
		}
	}
	if op != none {
		p.trail = &trail{op, p.trail}
	}
	if g.effort.steered && p.done&gate.bit == 0 {
		p.far = g.distance(p.state, gate.op)
	}
	p.rival = *latest
	*latest = int32(len(g.found))
	g.found = append(g.found, p)
	if p.done&gate.bit == 0 {
		g.todo.push(p.cost+p.far, task{*latest, priceFree})
	} else if g.best == none || p.cost < g.best {
		g.best = p.cost
	}
}

// order returns the operations up to the last gate that was passed, in an order that works.
func (g *guesser) order() []int32 {
	var order []int32
	for t := g.saved[len(g.saved)-1][0].trail; t != nil; t = t.before {
		order = append(order, t.op)
	}
	slices.Reverse(order)
	return order
}
