package story

// This file tells a chain of faults as a chain. The last fault that a failure needs is often a harmless one, such as a
// restart that only shows the damage. So each earlier fault has a twin of its own, which lacks just that fault.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
)

// The faults of a chain share chainRoom lines for what they have changed, but none gets more than linkRoom.
const chainRoom, linkRoom = 12, 4

// A link is a fault that the failure needs. Its builder compares the run with one that lacks it.
type link struct {
	*builder
	fault *action.Action
	// steps are what the run does only because of this fault, the most telling ones first.
	steps []step
}

// A step is an action or a branch that some twin lacks.
type step struct {
	Event
	// passing is how many of the twins and controls do such a thing at any time. What they do is seldom the mistake.
	passing int
	// isOfTest says that a client takes it, or a line of a test.
	isOfTest bool
}

// A census counts the passing runs that have each class of action, and that take each branch.
type census struct {
	classes map[class]int
	places  map[string]int
}

func (c census) add(h *action.History) {
	classes, places := make(map[class]bool), make(map[string]bool)
	for _, a := range h.Actions {
		classes[classOf(a, h.End)] = true
	}
	if code := h.Run.Code; code != nil {
		for _, b := range code.Branches {
			places[b.Place] = true
		}
	}
	for class := range classes {
		c.classes[class]++
	}
	for place := range places {
		c.places[place]++
	}
}

// links returns the needed faults in the order of the run, or nil unless there are several. The last one is that of
// the story's own twin.
func (t *builder) links(known Known) (chain []*link) {
	if t.neededFault() < 0 || known.Chain == nil {
		return nil
	}
	var builders []*builder
	for _, twin := range known.Chain {
		builders = append(builders, newBuilder(t.History, t.failed, twin))
	}
	passing := census{make(map[class]int), make(map[string]int)}
	for _, b := range append(builders, t) {
		passing.add(b.twin)
		if i := b.neededFault(); i >= 0 {
			chain = append(chain, &link{builder: b, fault: t.All(action.Fault)[i]})
		}
	}
	for _, control := range known.Controls {
		passing.add(action.Of(control))
	}
	if len(chain) < 2 {
		return nil
	}
	isClient := make(map[string]bool)
	for node := range t.Up {
		isClient[node] = t.machine(node, false).Client
	}
	var taken []step // if a step needs several faults, it counts for the last of them
	for i, l := range slices.Backward(chain) {
		for _, s := range slices.Concat(l.newActions(passing), l.newBranches(passing)) {
			if !slices.ContainsFunc(taken, s.repeats) {
				s.Link, s.isOfTest = i+1, inTest(s.Place) || isClient[s.Node]
				l.steps, taken = append(l.steps, s), append(taken, s)
			}
		}
		slices.SortStableFunc(l.steps, moreTelling)
	}
	return chain
}

// repeats reports whether two steps say the same, as a line of the log does and the branch that writes it.
func (s step) repeats(other step) bool {
	mentions := func(a, b step) bool { return b.Place != "" && strings.Contains(a.Place+" "+a.Text+" ", b.Place+" ") }
	return s.same(other.Event) || (s.At-other.At).Abs() < together && (mentions(s, other) || mentions(other, s))
}

// moreTelling puts the program before its tests, and rare steps before usual ones. Among the rest, actions come before
// branches, since they have data.
func moreTelling(a, b step) int {
	last := func(isA, isB bool) int {
		switch {
		case isA == isB:
			return 0
		case isA:
			return 1
		}
		return -1
	}
	return cmp.Or(
		last(a.isOfTest, b.isOfTest), cmp.Compare(a.passing, b.passing),
		last(a.Kind == Branch, b.Kind == Branch), cmp.Compare(a.At, b.At),
	)
}

// newActions returns the first action of each class that the link's twin lacks. Packets that nobody has decoded say too
// little.
func (l *link) newActions(passing census) (steps []step) {
	for _, d := range l.subtract() {
		isPacket := d.kind == action.Message && d.first.Decoded == nil
		if !d.isNew() || isPacket || d.kind == action.Process && l.isByFault(d.first) {
			continue
		}
		s := step{Event: l.eventOf(d.own[0][0]), passing: passing.classes[classOf(d.own[0][0], l.End)]}
		s.Counts = &[2]int{d.total, d.counts[1]}
		steps = append(steps, s)
	}
	return steps
}

// newBranches does the same for branches.
func (l *link) newBranches(passing census) (steps []step) {
	for _, b := range addBranches(nil, l.foldErrors(l.unusual)) {
		steps = append(steps, step{Event: l.describeBranch(b), passing: passing.places[b.Place]})
	}
	return steps
}

// changedFiles returns the change of a file that the fault has come right after, and the first one afterwards whose data
// the twin lacks. Damage that waits for a restart often lies there, although the same lines run in both.
func (l *link) changedFiles() (events []Event) {
	inTwin := make(map[string]bool)
	for _, a := range l.twin.Actions {
		if slices.Contains(ofFiles, a.Kind) {
			inTwin[dataOf(a)] = true
		}
	}
	changes := flow.Filter(l.Actions, func(a *action.Action) bool {
		isOfVictim := slices.Contains(ofFiles, a.Kind) && slices.Contains(l.fault.Nodes, a.From)
		return isOfVictim && a.Place != "" && l.fault.At-together < a.At && a.At <= l.last
	})
	before := flow.Last(changes, func(a *action.Action) bool { return a.Event < l.fault.Event })
	after := flow.First(changes, func(a *action.Action) bool { return a.Event > l.fault.Event && !inTwin[dataOf(a)] })
	for _, a := range []*action.Action{before, after} {
		if a == nil {
			continue
		}
		e := l.eventOf(a)
		if data := brief(a.Field("data")); data != "" {
			e.Text += ": " + data
		}
		events = append(events, e)
	}
	return events
}

// isLongChain reports whether the last fault has to share the room with the others. In a shorter chain, the sections on
// differences and branches say what it has changed.
func (t *builder) isLongChain() bool { return len(t.chain) > 2 }

// chainEvents returns the faults of a chain, each with the steps that it has room for.
func (d *draft) chainEvents() (events []Event) {
	for _, l := range d.chain {
		room := min(max(chainRoom/len(d.chain), 1), linkRoom)
		events = append(events, d.eventOf(l.fault))
		if l.builder == d.builder && !d.isLongChain() {
			continue
		}
		if room == linkRoom {
			events = append(events, l.changedFiles()...)
		}
		for _, s := range l.steps[:min(len(l.steps), room)] {
			events = append(events, s.Event)
		}
	}
	return events
}

// numberLinks numbers the faults of a chain, and says of all other counts that they are about the last of those.
func (t *builder) numberLinks(s *Story) {
	for _, events := range [][]Event{s.Events, s.Code} {
		for i := range events {
			e := &events[i]
			if e.Kind == Fault {
				e.Link = 1 + slices.IndexFunc(t.chain, func(l *link) bool { return l.fault.Event == e.First })
			} else if e.Counts != nil && e.Link == 0 {
				e.Link = len(t.chain)
			}
		}
	}
}
