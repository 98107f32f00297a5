package follow

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/explain/action"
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

// Accesses returns those of a run, in order. The log of a database adds the statements that have
// changed a table through a trigger, a cascade or a function.
func Accesses(h *action.History, rows []trace.RowDifference) (all []Access) {
	differs := func(table string) bool {
		return slices.ContainsFunc(rows, func(row trace.RowDifference) bool { return tableOf(row.Table) == tableOf(table) })
	}
	r, logged := read(h), make(map[*carrier]bool)
	for _, c := range r.changes {
		logged[c.by] = logged[c.by] || differs(c.Table)
	}
	for _, c := range r.carriers {
		if c.Decoded == nil || c.answer || c.From == c.To {
			continue
		}
		_, table, _ := strings.Cut(c.Verb, " ")
		isSQL := c.Speaks("postgres") || c.Speaks("mysql")
		atServer := slices.ContainsFunc(rows, func(row trace.RowDifference) bool { return row.Server == c.To })
		uses := isSQL && table != "" && differs(table) && c.affected() != 0 || c.Speaks("http") && atServer && !c.OnlyReads()
		if !uses && !logged[c] {
			continue
		}
		a := Access{Action: c.Action, Writes: logged[c] || !c.OnlyReads()}
		if c.ending != nil && c.ending.Verb == "COMMIT" {
			a.Commit = c.ending.Action
		}
		a.Undone = a.Writes && c.enclosed && !logged[c] && (a.Commit == nil || !a.Commit.Arrived())
		all = append(all, a)
	}
	return all
}
