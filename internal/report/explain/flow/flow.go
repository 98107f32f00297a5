// Package flow reads a recorded run as a flow of data. It links requests to their responses and transactions, and
// knows what they mean in each protocol: whether a message writes, whether it took effect, and what it acknowledges.
//
// Nothing changes a [Run] after [Read] has returned it, so all explanations can share one.
package flow

import (
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/sqltext"
)

// Slow is how long a response may take before a report mentions the wait. It also limits how far apart two events may
// be for a report to connect them.
const Slow = 500 * time.Millisecond

// A Run is a history whose messages are linked. All its lists are in the order of their events.
type Run struct {
	*action.History
	Items        []*Item
	Transactions []*Transaction
	// Faults are the injected faults, and Exits are the ends of processes.
	Faults, Exits []*action.Action
	// Headline is the first line of the run's failure.
	Headline string

	acks map[string][]*Item // The key is the log, such as a partition, whose positions are acknowledged.
}

// An Item is an action that can carry a value: a message, a write to a file, or a log line.
type Item struct {
	*action.Action
	// Index is the item's position in [Run.Items].
	Index int
	// SQL is what the item's statement says. It points to a zero value if there is no statement.
	SQL *sqltext.Statement

	IsResponse bool
	// Request and Response link only decoded messages, because the pairing of other packets is a guess.
	Request, Response *Item
	// ForCheck marks the test's own reads, the reads that nodes make to serve them, and the responses to both.
	ForCheck bool

	// Transaction is set for each decoded request.
	Transaction *Transaction
	// Ending is the statement that commits or undoes this one, which may be a rollback to a savepoint. It is nil if the
	// transaction is still open, or if the request needs no commit.
	Ending *Item
	// RollbackCause is the first statement that failed between this one and its rollback, or nil.
	RollbackCause *Item
}

// A Hop is what the items of different values have in common: which service says what to which other service.
type Hop struct {
	Kind           action.Kind
	From, To, Verb string
	IsResponse     bool
}

// Hop returns the hop of an item. The replicas of a service share their hops.
func (it *Item) Hop() Hop {
	return Hop{it.Kind, action.Service(it.From), action.Service(it.To), it.Verb, it.IsResponse}
}

// Collection returns the table, the topic or the last part of the route that a hop names, or "".
func (h Hop) Collection() string {
	if i := strings.LastIndexAny(h.Verb, " /."); i >= 0 {
		return h.Verb[i+1:]
	}
	return ""
}

// Read links the messages of a history.
func Read(h *action.History) *Run {
	r := &Run{History: h, acks: make(map[string][]*Item)}
	r.Headline, _, _ = strings.Cut(h.Run.Failure, "\n")
	for _, a := range h.Actions {
		if a.Kind == action.Write && h.IsStandby(a.From, a.At) {
			continue // A standby only copies the files of its primary.
		}
		switch a.Kind {
		case action.Message, action.Write, action.Log:
			r.Items = append(r.Items, &Item{Action: a, Index: len(r.Items)})
		case action.Fault:
			r.Faults = append(r.Faults, a)
		case action.Process:
			r.Exits = append(r.Exits, a)
		}
	}
	r.parseStatements()
	r.linkResponses()
	r.linkTransactions()
	r.indexAcks()
	r.markChecks()
	return r
}

func (r *Run) parseStatements() {
	parsed := make(map[string]*sqltext.Statement) // Most programs send the same few texts again and again.
	for _, it := range r.Items {
		text := it.Field("statement")
		if parsed[text] == nil {
			statement := sqltext.Parse(text)
			parsed[text] = &statement
		}
		it.SQL = parsed[text]
	}
}

func (r *Run) linkResponses() {
	items := make(map[*action.Action]*Item)
	for _, it := range r.Items {
		if it.Decoded != nil {
			items[it.Action] = it
		}
	}
	for a, it := range items {
		it.IsResponse = a.Decoded.Answer
		it.Request, it.Response = items[a.Request], items[a.Reply]
	}
}

// markChecks sets ForCheck. Messages don't show on whose behalf a node reads, so a hop counts as serving the test if
// all its reads happen while their node is working on a read of the test.
func (r *Run) markChecks() {
	lastCheck := make(map[string]*Item) // The key is the node that received it.
	independent := make(map[Hop]bool)
	for _, it := range r.Items {
		switch check := lastCheck[it.From]; {
		case !it.OnlyReads():
		case it.From == action.Tester:
			lastCheck[it.To] = it
		case check == nil || !check.InProgressAt(it.Event):
			independent[it.Hop()] = true
		}
	}
	for _, it := range r.Items {
		isCheck := it.OnlyReads() && !independent[it.Hop()]
		it.ForCheck = isCheck || it.Request != nil && it.Request.ForCheck
	}
}

// ExitAfter returns the first end of a process on one of some nodes after an event, or nil.
func (r *Run) ExitAfter(event uint64, nodes ...string) *action.Action {
	for _, exit := range r.Exits {
		if exit.Event > event && slices.Contains(nodes, exit.From) {
			return exit
		}
	}
	return nil
}

// Merge returns the items of some lists in the order of the run, each only once.
func Merge(lists ...[]*Item) []*Item {
	all := slices.Concat(lists...)
	slices.SortFunc(all, func(a, b *Item) int { return a.Index - b.Index })
	return slices.Compact(all)
}

// Filter returns a new list of the elements that pass a test. Unlike slices.DeleteFunc, it is safe for shared lists.
func Filter[T any](list []T, keep func(T) bool) (kept []T) {
	for _, element := range list {
		if keep(element) {
			kept = append(kept, element)
		}
	}
	return kept
}

// First returns the first item that passes a test, or nil.
func First[T any](items []*T, wanted func(*T) bool) *T {
	if i := slices.IndexFunc(items, wanted); i >= 0 {
		return items[i]
	}
	return nil
}

// Last returns the last item that passes a test, or nil.
func Last[T any](items []*T, wanted func(*T) bool) *T {
	for _, it := range slices.Backward(items) {
		if wanted(it) {
			return it
		}
	}
	return nil
}
