package story

// This file subtracts the branches of the twin from those of the failing run.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/interleave"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// The room for code.
const (
	maxDifferingBranches = 8
	maxBesideTrail       = 5 // instead, beside the path of a value, a stuck worker or an interleaving
	maxGoroutines        = 2
	maxLastSteps         = 2 // of each of them
)

// compareBranches notes what the program has decided, and which of that only this run has.
func (t *builder) compareBranches() {
	t.decided = t.decisions()
	t.unusual = t.subtractBranches(t.decided)
	if differsFromSerial(t.Run) {
		t.unusual = slices.DeleteFunc(t.unusual, t.isInDriver)
	}
	t.errors = t.errorPaths()
}

// chooseBranches returns the branches that a story has room for. The last steps of stuck workers come first.
func (t *builder) chooseBranches(s *Story, workers []stuckWorker) []*trace.Branch {
	shown, followed := s.Events, s.Followed != nil
	unusual := slices.DeleteFunc(t.foldErrors(t.unusual), func(b *trace.Branch) bool { return t.isBystander(b.Node) })
	var stuck []uint64
	for _, w := range workers {
		stuck = append(stuck, w.goroutines...)
	}
	var chosen []*trace.Branch
	for _, g := range stuck {
		chosen = addBranches(chosen, lastOf(takenBy(unusual, g), maxLastSteps))
	}
	for _, g := range t.Run.Code.Left {
		if g.Orphaned && slices.Contains(stuck, g.Number) { // one of its last steps has left the lock behind
			chosen = addBranches(chosen, lastOf(takenBy(t.decided, g.Holder), maxLastSteps))
		}
	}
	chosen, room := addBranches(chosen, t.inTurns(unusual)), maxDifferingBranches
	switch differs := slices.ContainsFunc(shown, func(e Event) bool { return e.Counts != nil }); {
	case followed:
		isCheck := func(b *trace.Branch) bool { return b.Fails && !outsideTests(b) }
		chosen, room = slices.DeleteFunc(chosen, isCheck), maxBesideTrail
	case workers != nil, s.Interleaving != nil && slices.ContainsFunc(s.Interleaving.Rows, isOfProgram):
		room = maxBesideTrail
	case differs:
	case !slices.ContainsFunc(chosen, outsideTests):
		chosen = addBranches(chosen, t.lastSteps(shown, t.decided))
	}
	return chosen[:min(len(chosen), room)]
}

func takenBy(all []*trace.Branch, goroutine uint64) []*trace.Branch {
	return slices.DeleteFunc(slices.Clone(all), func(b *trace.Branch) bool { return b.Goroutine != goroutine })
}

func outsideTests(b *trace.Branch) bool { return !inTest(b.Place) }

func inTest(place string) bool { return strings.Contains(place, "_test.go:") }

// addBranches adds those whose places are new.
func addBranches(all, more []*trace.Branch) []*trace.Branch {
	for _, b := range more {
		if !slices.ContainsFunc(all, func(o *trace.Branch) bool { return o.Place == b.Place }) {
			all = append(all, b)
		}
	}
	return all
}

// lastOf returns the last times of the last few branches.
func lastOf(all []*trace.Branch, most int) (last []*trace.Branch) {
	for _, b := range slices.Backward(all) {
		if len(last) < most {
			last = addBranches(last, []*trace.Branch{b})
		}
	}
	return last
}

// decisions returns the branches that the program has chosen before the failure. To get past an if is a decision only if
// that condition has also been true, in either run. In a library it never is, unless an error is returned there.
func (t *builder) decisions() (all []*trace.Branch) {
	wasTrue := make(map[[2]string]bool)
	for _, b := range slices.Concat(t.Run.Code.Branches, t.twinCode().Branches) {
		if !b.Past {
			wasTrue[[2]string{b.Func, b.Lead}] = true
		}
	}
	for i := range t.Run.Code.Branches {
		b := &t.Run.Code.Branches[i]
		decides := b.Lead != "" && !b.Entry && wasTrue[[2]string{b.Func, b.Lead}]
		libraryGoesOn := b.Past && !b.Own && !passesError(b)
		if decides && !libraryGoesOn && t.mayExplain(b) {
			all = append(all, b)
		}
	}
	return all
}

// mayExplain reports whether a branch comes before the failure, and is no part of the check.
func (t *builder) mayExplain(b *trace.Branch) bool {
	checks := b.Place == t.failed.Place || b.Node == "" && len(t.Up) > 0 // the test only looks at its nodes
	return b.Next <= t.failed.Number && b.At <= t.last && !checks
}

// twinCode is empty if there is no twin.
func (t *builder) twinCode() *trace.Code {
	if t.twin == nil || t.twin.Run.Code == nil {
		return new(trace.Code)
	}
	return t.twin.Run.Code
}

// subtractBranches returns the decisions that the run makes after the fork, and that the twin makes neither then nor before
// any fault.
func (t *builder) subtractBranches(decisions []*trace.Branch) []*trace.Branch {
	usual := make(map[string]bool) // places and functions
	for run, c := range []*trace.Code{t.Run.Code, t.twinCode()} {
		for _, b := range c.Branches {
			if b.At < t.firstFault || run == 1 && b.At >= t.fork {
				usual[b.Place], usual[b.Func] = true, true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(decisions), func(b *trace.Branch) bool {
		// All branches of a function are new if only this run calls it. In a library, its caller says more.
		return b.At < t.fork || usual[b.Place] || !usual[b.Func] && !b.Own && !b.Fails && !b.Catches
	})
}

// inTurns orders branches by their claim to the room. The goroutines take turns, from both ends of the
// run. Each begins with its first branch, which shows the trouble, its last one, and the one in which its error ended.
func (t *builder) inTurns(unusual []*trace.Branch) (order []*trace.Branch) {
	var groups [][]*trace.Branch
	index := make(map[uint64]int)
	for _, b := range addBranches(nil, unusual) {
		i, ok := index[b.Goroutine]
		if !ok && b.At > t.end && b.Goroutine != t.failed.Goroutine {
			continue // the twin has not lasted so long
		} else if !ok {
			i, index[b.Goroutine], groups = len(groups), len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], b)
	}
	for n := 2; n <= maxDifferingBranches; n++ {
		for _, own := range alternating(groups) {
			order = addBranches(order, append(slices.Clip(fromBothEnds(own, n)), t.lastError(own)...))
		}
	}
	return order
}

// lastError returns the branch, if there is one, at which the last error of a goroutine has ended.
func (t *builder) lastError(taken []*trace.Branch) []*trace.Branch {
	for _, b := range slices.Backward(taken) {
		if t.errorAt(b) != nil {
			return []*trace.Branch{b}
		}
	}
	return nil
}

// alternating returns the last item, the first, the last but one, and so on.
func alternating[T any](all []T) (order []T) {
	for i, j := 0, len(all)-1; i <= j; i, j = i+1, j-1 {
		if order = append(order, all[j]); i < j {
			order = append(order, all[i])
		}
	}
	return order
}

// lastSteps returns the last decisions outside of tests, on the node that fails and on the one that was asked last. If no
// request is shown, it returns more of them, and the last calls too.
func (t *builder) lastSteps(shown []Event, decisions []*trace.Branch) []*trace.Branch {
	asked := ""
	for _, e := range shown {
		asked = cmp.Or(e.Peer, asked)
	}
	if asked != "" {
		return lastOf(slices.DeleteFunc(slices.Clone(decisions), func(b *trace.Branch) bool {
			return !outsideTests(b) || b.Node != asked && b.Node != t.failed.Node
		}), maxLastSteps)
	}
	var all []*trace.Branch
	for i := range t.Run.Code.Branches {
		b := &t.Run.Code.Branches[i]
		decides := len(decisions) > 0 && decisions[0] == b
		if decides {
			decisions = decisions[1:]
		}
		if (decides || b.Entry && t.mayExplain(b)) && outsideTests(b) {
			all = append(all, b)
		}
	}
	return lastOf(all, maxDifferingBranches*3/4)
}

// branchEvents returns some branches as events, in the order of the run. It adds the first error that the user's
// code ignores.
func (t *builder) branchEvents(chosen []*trace.Branch) (events []Event) {
	for _, p := range t.errors {
		if b := p.last; b.Ignored != nil && (b.Own || b.Ignored.Place == b.Caller) {
			chosen = append(slices.Clip(chosen), p.end())
			break
		}
	}
	callers := make(map[uint64]string)
	for i := range t.Run.Code.Branches {
		b := &t.Run.Code.Branches[i]
		if !slices.Contains(chosen, b) {
			continue
		}
		e := t.describeBranch(b)
		if b.Caller == callers[b.Goroutine] {
			e.Caller = ""
		}
		events, callers[b.Goroutine] = append(events, e), b.Caller
	}
	return events
}

// describeBranch shows the whole way of an error, if that ends at the branch.
func (t *builder) describeBranch(b *trace.Branch) Event {
	if p := t.errorAt(b); p != nil {
		return t.describeError(p)
	}
	return t.branchEvent(b)
}

func (t *builder) branchEvent(b *trace.Branch) Event {
	e := Event{Kind: Branch, At: b.At, Node: b.Node, Text: quoted(b), First: b.Next, Last: b.Next}
	e.Place, e.Caller = b.Place, b.Caller
	if b.Node == "" && len(b.Calls) > 0 {
		e.Goroutine = fmt.Sprintf("%s (%d)", source.FuncName(b.Func), b.Goroutine)
	}
	if t.twin != nil && slices.Contains(t.unusual, b) {
		e.Counts = &[2]int{timesOf(t.Run.Code, b.Place), timesOf(t.twinCode(), b.Place)}
	}
	return e
}

// code quotes a statement.
func code(text string) string { return "`" + short(text, maxWords) + "`" }

func timesOf(c *trace.Code, place string) (n int) {
	for _, b := range c.Branches {
		if b.Place == place {
			n += b.Times
		}
	}
	return n
}

// quoted returns the code of a branch in one line.
func quoted(b *trace.Branch) string {
	lead, text := "`"+short(b.Lead, maxWords*3/2)+"`", code(b.Text)
	switch {
	case b.Entry:
		return "enters " + source.FuncName(b.Func)
	case b.Text == "":
		return "takes " + lead + ", which has no body"
	case b.Past:
		return "gets past " + lead + " to " + text
	}
	return "runs " + text + " under " + lead
}

func isOfProgram(r interleave.Row) bool { return r.Marked || r.Place != "" && !inTest(r.Place) }
