package writers

import (
	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/explain/changes"
	"github.com/terrella-go/terrella/internal/explain/flow"
	"github.com/terrella-go/terrella/internal/explain/sqltext"
	"github.com/terrella-go/terrella/internal/trace"
)

// An Access is a request that has used a table whose rows differ from those of a serial order.
type Access struct {
	*action.Action
	// Writes is false for a query. Undone says that its transaction was not committed.
	Writes, Undone bool
	// Commit is the statement that has ended its transaction, or nil.
	Commit *action.Action
}

// Accesses returns the requests that have used the tables of some rows, in order. The log of a database adds the
// statements that have changed such a table through a trigger, a cascade or a function.
func Accesses(h *action.History, rows []trace.RowDifference) (all []Access) {
	tables, servers := make(map[string]bool), make(map[string]bool)
	for _, row := range rows {
		tables[sqltext.TableName(row.Table)] = true
		servers[row.Server] = true
	}
	run := flow.Read(h)
	logs := changes.Read(run)
	logged := make(map[*flow.Item]bool)
	for _, c := range logs.All {
		if tables[sqltext.TableName(c.Table)] {
			logged[c.Statement] = true
		}
	}
	uses := func(it *flow.Item) bool {
		switch {
		case !it.IsRequest() || it.From == it.To:
			return false
		case logged[it]:
			return true
		case it.IsSQL():
			return it.Table() != "" && tables[sqltext.TableName(it.Table())] && logs.RowsAffected(it) != 0
		}
		return it.Speaks("http") && servers[it.To] && !it.OnlyReads()
	}
	for _, it := range flow.Filter(run.Items, uses) {
		a := Access{Action: it.Action, Writes: logged[it] || !it.OnlyReads()}
		if it.Ending != nil && it.Ending.Verb == "COMMIT" {
			a.Commit = it.Ending.Action
		}
		committed := logged[it] || a.Commit != nil && a.Commit.Arrived()
		a.Undone = a.Writes && it.NeedsCommit() && !committed
		all = append(all, a)
	}
	return all
}
