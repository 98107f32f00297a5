package follow

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/report/explain/phrase"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Row is the history of a row or a key that has held a value, as the log of its server has it.
type Row struct {
	Server string `json:"server"`
	// Name is a phrase such as "the row of orders with id=18", or "the key jobs".
	Name    string      `json:"name"`
	Changes []RowChange `json:"changes"`
	// Omitted counts the changes in the middle that are left out.
	Omitted int `json:"omitted,omitempty"`
}

// A RowChange is a line of a row's history.
type RowChange struct {
	// At is the time of its statement, or the time of its commit if no statement is known.
	At        time.Duration `json:"at"`
	Committed time.Duration `json:"committed"`
	// Transaction is the server's id of the transaction, if it has one.
	Transaction string `json:"transaction,omitempty"`
	Text        string `json:"text"`
	// From has sent Statement, at the line Place. All are empty if no statement is known.
	From      string `json:"from,omitempty"`
	Statement string `json:"statement,omitempty"`
	Place     string `json:"place,omitempty"`
	// Indirect says that the statement has done it through a trigger, a cascade, a function or a script.
	Indirect bool `json:"indirect,omitempty"`
	Wrong    bool `json:"wrong,omitempty"`
}

// A trail has room for this many rows, and for this many changes of each.
const maxRows, maxRowChanges = 12, 20

// rowsOf groups changes by their rows. It never leaves out the change that is wrong, which may be nil.
func rowsOf(all []*changes.Change, value match.Pattern, wrong *changes.Change) (rows []Row) {
	indexes := make(map[changes.RowID]int)
	for _, c := range all {
		if _, ok := indexes[c.RowID()]; !ok {
			if len(rows) >= maxRows && c != wrong {
				continue
			}
			indexes[c.RowID()] = len(rows)
			rows = append(rows, Row{Server: c.Log.Node, Name: c.RowName()})
		}
		line := RowChange{
			At: c.At(), Committed: c.Commit.At, Transaction: c.Commit.ID, Text: c.TextAround(value),
			Indirect: c.Indirect, Wrong: c == wrong,
		}
		if c.Commit.Lost {
			line.Text += ", lost in a failover"
		}
		if s := c.Statement; s != nil {
			line.From, line.Statement, line.Place = s.From, s.Text, s.Place
		}
		rows[indexes[c.RowID()]].add(line)
	}
	return rows
}

// add appends a change, and drops one from the middle if the history gets too long.
func (r *Row) add(c RowChange) {
	r.Changes = append(r.Changes, c)
	if len(r.Changes) <= maxRowChanges {
		return
	}
	middle := maxRowChanges / 2
	if r.Changes[middle].Wrong {
		middle++
	}
	r.Changes = slices.Delete(r.Changes, middle, middle+1)
	r.Omitted++
}

// cause says how a change came about, and when it was committed if that was later.
func (c *RowChange) cause() string {
	text := cmp.Or(c.Statement, "no known statement")
	if c.Indirect {
		text = "during " + text
	}
	if c.Transaction != "" {
		text += "; transaction " + c.Transaction
	}
	if c.Committed-c.At > flow.Slow {
		text += ", committed at " + phrase.Time(c.Committed)
	}
	return text
}

// History returns a table for each of the value's rows, and says which logs could not be read.
func (t *Trail) History() string {
	var b strings.Builder
	for _, r := range t.Rows {
		var lines [][]string
		for i, c := range r.Changes {
			if r.Omitted > 0 && i == maxRowChanges/2 {
				lines = append(lines, []string{"", "", fmt.Sprintf("(%d more)", r.Omitted), "", ""})
			}
			lines = append(lines, []string{phrase.Time(c.At), cmp.Or(c.From, r.Server), c.Text, c.cause(), c.Place})
		}
		fmt.Fprintf(&b, "\nThe history of %s, from the log of %s:\n%s",
			outside.Line(r.Name), outside.Line(r.Server), table(lines))
	}
	for _, text := range t.Unread {
		fmt.Fprintf(&b, "\n%s\n", outside.Line(text))
	}
	return b.String()
}

// unreadLogs says which logs could not be read.
func unreadLogs(run *trace.Run) (all []string) {
	for _, log := range run.Changes {
		if log.Unread != "" {
			all = append(all, fmt.Sprintf("The log of %s could not be read: %s", log.Node, log.Unread))
		}
	}
	return all
}

// Hint tells the reader of a report how to see the histories, unless the trail's text has that command already.
func (t *Trail) Hint() string {
	if len(t.Rows) == 0 || t.Omitted > 0 {
		return ""
	}
	return fmt.Sprintf("(terrella replay --follow %s shows the history of its rows)\n",
		outside.Line(shell.Quote(t.Value)))
}
