package database

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/sqltext"
)

// A report has room for this many overlapping transactions, and for this many statements of each.
const maxOverlapping, maxStatements = 3, 8

// A transaction has the statements that reached the server, and the server's id if it has committed a change.
type transaction struct {
	statements []*flow.Item
	id         string
	targets    []string
}

func (t *transaction) last() *flow.Item { return t.statements[len(t.statements)-1] }

func (t *transaction) String() string {
	if t.id == "" {
		return "an open transaction of " + t.last().From
	}
	return fmt.Sprintf("transaction %s of %s", t.id, t.last().From)
}

// overlappingTransactions finds the transaction that has broken an invariant, and those that ran at the same time.
func overlappingTransactions(s *scene) *finding {
	problem := s.History.Run.Problem
	all := s.transactionsOn(problem.Server)
	named := flow.Filter(all, func(t *transaction) bool { return t.id != "" && t.id == problem.Transaction })
	if named == nil {
		return nil
	}
	culprit := named[len(named)-1] // A server may use an id again after a crash.
	others := flow.Filter(all, func(t *transaction) bool {
		return t != culprit && !t.committedBefore(culprit) && s.ExitAfter(t.last().Arrival, problem.Server) == nil
	})
	slices.SortStableFunc(others, func(a, b *transaction) int { return b.relevance(culprit) - a.relevance(culprit) })
	shown := others[:min(len(others), maxOverlapping)]
	var names []string
	for _, t := range shown {
		names = append(names, t.String())
	}
	if more := len(others) - len(shown); more > 0 {
		names = append(names, fmt.Sprint(more, " more"))
	}

	f := &finding{transactions: make(map[*action.Action]string)}
	f.text = fmt.Sprintf("The invariant was first found broken when %v committed.", culprit)
	if names != nil {
		f.text += " It overlapped with " + source.List(names) + "."
	}
	for _, t := range append(shown, culprit) {
		for i, statement := range t.statements {
			if i < maxStatements/2 || i >= len(t.statements)-maxStatements/2 {
				f.evidence = append(f.evidence, statement)
				f.transactions[statement.Action] = cmp.Or(t.id, "open")
			}
		}
	}
	return f
}

// transactionsOn returns the transactions that have committed a change on a server, or still may.
func (s *scene) transactionsOn(server string) (all []*transaction) {
	ids := make(map[*flow.Item]string)
	for _, c := range s.logs.All {
		ids[c.Statement] = c.Commit.ID
	}
	received := func(it *flow.Item) bool { return it.To == server && isCommand(it) && it.Arrived() }
	for _, sent := range s.Transactions {
		t := &transaction{statements: flow.Filter(sent.Statements, received)}
		for _, statement := range t.statements {
			t.id = cmp.Or(t.id, ids[statement])
			t.targets = append(t.targets, s.logs.Targets(statement)...)
		}
		if t.id != "" || t.targets != nil && t.isOpen() {
			all = append(all, t)
		}
	}
	return all
}

func (t *transaction) isOpen() bool {
	last := t.last()
	return !last.HungUp && (last.Pending() || last.Response == nil)
}

func (t *transaction) committedBefore(other *transaction) bool {
	response := t.last().Response
	return t.id != "" && response != nil && response.At < other.statements[0].ArrivedAt
}

// relevance puts committed transactions first, and then those that write to a table which the culprit uses.
func (t *transaction) relevance(culprit *transaction) (score int) {
	if t.id != "" {
		score += 2
	}
	usesTarget := func(it *flow.Item) bool { return slices.Contains(t.targets, sqltext.TableName(it.Table())) }
	if slices.ContainsFunc(culprit.statements, usesTarget) {
		score++
	}
	return score
}
