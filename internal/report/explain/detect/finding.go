package detect

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
)

// A Kind says what has happened to a value. Its text is a part of the JSON output.
type Kind string

// These are the kinds of findings.
const (
	Lost        Kind = "lost"
	Duplicated  Kind = "doubled"
	Overwritten Kind = "overwritten"
)

// A Finding is what a detector claims about a value, with the evidence that a report should show.
type Finding struct {
	// Kind may be empty if OutOfSight is set.
	Kind    Kind
	Summary string
	// Holder is the node on which a lost value was last seen, if that is known.
	Holder string
	// OutOfSight says that the messages don't show where the value went next.
	OutOfSight bool
	// InFailover says that a failover has lost the value.
	InFailover bool
	// Tentative marks a duplicate that the check has not complained about, so it may be harmless.
	Tentative bool

	// Wrong has the items at which things went wrong. Related has items to show even if they are not on the path.
	Wrong, Related []*flow.Item
	// Embedded has writes that carry the value inside binary data, where its path has missed them.
	Embedded []*flow.Item
	// Notes has remarks on some of those items.
	Notes map[*flow.Item]Note
	// Faults has the nearby faults and ends of processes.
	Faults []*action.Action
	// Missing is the message that should have been sent, or nil.
	Missing *MissingMessage
	// Change is the change of a row that has done the harm, or nil.
	Change *changes.Change

	// atGap says that the finding is about the subject's gap, and that a change of the value's row may be behind it.
	// If the value's request for that hop has matched no row, then unmatched is that request.
	atGap     bool
	unmatched *flow.Item
}

// A Note is a remark on an item that carries another value, which Value finds.
type Note struct {
	Text  string
	Value match.Pattern
}

// A MissingMessage should have gone from one node to another, as the message Like did in the baseline.
type MissingMessage struct {
	From, To string
	Like     *flow.Item
}

// say adds a sentence to the summary.
func (f *Finding) say(format string, args ...any) {
	f.Summary = strings.TrimSpace(f.Summary + " " + fmt.Sprintf(format, args...))
}

// items returns those of its arguments that are not nil.
func items(all ...*flow.Item) []*flow.Item {
	return flow.Filter(all, func(it *flow.Item) bool { return it != nil })
}

var pastTense = map[string]string{
	action.Stops:      "stopped",
	action.LosesPower: "lost power",
	action.IsKilled:   "was killed",
}

// nameOf returns the name of a node, or the name of its service if it has replicas.
func (r *Run) nameOf(node string) string {
	for other := range r.Up {
		if other != node && action.Service(other) == action.Service(node) {
			return action.Service(node)
		}
	}
	return node
}

// maxFaults is how many faults a finding has, and also how many ends of processes.
const maxFaults = 2

// faultsNear returns the faults that hit some nodes between two times, and the ends of their processes. If there are
// many, it prefers those that are closest to a moment.
func (r *Run) faultsNear(from, moment, until time.Duration, nodes ...string) []*action.Action {
	involved := func(node string) bool { return slices.Contains(nodes, node) }
	distance := func(a *action.Action) time.Duration { return max(0, a.At-moment, moment-max(a.At, a.Until)) }
	nearest := func(all []*action.Action) []*action.Action {
		all = flow.Filter(all, func(a *action.Action) bool { return a.At <= until && max(a.At, a.Until) >= from })
		slices.SortStableFunc(all, func(a, b *action.Action) int { return cmp.Compare(distance(a), distance(b)) })
		return all[:min(len(all), maxFaults)]
	}
	faults := nearest(flow.Filter(r.Faults, func(fault *action.Action) bool {
		return len(fault.Nodes) == 0 || slices.ContainsFunc(fault.Nodes, involved)
	}))
	exits := nearest(flow.Filter(r.Exits, func(exit *action.Action) bool {
		caused := func(fault *action.Action) bool { return hits(fault, exit.From, exit.At) }
		return involved(exit.From) && !slices.ContainsFunc(faults, caused)
	}))
	return slices.Concat(faults, exits)
}

// faultsAfter returns the faults that hit either end of a message, from its sending until some time.
func (r *Run) faultsAfter(message *flow.Item, until time.Duration) []*action.Action {
	return r.faultsNear(message.At, message.At, until, message.From, message.To)
}

// causeOfExit returns the fault that ended a node's process at some time, or else that end itself.
func (r *Run) causeOfExit(node string, at time.Duration) []*action.Action {
	for _, a := range slices.Concat(r.Faults, r.Exits) {
		if hits(a, node, at) {
			return []*action.Action{a}
		}
	}
	return nil
}

func hits(a *action.Action, node string, at time.Duration) bool {
	onNode := slices.Contains(a.Nodes, node) || a.Kind == action.Process && a.From == node
	return onNode && (a.At-at).Abs() < time.Millisecond
}
