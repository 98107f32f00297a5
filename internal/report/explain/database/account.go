// Package database says what failovers, standbys, poolers and overlapping transactions have to do with a failure.
// These causes don't show in any single message, and the failure need not name a value for them to be found.
package database

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/protocol"
	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// An Account says what the databases of a run have to do with its failure.
type Account struct {
	Sentences []string
	// Evidence has the requests that the sentences mention.
	Evidence []*action.Action
	// Transactions has the server's transaction id for some of those requests. It is nil unless they explain the
	// failure by themselves.
	Transactions map[*action.Action]string
}

// A scene is what a detector looks at. Detectors don't change it.
type scene struct {
	*flow.Run
	logs   *changes.Index
	losses []Loss
	harm   time.Duration // Nothing after this time can have caused the failure.
}

// A finding is a sentence with its evidence.
type finding struct {
	text         string
	evidence     []*flow.Item
	transactions map[*action.Action]string
}

// detectors are independent of each other, and each returns nil if it has nothing to say. Their order is the order of
// the sentences in a report, in which damaged data comes before misdirected requests.
var detectors = []func(*scene) *finding{
	overlappingTransactions,
	lostWrites,
	restartFromDisk,
	hangingRequests,
	writesToStandby,
	staleRead,
	sessionMixUp,
}

// Explain returns the account of a failure whose harm was done at some time. If the report already says that a
// failover has lost a value, lossReported keeps the account from repeating that.
func Explain(h *action.History, harm time.Duration, lossReported bool) *Account {
	account := new(Account)
	matters := func(a *action.Action) bool { return a.Pooler != "" || setsRole(a) }
	if h.Run.Problem.Wrong != trace.Broken && h.Run.Replicated == nil && !slices.ContainsFunc(h.Actions, matters) {
		return account
	}
	run := flow.Read(h)
	s := &scene{Run: run, logs: changes.Read(run), harm: harm}
	if !lossReported {
		s.losses = Losses(run, s.logs)
	}
	for _, find := range detectors {
		f := find(s)
		if f == nil {
			continue
		}
		account.Sentences = append(account.Sentences, f.text)
		for _, it := range f.evidence {
			account.Evidence = append(account.Evidence, it.Action)
		}
		if f.transactions != nil {
			account.Transactions = f.transactions
		}
	}
	return account
}

// isCommand reports whether an item is a program's request to PostgreSQL or Redis.
func isCommand(it *flow.Item) bool {
	toDatabase := it.Speaks("postgres") || it.Speaks("redis")
	return toDatabase && it.IsRequest() && !it.IsRoutine()
}

// changedData reports whether the messages prove that a request has changed a table or a key. Unlike [flow.Item.Wrote],
// it is false when in doubt, as for a script.
func changedData(it *flow.Item) bool {
	switch {
	case !isCommand(it) || !it.Wrote() || it.Response == nil:
		return false
	case !it.Speaks("redis"):
		return it.Table() != ""
	case protocol.Redis(it.Verb) == protocol.CountsWrites:
		return it.Response.Text != "0"
	}
	return protocol.Redis(it.Verb) == protocol.Writes && it.Response.Text != "nil"
}

// sameNodes returns those of some requests that have the same sender and receiver as a sample.
func sameNodes(requests []*flow.Item, sample *flow.Item) []*flow.Item {
	return flow.Filter(requests, func(it *flow.Item) bool { return it.From == sample.From && it.To == sample.To })
}
