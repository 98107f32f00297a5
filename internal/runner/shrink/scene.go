package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
)

// This file finds the part of a run about which guesses are made: from the chain of events, or by bisecting its time.

// A scene is the part of a run in which things went wrong.
type scene struct {
	from, to time.Duration
	ops      []plan.Op     // that take part for sure
	suspects []faults.Hit  // the likeliest first
	until    time.Duration // when the last operation begins that may be needed to notice the failure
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
	sc.suspects = slices.Concat(g.aftereffects(), sc.suspects)
	return sc
}

// aftereffects returns a fault for each outage that none has caused directly. For example, a server exits when its disk
// is full, and its many earlier restarts delay the next one. A single fault can keep it down for as long.
func (g *guesser) aftereffects() (hits []faults.Hit) {
	for _, o := range g.Outages {
		ended := slices.DeleteFunc(slices.Clone(g.hits), func(h faults.Hit) bool {
			return !endsProcess(h) || !slices.Contains(slices.Concat(h.Groups...), o.Node)
		})
		if len(ended) > 0 && !slices.ContainsFunc(ended, func(h faults.Hit) bool { return h.Began <= o.At && o.At <= h.Ended }) {
			f := outage(ended[0], o.Node, o.At.Truncate(time.Millisecond), o.For.Round(time.Millisecond))
			hits = append(hits, faults.Hit{Fault: f, Groups: f.Groups, Began: o.At, Ended: o.At + o.For, Earliest: ended[0].Earliest})
		}
	}
	return hits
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
	end, exact := times[high-1], high-low <= 1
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
	exact = exact || high-low <= 1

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
	if !exact {
		slices.SortStableFunc(sc.suspects, func(a, b faults.Hit) int { return cmp.Compare(suspicion(&b.Fault), suspicion(&a.Fault)) })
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
