package firsttest

// This file says what has come of each route and of each answer. Its types are those of --json.

import (
	"cmp"
	"fmt"
	"go/format"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/setup/explore"
)

type requestTable struct {
	ChecksData bool       `json:"checks_data"`
	LogsIn     bool       `json:"logs_in"`
	Routes     []routeRow `json:"routes,omitempty"`
	// Unreached has the tables that no request has changed.
	Unreached []string      `json:"unreached,omitempty"`
	Answers   []triedAnswer `json:"answers,omitempty"`
	// Recorded has the requests of --requests that the test lacks, or sends without some of their headers.
	Recorded []recordedRow `json:"recorded,omitempty"`
	// Code has the setup and the requests for a test that the user has edited.
	Code string `json:"code,omitempty"`
}

type routeRow struct {
	Route   string          `json:"route"`
	Outcome explore.Outcome `json:"outcome"`
	// Name is that by which an answer can refer to the response.
	Name string `json:"name,omitempty"`
	// Writes has tables, Calls has queues and caches, and Changes has GET requests.
	Writes  []string `json:"writes,omitempty"`
	Calls   []string `json:"calls,omitempty"`
	Changes []string `json:"changes,omitempty"`

	Status  int      `json:"status,omitempty"`
	Message string   `json:"message,omitempty"`
	Logged  []string `json:"logged,omitempty"`
	// Request is the best one that was sent, in a form that --try takes, and From says where that is from.
	Request  string    `json:"request,omitempty"`
	From     string    `json:"from,omitempty"`
	Examples []example `json:"examples,omitempty"`
}

// An example is a request that the repository has for a refused route. It was refused too.
type example struct {
	From    string `json:"from"`
	Request string `json:"request"`
}

type triedAnswer struct {
	Answer string `json:"answer"`
	Works  bool   `json:"works"`
	Result string `json:"result"`
}

// mask hides the secrets that are known by their names and forms.
var mask = secrets.NewSet(nil, nil).Mask

func (s *stackTest) table() *requestTable {
	t := &requestTable{ChecksData: s.ChecksData(), Unreached: s.found.Table.Unreached, Answers: s.triedAnswers()}
	t.LogsIn = s.found.Table.LogsIn
	t.Recorded = recordedRows(s.found.Table.Recorded)
	for _, row := range s.found.Table.Routes {
		t.Routes = append(t.Routes, rowOf(row))
	}
	if s.edited && s.found.Requests != nil {
		code, _ := format.Source(execute(stackTemplates.Lookup("requests"), s)) // write has the same errors
		t.Code = strings.Trim(string(code), "\n")
	}
	return t
}

func rowOf(found explore.Row) routeRow {
	r := found.Request
	row := routeRow{
		Route: found.Route, Outcome: found.Outcome, Name: r.Name, Status: r.Status, Message: mask(found.Message),
		Writes: r.Changes.Tables, Calls: r.Changes.Servers, Changes: r.Changes.Reads,
	}
	if r.Method != "" {
		row.Request, row.From = shownRequest(r), originOf(r)
	}
	for _, line := range found.Logged {
		row.Logged = append(row.Logged, mask(line))
	}
	for _, r := range found.Examples {
		row.Examples = append(row.Examples, example{originOf(r), shownRequest(r)})
	}
	return row
}

func shownRequest(r explore.Request) string {
	r.Name = ""
	if r.Secrets != nil {
		return mask(r.String())
	}
	return r.String()
}

// originOf says where a request is from.
func originOf(r explore.Request) string {
	switch {
	case r.Source == explore.Answer:
		return "your answer"
	case !filepath.IsAbs(r.File):
		return r.File
	case r.Line == 0:
		return planner.Shown(r.File)
	}
	return fmt.Sprint(planner.Shown(r.File), ":", r.Line)
}

// triedAnswers says what has come of the new ones.
func (s *stackTest) triedAnswers() (all []triedAnswer) {
	rows, statements := s.found.Table.Answers, s.found.Statements
	for _, a := range s.answers {
		var tried triedAnswer
		switch {
		case a.Route == nil:
			tried, statements = s.triedStatement(a.SQL, statements[0]), statements[1:]
		case len(rows) == 0:
			tried = triedAnswer{Answer: a.Route.Method + " " + a.Route.Paths[0], Result: "finds no open port"}
		default:
			tried, rows = triedRequest(a, rows[0]), rows[1:]
		}
		if a.isNew {
			all = append(all, tried)
		}
	}
	return all
}

func (s *stackTest) triedStatement(sql string, result explore.Statement) triedAnswer {
	a := triedAnswer{Answer: source.Shorten(strings.Join(strings.Fields(sql), " "), 60, 0), Works: result.Tables != nil}
	switch changes := "changes " + source.List(result.Tables); {
	case result.Error != "":
		a.Result = "fails, and is dropped: " + result.Error
	case !a.Works:
		a.Result = "changes no row, before or after any accepted request"
	case slices.ContainsFunc(s.found.Setup, func(step explore.Step) bool { return step.SQL == sql }):
		a.Result = changes + ", and is in the test's setup"
	default:
		a.Result = changes + ", but no request of the test needs that so far"
	}
	return a
}

func triedRequest(asked answer, found explore.Row) triedAnswer {
	given := *asked.Route
	row := rowOf(found)
	a := triedAnswer{Answer: row.Route, Works: row.Outcome == explore.Checked || row.Outcome == explore.InSetup}
	switch row.Outcome {
	case explore.Checked:
		a.Result = "is accepted, and the test checks it"
	case explore.InSetup:
		a.Result = "is accepted, and is in the test's setup"
	case explore.LeftOut:
		reason := cmp.Or(row.Message, found.WhyOmitted, "it changes nothing in a new world")
		a.Result = "is accepted, but is left out, because " + reason
	case explore.NoChange:
		a.Result = "is accepted, but changes nothing that Terrella can compare"
		if found.Request.Method == http.MethodGet {
			a.Result, a.Works = "is accepted, but no write of the test changes its result", row.Name != ""
		}
	case explore.Refused:
		a.Result = "is refused: " + row.Message
	default:
		a.Result = "is refused as a route that your programs lack"
	}
	if found.IsInTest && found.Request.Accepted() && !a.Works { // the test checks no data
		a.Result = "is accepted, and the test sends it, but it changes nothing that Terrella can compare"
		a.Works = true
	}
	if dropped := slices.Concat(found.DroppedHeaders, asked.unsent); len(dropped) > 0 {
		a.Result += ". It is sent without your " + describeHeaders(dropped)
	}
	if forms := given.Fallbacks; len(forms) > 0 {
		given = forms[len(forms)-1]
	}
	if changed := changedHeaders(given.Header, found.Request.Header); a.Works && changed != nil {
		a.Result += ". To be accepted, it has got another value for its " + describeHeaders(changed)
	}
	if sent := found.Request; a.Works && (sent.Body != given.Body || sent.Target != given.Paths[len(given.Paths)-1]) {
		sent.Header = nil
		a.Result += ". It has got new ids or a new account: " + shownRequest(sent)
	}
	return a
}

// changedHeaders returns the names of the given headers that were sent with another value.
func changedHeaders(given, sent []string) (names []string) {
	for _, line := range given {
		name, _, _ := strings.Cut(line, ":")
		hasName := func(other string) bool { return strings.HasPrefix(other, name+":") }
		if slices.ContainsFunc(sent, hasName) && !slices.Contains(sent, line) {
			names = append(names, name)
		}
	}
	return names
}

// settleAnswers drops the statements with an error. A refused request stays, since it may need the next answer.
func (s *stackTest) settleAnswers() {
	_, sql := s.answers.split()
	s.answers = slices.DeleteFunc(s.answers, func(a answer) bool {
		return a.Route == nil && s.found.Statements[slices.Index(sql, a.SQL)].Error != ""
	})
	for i := range s.answers {
		s.answers[i].isNew = false
	}
}
