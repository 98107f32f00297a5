package firsttest

// This file prints the table of routes.

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/setup/explore"
)

// maxRows is how many routes of one outcome get a line each. The others are only named.
const maxRows = 12

func (t *requestTable) show(to io.Writer) {
	fmt.Fprintln(to)
	showRows(to, "The test checks these writes:", t.rows(explore.Checked))
	showRows(to, "It sends these first, without faults:", t.rows(explore.InSetup))
	showRows(to, "These write too, but are left out. The test takes the few that change most, and any that you give:",
		t.rows(explore.LeftOut))
	showRows(to, "These are refused:", t.refused())
	t.showRecorded(to)
	showList(to, "Accepted, but no change was seen", routesOf(t.rows(explore.NoChange)))
	showList(to, "Not found, or in need of an id that init lacks", routesOf(t.rows(explore.NotServed)))
	showList(to, "Not tried, since there are too many routes", routesOf(t.rows(explore.Untried)))
	showList(to, "Tables that no request has changed", t.Unreached)
	if t.Answers != nil {
		fmt.Fprintln(to)
	}
	for _, a := range t.Answers {
		printParagraphs(to, fmt.Sprintf("Your answer `%s` %s", a.Answer, a.Result))
	}
}

func (t *requestTable) rows(outcome explore.Outcome) []routeRow {
	return slices.DeleteFunc(slices.Clone(t.Routes), func(r routeRow) bool { return r.Outcome != outcome })
}

// refused returns such routes, the most important first. Those are probably the ones that would make a thing for an
// unreached table, and the least important need a thing that does not exist yet.
func (t *requestTable) refused() []routeRow {
	importance := func(r routeRow) (tables int) {
		if strings.Contains(r.Route, "{") {
			return -1
		}
		kind := strings.TrimSuffix(path.Base(r.Route), "s")
		for _, table := range t.Unreached {
			if strings.Contains(table, kind) {
				tables++
			}
		}
		return tables
	}
	rows := t.rows(explore.Refused)
	slices.SortStableFunc(rows, func(a, b routeRow) int { return importance(b) - importance(a) })
	return rows
}

func routesOf(rows []routeRow) (routes []string) {
	for _, r := range rows {
		routes = append(routes, r.Route)
	}
	return routes
}

func showRows(to io.Writer, heading string, rows []routeRow) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintln(to, heading)
	shown, columns := min(len(rows), maxRows), tabwriter.NewWriter(to, 0, 0, 2, ' ', 0)
	for _, r := range rows[:shown] {
		label := r.Route
		if r.Name != "" {
			label = r.Name + " = " + label
		}
		for _, line := range r.lines() {
			line = strings.Join(strings.Fields(line), " ")
			fmt.Fprintf(columns, "  %s\t%s\n", outside.Line(label), outside.Line(line))
			label = ""
		}
	}
	columns.Flush()
	showList(to, "  More, with details in --json", routesOf(rows[shown:]))
}

// showList prints some names after a heading, and breaks its lines only between them.
func showList(to io.Writer, heading string, names []string) {
	if len(names) == 0 {
		return
	}
	line := heading + ":"
	for _, name := range names {
		if len(line)+len(name) >= lineWidth {
			fmt.Fprintln(to, line)
			line = "   "
		}
		line += " " + outside.Line(name) + ","
	}
	fmt.Fprintln(to, strings.TrimSuffix(line, ","))
}

// lines returns what the table says of a route.
func (r routeRow) lines() []string {
	const longest = 160
	var parts []string
	note := func(verb string, places []string) {
		if places != nil {
			parts = append(parts, verb+" "+source.List(places))
		}
	}
	note("writes", r.Writes)
	note("calls", r.Calls)
	if r.Writes == nil {
		note("changes", r.Changes)
	}
	if r.Message != "" {
		parts = append(parts, source.Shorten(r.Message, longest, 0))
	}
	lines := []string{cmp.Or(strings.Join(parts, "; "), "writes nothing")}
	for _, line := range r.Logged[:min(len(r.Logged), 2)] {
		lines = append(lines, "logs: "+line)
	}
	if r.Examples != nil {
		lines[0] += " (there is an example in " + r.Examples[0].From + ")"
	}
	return lines
}

// wantsAnswer reports whether an important write may be missing.
func (t *requestTable) wantsAnswer() bool {
	return !t.ChecksData || len(t.Unreached) > 0 || len(t.rows(explore.Checked)) < len(t.Routes)
}

// showHowToAnswer offers the first refused request as a start. The command takes an answer.
func (t *requestTable) showHowToAnswer(to io.Writer, command string) {
	text := "If an important write is missing (init guesses no DELETE), give a curl command for it, " +
		"or SQL that prepares its data."
	answer := "curl …"
	isClosed := func(r routeRow) bool { return r.Status == http.StatusUnauthorized }
	if refused := t.refused(); !t.LogsIn && slices.ContainsFunc(refused, isClosed) {
		text = "Some routes need a login, and init has found none. Give a curl command that logs in or has a key, " +
			"or SQL that makes or confirms an account."
	} else if len(refused) > 0 {
		text, answer = text+" You can also correct what init has sent:", refused[0].Request
	}
	fmt.Fprintln(to)
	printParagraphs(to, text)
	// Package shell would keep a request with headers on one line, where nobody could edit it.
	fmt.Fprintf(to, "  %s '%s'\n", command, outside.Lines(strings.ReplaceAll(answer, "'", `'\''`)))
}
