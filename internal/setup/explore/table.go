package explore

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
)

// A Table says what has come of each route that may write.
type Table struct {
	// Routes are in the order of their outcomes.
	Routes []Row
	// Answers has a row for each of the user's requests.
	Answers []Row
	// Recorded has a row for each request of the user's recordings.
	Recorded []Row
	// Unreached has the tables that no request has changed.
	Unreached []string
	// IsEmpty says that no store has any table.
	IsEmpty bool
	// LogsIn says that the setup opens protected routes.
	LogsIn bool
}

// A Row is about one route. Each of the user's writes that the test checks has its own.
type Row struct {
	Route   string // such as "POST /orders/{id}"
	Outcome Outcome
	// Request is the best one that was sent, and has no method if none has reached a handler.
	Request Request
	// Message is the refusal, or says why a write is left out. Logged is what the program has logged meanwhile.
	Message string
	Logged  []string
	// Examples are the requests for a refused route that the repository has.
	Examples []Request

	// Only the rows in Table.Answers and Table.Recorded have these. WhyOmitted is set unless the request is in the
	// test.
	IsInTest   bool
	WhyOmitted string
	// DroppedHeaders names the given headers without which the test sends the request.
	DroppedHeaders []string
}

// An Outcome is what has come of a route.
type Outcome string

const (
	Checked   Outcome = "checked"    // it is a request of workload.Serial
	InSetup   Outcome = "setup"      // the test sends it first, without faults
	LeftOut   Outcome = "left_out"   // it changes data, but the test does not have it
	NoChange  Outcome = "no_change"  // it is accepted, but changes nothing that is compared
	Refused   Outcome = "refused"    // it gets an error, or no response
	NotServed Outcome = "not_served" // no program seems to have it
	Untried   Outcome = "untried"    // the budget of requests was used up
)

var outcomes = []Outcome{Checked, InSetup, LeftOut, NoChange, Refused, NotServed, Untried}

func (r Request) route() string { return routeName(r.Method, r.pattern, r.Body) }

// refusal returns the status and the beginning of the response.
func (r Request) refusal() string {
	const longest = 400
	text := source.Shorten(strings.Join(strings.Fields(r.text), " "), longest, 0)
	switch {
	case r.Status == 0:
		return "no response: " + text
	case r.Diverted:
		return text
	}
	return fmt.Sprint(r.Status, " ", cmp.Or(text, http.StatusText(r.Status)))
}

func (c *chooser) table(f *Findings) (t Table) {
	var reached []string
	for _, s := range slices.Concat(c.opening, c.log) {
		reached = slices.Concat(reached, s.Changes.Tables, c.dryRuns[s.order].write.Changes.Tables)
	}
	isReached := func(table string) bool { return slices.Contains(reached, table) }
	t.Unreached = slices.DeleteFunc(slices.Clone(c.observer.tables), isReached)
	t.LogsIn = c.session.opened != nil
	t.IsEmpty = len(c.observer.tables) == 0 && f.Unreadable == ""

	rows := make(map[*lead]Row)
	for _, l := range c.leads {
		rows[l] = c.rowOf(l, f)
		if l.Source >= Recorded {
			c.addGiven(&t, l, rows[l], f)
		}
	}
	leads := slices.Clone(c.leads)
	slices.SortStableFunc(leads, func(a, b *lead) int { return compareRows(rows[a], rows[b]) })
	listed := make(map[string]int)
	for _, l := range leads {
		row := rows[l]
		isListed := func(path string) bool { return listed[l.keyFor(path)] > 0 }
		isAbsent := row.Request.Method == ""
		onlyReads := l.Method == http.MethodGet && !row.Request.FollowsMail()
		if onlyReads || isAbsent && (l.Source == Example || slices.ContainsFunc(l.Paths, isListed)) {
			continue
		}
		key := shapeOf(row.Route)
		if listed[key] == 0 {
			t.Routes = append(t.Routes, row)
			listed[key] = len(t.Routes)
		} else if l.Source == Answer && row.Outcome == Checked { // one route may do several things
			t.Routes = append(t.Routes, row)
		}
		if first := &t.Routes[listed[key]-1]; l.Source == Example && first.Outcome == Refused {
			first.Examples = append(first.Examples, row.Request)
		}
	}
	return t
}

// compareRows puts first the row that should stand for a route. Of two refused answers, that is the later one.
func compareRows(a, b Row) int {
	x, y := a.Request, b.Request
	number := func(r Request) int {
		if r.Source == Answer {
			return r.Line
		}
		return 0
	}
	return cmp.Or(slices.Index(outcomes, a.Outcome)-slices.Index(outcomes, b.Outcome),
		y.Changes.places()-x.Changes.places(), number(y)-number(x), cmp.Compare(y.Source, x.Source))
}

func (c *chooser) rowOf(l *lead, f *Findings) Row {
	r := l.result()
	row := Row{Route: r.route(), Request: r, Outcome: NoChange}
	dry := c.dryRuns[r.order]
	if dry.write.Accepted() {
		row.Request.Changes = dry.write.Changes
	}
	isListed := func(o Request) bool { return o.order == r.order && o.Target == r.Target && o.Method == r.Method }
	step := slices.IndexFunc(c.opening, func(s Step) bool {
		if l.Source == Answer {
			return s.Source == Answer && s.Line == l.Line
		}
		isPath := func(path string) bool { return l.keyFor(path) == s.key() }
		return slices.ContainsFunc(l.Paths, isPath) && (r.Method == "" || isPath(r.pattern))
	})
	switch {
	case r.Method == "" && step < 0:
		row.Route, row.Outcome, row.Request.Line = routeName(l.Method, l.Paths[0], l.Body), NotServed, l.Line
		if !l.tried {
			row.Outcome = Untried
		}
	case f.ChecksData && r.Accepted() && slices.ContainsFunc(f.Requests, isListed):
		row.Outcome = Checked
	case step >= 0:
		row = Row{Route: c.opening[step].route(), Outcome: InSetup, Request: c.opening[step].Request}
	case !r.Accepted():
		row.Outcome, row.Message, row.Logged = Refused, r.refusal(), l.logged
		if second, ok := c.session.refusals[r.key()]; ok && c.session.steps == nil && r.varies() {
			row.Message = second.refusal() // that is the refusal for an account which exists
		}
	case r.isLogin:
		row.Outcome, row.Message = LeftOut, "it opens no route that is known so far; give a request that needs it"
	case hasOrder(c.prepared, r.order):
		row.Outcome = InSetup
	case row.Request.Changes.Tables != nil, dry.problem != "", r.Changes.Servers != nil && l.Source != Answer:
		row.Outcome, row.Message = LeftOut, dry.problem
	}
	return row
}
