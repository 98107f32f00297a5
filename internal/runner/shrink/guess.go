package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
)

// This file guesses the smallest case from the run that failed, where a blind search would take too many runs. A guess
// keeps the few operations and faults around one moment, and has these faults begin at the calls that they hit. Such
// a world is cheap, so many can be tried. If they pass, the guesses widen.

// Clues are what the run that failed says about its cause.
type Clues struct {
	Hits *faults.Hits
	// Chain has the events that explain the failure, and Blamed the times at which its faults began. Both may be empty.
	Chain  []faults.Mark
	Blamed []time.Duration
}

// A guesser makes guesses about the case with which the search began.
type guesser struct {
	*Search
	Clues
	first plan.Case
	ops   []plan.Op    // by their times
	hits  []faults.Hit // of the faults that began before the failure, in that order
	rest  []faults.Fault
}

// A scene is the part of a run in which things went wrong.
type scene struct {
	from, to time.Duration
	ops      []plan.Op     // that take part for sure
	suspects []faults.Hit  // the likeliest first
	until    time.Duration // when the last operation begins that may be needed to notice the failure
}

// guess reports whether it has found a smaller case.
func (s *Search) guess() bool {
	if s.Clues == nil {
		return false
	}
	s.stage("trying it without faults and operations")
	g := &guesser{Search: s, first: s.best.Clone(), ops: byTime(s.best.Ops)}
	if g.leap(g.caseOf(nil, nil)) {
		return true
	}
	s.stage("reading the run that failed")
	if g.Clues = s.Clues(); g.Hits == nil {
		return false
	}
	g.sortFaults()
	if len(g.Chain) > 0 {
		if s.stage("guessing from the chain of events"); g.around(g.sceneOfChain()) {
			return true
		}
	}
	s.stage("looking for the time at which things go wrong")
	sc := g.decidingScene()
	s.stage("guessing from that time")
	return g.around(sc)
}

func byTime(ops []plan.Op) []plan.Op {
	return slices.SortedStableFunc(slices.Values(ops), func(a, b plan.Op) int { return cmp.Compare(a.At, b.At) })
}

// sortFaults tells the faults that began from those without a time, such as settings and failpoints.
func (g *guesser) sortFaults() {
	for _, h := range g.Hits.Faults {
		if k := h.Fault.Spec(); !k.Setting && k.Layer != faults.Point && (g.Until <= 0 || int64(h.Began) <= g.Until) {
			g.hits = append(g.hits, h)
		}
	}
	for _, f := range g.first.Faults {
		if k := f.Spec(); k.Setting || k.Layer == faults.Point {
			g.rest = append(g.rest, f)
		}
	}
}

// caseOf returns the first case with other operations and faults.
func (g *guesser) caseOf(ops []plan.Op, list []faults.Fault) plan.Case {
	c := g.first
	c.Ops, c.Faults = ops, list
	c = c.Clone()
	c.SortOps()
	return c
}

// leap tries cases that are much smaller than the best, and adopts the first that is confirmed.
func (g *guesser) leap(cases ...plan.Case) bool {
	cases = slices.DeleteFunc(cases, func(c plan.Case) bool {
		return cmp.Or(len(c.Faults)-len(g.best.Faults), len(c.Ops)-len(g.best.Ops)) >= 0
	})
	careful := g.careful
	defer func() { g.careful = careful }()
	g.careful = true
	return g.try(cases) >= 0
}

const (
	// aftermath is how long after the last event of a chain a fault may still bear on it.
	aftermath = time.Second
	// prelude is how long before a fault the operations begin that it may need.
	prelude = time.Second
	// lastOps is how many operations before the deciding time are tried by themselves.
	lastOps = 6
)

// sceneOfChain returns the operations that were under way at the events of the chain, and the faults around them.
func (g *guesser) sceneOfChain() scene {
	sc := scene{from: g.Chain[0].At}
	for _, m := range g.Chain {
		sc.from, sc.to = min(sc.from, m.At), max(sc.to, m.At)
		last := -1
		for i, op := range g.ops {
			if op.Node == m.Node && time.Duration(op.At) <= m.At {
				last = i
			}
		}
		if last >= 0 && !slices.ContainsFunc(sc.ops, sameOp(g.ops[last])) {
			sc.ops, sc.from = append(sc.ops, g.ops[last]), min(sc.from, time.Duration(g.ops[last].At))
		}
	}
	sc.ops, sc.until = byTime(sc.ops), sc.to+aftermath
	for _, h := range g.hits {
		if h.Began <= sc.to+aftermath && h.Ended >= sc.from || slices.Contains(g.Blamed, h.Began) && h.Began > sc.from {
			sc.suspects = append(sc.suspects, h)
		}
	}
	slices.SortStableFunc(sc.suspects, func(a, b faults.Hit) int { return cmp.Compare(g.likelihood(b), g.likelihood(a)) })
	return sc
}

func sameOp(a plan.Op) func(plan.Op) bool {
	return func(b plan.Op) bool { return a.Node == b.Node && a.N == b.N }
}

// likelihood weighs a fault by its kind, and by how soon after an event of the chain it strikes that event's node.
func (g *guesser) likelihood(h faults.Hit) float64 {
	const soon = 50 * time.Millisecond
	victims, nearest := slices.Concat(h.Groups...), 0.0
	for _, m := range g.Chain {
		near := float64(soon) / float64(soon+(h.Began-m.At).Abs())
		if h.Began < m.At && m.At <= h.Ended {
			near = max(near, 0.2)
		}
		if !slices.Contains(victims, m.Node) && !slices.Contains(victims, "*") {
			near /= 2
		}
		nearest = max(nearest, near)
	}
	if slices.Contains(g.Blamed, h.Began) {
		nearest *= 3
	}
	return nearest * suspicion(&h.Fault)
}

// decidingScene finds the last operation and the last fault that the failure needs, by leaving out all that begins
// after some time. Until then the world runs as before, so these runs need no luck.
func (g *guesser) decidingScene() scene {
	upTo := func(ops, hits time.Duration) plan.Case {
		list := slices.Clone(g.rest)
		for _, h := range g.hits {
			if h.Began <= hits {
				list = append(list, h.Fault)
			}
		}
		return g.caseOf(g.opsIn(0, ops), g.inOrder(list))
	}
	fails := func(c plan.Case) bool {
		c.Until = 0
		return keyOf(c) == keyOf(g.best) || g.try([]plan.Case{c}) == 0
	}
	if len(g.hits) > 0 && len(g.ops) > 0 && fails(g.caseOf(g.ops, nil)) {
		g.hits, g.rest = nil, nil
	}
	var times []time.Duration
	for _, op := range g.ops {
		times = append(times, time.Duration(op.At))
	}
	for _, h := range g.hits {
		times = append(times, h.Began)
	}
	if slices.Sort(times); len(times) == 0 {
		return scene{}
	}
	// The first low times are too few, and the first high ones are enough.
	low, high := 0, len(times)
	for high-low > max(1, min(lastOps/2, len(g.ops))) && !g.used(3) {
		if middle := (low + high) / 2; fails(upTo(times[middle-1], times[middle-1])) {
			high = middle
		} else {
			low = middle
		}
	}
	end := times[high-1]
	// The last fault is seldom long before that, so this search begins at the end, with growing strides.
	g.hits = slices.DeleteFunc(g.hits, func(h faults.Hit) bool { return h.Began > end })
	low, high = 0, len(g.hits)
	for stride := 1; high-low > 1 && len(g.ops) > 0 && !g.used(4); stride *= 2 {
		if middle := max(high-stride, (low+high)/2); fails(upTo(end, g.hits[middle-1].Began)) {
			high = middle
		} else {
			low = middle
		}
	}
	g.hits, g.lastNeeded = g.hits[:high], true

	sc := scene{from: end, to: end, until: end}
	if len(g.hits) > 0 {
		last := g.hits[len(g.hits)-1]
		sc.suspects, sc.to = []faults.Hit{last}, min(end, last.Ended)
		sc.from, sc.until = last.Began, end+aftermath
		sc.ops = lastOf(g.opsIn(0, last.Began), lastOps)
	}
	if len(sc.ops) == 0 || end > sc.from {
		sc.ops = append(sc.ops, slices.DeleteFunc(lastOf(g.opsIn(0, end), lastOps), func(op plan.Op) bool {
			return slices.ContainsFunc(sc.ops, sameOp(op))
		})...)
	}
	if len(sc.ops) > 0 {
		sc.from = min(sc.from, time.Duration(sc.ops[0].At))
	}
	for _, h := range slices.Backward(g.hits[:max(len(g.hits)-1, 0)]) {
		if h.Ended >= sc.from {
			sc.suspects = append(sc.suspects, h)
		}
	}
	return sc
}

func lastOf[T any](list []T, n int) []T { return slices.Clone(list[max(len(list)-n, 0):]) }

// inOrder returns some faults of the first case in the order that they have there.
func (g *guesser) inOrder(some []faults.Fault) []faults.Fault {
	left := make(map[string]int)
	for _, f := range some {
		left[f.String()]++
	}
	return slices.DeleteFunc(slices.Clone(g.first.Faults), func(f faults.Fault) bool {
		left[f.String()]--
		return left[f.String()] < 0
	})
}

// opsIn returns the operations that begin from one time to another, and those that are under way at the first.
func (g *guesser) opsIn(from, to time.Duration) (ops []plan.Op) {
	begun := make(map[string]bool)
	for _, op := range slices.Backward(g.ops) {
		if at := time.Duration(op.At); at <= to && !begun[op.Node] {
			ops, begun[op.Node] = append(ops, op), at <= from
		}
	}
	slices.Reverse(ops)
	return ops
}

// around tries ever wider guesses about a scene, and reports whether one of them fails.
func (g *guesser) around(sc scene) bool {
	top := func(n int) []faults.Hit { return sc.suspects[:min(n, len(sc.suspects))] }
	beside := g.opsIn(sc.from, sc.to)
	type guess struct {
		ops      []plan.Op
		hits     []faults.Hit
		from, to int // the variants that are tried
	}
	guesses := []guess{
		{sc.ops, top(1), 0, 4},
		{sc.ops, top(2)[len(top(1)):], 0, 2},
		{sc.ops, top(3), 0, 2},
		{sc.ops, nil, 0, 2},
		{sc.ops, top(1), 4, 8},
		{beside, nil, 0, 2},
		{beside, top(1), 0, 2},
		{beside, top(fewFaults), 0, 2},
	}
	// A fault often needs one before it, such as the outage after which a replica has to catch up.
	for _, n := range []int{0, 1, 2, 4} {
		hits := g.withPast(top(1), n)
		from := sc.from
		for _, h := range hits {
			from = min(from, h.Began)
		}
		guesses = append(guesses, guess{g.opsIn(from-prelude, sc.until+aftermath), hits, 0, 3})
	}
	for _, one := range guesses {
		var cases []plan.Case
		for k := one.from; k < one.to; k++ {
			cases = append(cases, g.variant(one.ops, one.hits, k))
		}
		if g.used(6) {
			return false
		}
		if g.leap(cases...) {
			return true
		}
	}
	return false
}

// withPast returns a fault, and up to n earlier ones that have struck the same nodes. Long ones and late ones go first.
func (g *guesser) withPast(lead []faults.Hit, n int) []faults.Hit {
	if len(lead) == 0 {
		return nil
	}
	victims, at := slices.Concat(lead[0].Groups...), lead[0].Began
	past := slices.DeleteFunc(slices.Clone(g.hits), func(h faults.Hit) bool {
		struck := func(node string) bool { return node == "*" || slices.Contains(victims, node) }
		return h.Began >= at || !slices.ContainsFunc(slices.Concat(h.Groups...), struck)
	})
	weight := func(h faults.Hit) float64 {
		end := min(h.Ended, at)
		return suspicion(&h.Fault) * (end - h.Began + prelude/10).Seconds() / (at - end + prelude).Seconds()
	}
	slices.SortStableFunc(past, func(a, b faults.Hit) int { return cmp.Compare(weight(b), weight(a)) })
	return slices.Concat(lead, past[:min(n, len(past))])
}

// variant returns the kth case with some operations and faults. The first fault begins at each of its calls in turn,
// and then at its time. Later rounds have other schedules.
func (g *guesser) variant(ops []plan.Op, hits []faults.Hit, k int) plan.Case {
	var list []faults.Fault
	round := k
	for i, h := range hits {
		f := h.Fault.Clone()
		if f.Groups = h.Groups; f.When.Nth > 0 && f.When.Edge == 0 {
			f.When = faults.When{At: h.Began} // fewer operations bring other events
		}
		ways := []faults.Fault{f}
		if pins := g.Hits.Pins(h, g.Chain); f.When.Edge != 0 && len(pins) > 0 {
			ways = pins
		} else if i == 0 && (len(ops) == 0 || h.Began > time.Duration(ops[0].At)) {
			ways = append(pins, f)
		}
		if f = ways[0]; i == 0 {
			f, round = ways[k%len(ways)], k/len(ways)
		}
		if w := &f.When; w.Edge != 0 && len(ops) > 0 && len(ops) <= fewOps {
			// No other operation makes such calls any more, so the count can begin with these.
			w.At, w.Nth = min(w.At, max(time.Duration(ops[0].At).Truncate(time.Millisecond), h.Earliest)), 1+round%2
		}
		list = append(list, f)
	}
	slices.SortStableFunc(list, func(a, b faults.Fault) int { return cmp.Compare(a.When.At, b.When.At) })
	onDisk := func(f faults.Fault) bool { return faults.CutsPower(f) || f.Spec().Layer == faults.Disk }
	if slices.ContainsFunc(list, onDisk) {
		list = slices.Concat(settingsOf(g.rest), list)
	}
	c := g.caseOf(ops, list)
	if round > 0 {
		c.Luck = uint64(round)
	}
	return c
}
