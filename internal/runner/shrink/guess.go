package shrink

import (
	"cmp"
	"regexp"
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
	// Hits are the faults that began, in that order. Calls ties them to calls, and is nil if the run is not known.
	Hits  []faults.Hit
	Calls interface {
		Pins(faults.Hit, []faults.Mark) []faults.Fault
		RarePins(faults.Hit) []faults.Fault
	}
	// Chain has the events that explain the failure, and Blamed the times at which its faults began. Both may be empty.
	Chain  []faults.Mark
	Blamed []time.Duration
	// Outages are those of the chain's nodes.
	Outages []Outage
}

// An Outage is a time during which a node's process is gone.
type Outage struct {
	faults.Mark
	For time.Duration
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
	if g.Clues = s.Clues(); g.Calls == nil {
		return false
	}
	g.sortFaults()
	if len(g.Chain) > 0 {
		if s.stage("guessing from the chain of events"); g.around(g.sceneOfChain(), 2) {
			return true
		}
	}
	s.stage("looking for the time at which things go wrong")
	sc := g.decidingScene()
	s.stage("guessing from that time")
	return g.afterAbsence(sc) || g.around(sc, 5)
}

func byTime(ops []plan.Op) []plan.Op {
	return slices.SortedStableFunc(slices.Values(ops), func(a, b plan.Op) int { return cmp.Compare(a.At, b.At) })
}

// sortFaults tells the faults that began from those without a time, such as settings and failpoints.
func (g *guesser) sortFaults() {
	for _, h := range g.Hits {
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

// around tries ever wider guesses about a scene, and reports whether one of them fails. It gives up when so many eighths
// of the budget are used.
func (g *guesser) around(sc scene, eighths int) bool {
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
		{sc.ops, ended(top(1)), 0, 2},
		{sc.ops, top(3), 0, 2},
		{sc.ops, nil, 0, 2},
		{sc.ops, top(1), 4, 8},
		{beside, nil, 0, 2},
		{beside, top(1), 0, 2},
		{beside, top(fewFaults), 0, 2},
		{beside, sc.suspects, 0, 1},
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
	for i, one := range guesses {
		var cases []plan.Case
		for k := one.from; k < one.to; k++ {
			cases = append(cases, g.variant(one.ops, one.hits, k))
		}
		if i == 1 {
			cases = append(cases, g.withoutDelay(sc.ops, top(3))...)
		}
		if g.used(eighths) {
			return false
		}
		if g.leap(cases...) {
			return true
		}
	}
	return false
}

// withoutDelay returns cases in which a process ends right after its last call on the chain. In the run that failed, it may
// have ended long after that call, because another fault held it up. In a quieter world another replica may get the work,
// so one of those is tried too.
func (g *guesser) withoutDelay(ops []plan.Op, suspects []faults.Hit) (cases []plan.Case) {
	for _, h := range suspects {
		pins := g.Calls.Pins(h, g.Chain)
		i := slices.IndexFunc(pins, func(f faults.Fault) bool { return f.When.Edge == faults.AtEnd && f.When.Plus > 0 })
		if i < 0 || !endsProcess(h) {
			continue
		}
		pin := pins[i].Clone()
		pin.When.Plus = 0
		for _, node := range []string{pin.When.Of, g.replicaOf(pin.When.Of)} {
			if pin.When.Of, pin.Groups = node, [][]string{{node}}; node != "" {
				cases = append(cases, g.caseOf(ops, g.withSettings([]faults.Fault{countedFrom(pin, ops, h, 1)})))
			}
		}
		break
	}
	return cases
}

// replicaNumber matches the end of a name such as api-2.
var replicaNumber = regexp.MustCompile(`-\d+$`)

// replicaOf returns another replica of a node among those that faults have struck, or "".
func (g *guesser) replicaOf(node string) string {
	for _, h := range g.hits {
		for _, other := range slices.Concat(h.Groups...) {
			if other != node && replicaNumber.ReplaceAllString(other, "-") == replicaNumber.ReplaceAllString(node, "-") {
				return other
			}
		}
	}
	return ""
}

// ended returns faults that end the victim's process where some milder ones struck it. A service that retries may give
// up its work only after many broken connections, and one kill has the same effect.
func ended(hits []faults.Hit) []faults.Hit {
	hits = slices.Clone(hits)
	for i, h := range hits {
		if h.Ending != "" && !endsProcess(h) {
			victim := [][]string{slices.Concat(h.Groups...)[:1]}
			f := faults.Fault{Kind: h.Ending, Groups: victim, When: h.Fault.When, For: prelude, Inject: h.Fault.Inject}
			if f.Validate() == nil {
				hits[i].Fault, hits[i].Groups = f, victim
			}
		}
	}
	return hits
}

// afterAbsence guesses that a node falls behind, and is struck while it catches up. In a storm, many short faults keep a
// node behind. One long fault does the same, and a rare call, such as the rename of a snapshot, marks the moment.
func (g *guesser) afterAbsence(sc scene) bool {
	ops, leads := g.opsIn(0, sc.until+aftermath), 0
	for _, h := range slices.Backward(g.hits) {
		if !endsProcess(h) || len(slices.Concat(h.Groups...)) > 1 {
			continue
		}
		if leads++; leads > mostLeads || h.Began < sc.to-mostLeads*prelude || g.used(5) {
			break
		}
		var cases []plan.Case
		for _, pin := range g.Calls.RarePins(h) {
			from, to := h.Earliest+prelude, (h.Began - pin.When.Plus - prelude).Truncate(time.Millisecond)
			if to <= from {
				continue
			}
			pin.When.At, pin.When.Nth = to, 1
			sooner := pin.Clone()
			sooner.When.Plus = rounded(pin.When.Plus / 4)
			for _, f := range []faults.Fault{sooner, pin} {
				cases = append(cases, g.caseOf(ops, g.withSettings([]faults.Fault{outage(h, h.Groups[0][0], from, to-from), f})))
			}
		}
		if g.leap(cases...) {
			return true
		}
	}
	return false
}

// mostLeads is how many of the last faults are tried after an absence.
const mostLeads = 3

func endsProcess(h faults.Hit) bool {
	return faults.CutsPower(h.Fault) && h.Fault.Spec().Harm != faults.Damages || h.Fault.Kind == "kill" || h.Fault.Kind == "stop"
}

// outage returns a fault that keeps a node down in the way of another one, so that the test's storm allows it.
func outage(like faults.Hit, node string, at, length time.Duration) faults.Fault {
	f := like.Fault.Clone()
	f.Groups, f.When, f.For = [][]string{{node}}, faults.When{At: at}, length
	return f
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
		if pins := g.Calls.Pins(h, g.Chain); f.When.Edge != 0 && len(pins) > 0 {
			ways = pins
		} else if i == 0 && (len(ops) == 0 || h.Began > time.Duration(ops[0].At)) {
			ways = append(pins, f)
		}
		if f = ways[0]; i == 0 {
			f, round = ways[k%len(ways)], k/len(ways)
		}
		list = append(list, countedFrom(f, ops, h, 1+round%2))
	}
	slices.SortStableFunc(list, func(a, b faults.Fault) int { return cmp.Compare(a.When.At, b.When.At) })
	c := g.caseOf(ops, g.withSettings(list))
	if round > 0 {
		c.Luck = uint64(round)
	}
	return c
}

// countedFrom has a fault at a call begin at the nth such call since the first of a few operations. No other operation
// makes such calls any more.
func countedFrom(f faults.Fault, ops []plan.Op, h faults.Hit, nth int) faults.Fault {
	if w := &f.When; w.Edge != 0 && len(ops) > 0 && len(ops) <= fewOps {
		w.At, w.Nth = min(w.At, max(time.Duration(ops[0].At).Truncate(time.Millisecond), h.Earliest)), nth
	}
	return f
}

// withSettings adds what the machines are like, if that bears on a fault.
func (g *guesser) withSettings(list []faults.Fault) []faults.Fault {
	onDisk := func(f faults.Fault) bool { return faults.CutsPower(f) || f.Spec().Layer == faults.Disk }
	if slices.ContainsFunc(list, onDisk) {
		return slices.Concat(settingsOf(g.rest), list)
	}
	return list
}
