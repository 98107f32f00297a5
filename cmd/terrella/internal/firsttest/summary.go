package firsttest

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/setup/explore"
)

// This file tells the user what the test runs and checks.

// summary says which programs the test runs, and which it leaves out.
func (s *stackTest) summary() []string {
	if s.Empty() {
		return []string{
			"No program of yours was found, so the test skips itself.",
			"Add one, or a client of the servers, and delete its first line.",
		}
	}
	var own, rest, leftOut results.ServiceCounts
	unused := slices.Clone(s.Mains)
	for _, one := range s.ran {
		switch {
		case one.Worlds == 0:
			leftOut = append(leftOut, one)
		case slices.ContainsFunc(one.Runs, isLocal):
			own = append(own, one)
		default:
			rest = append(rest, one)
		}
		unused = slices.DeleteFunc(unused, func(dir string) bool { return slices.Contains(one.Runs, s.Program(dir)) })
	}
	lines := []string{"Your programs that run: " + own.List()}
	if rest != nil {
		lines = append(lines, "Beside them: "+rest.List())
	}
	if leftOut != nil {
		lines = append(lines, "Left out: "+leftOut.List())
	}
	if len(unused) > 0 {
		lines = append(lines, "Main packages that don't run: "+planner.SomePaths(unused))
	}
	return lines
}

// checks says what the test checks.
func (s *stackTest) checks() string {
	others := "no program panics, and that all come back after the faults."
	if s.PanicIsCrash != "" {
		others = "all programs come back after the faults. A panic only counts as a crash."
	}
	if s.ChecksTransactions() {
		others += " No transaction may be left open."
	}
	const little = ", so the test checks no data. It only checks that "
	switch {
	case s.ChecksData():
		return "The test checks that its writes are not lost, duplicated or half done, that " + others
	case s.found.Unreadable != "":
		return "A store can't be read" + little + others
	case s.Writes():
		return "No request changes a table, or what a GET request returns" + little + others
	case s.found.Requests != nil:
		return "No write was accepted" + little + others
	}
	return "No write was accepted, and no HTTP route was found that your programs answer" + little + others
}

// warnings name the checks that the test lacks, and the secrets that it may have.
func (s *stackTest) warnings() (all []string) {
	all = slices.Clone(s.unfollowed)
	if why := s.found.Unreadable; why != "" {
		all = append(all, "Warning: "+why)
	}
	if s.lacksTables() {
		all = append(all, "Warning: the database has no tables, so the plan probably lacks your migrations. "+
			`Name their command by --with, as in compose.Setup("../cmd/migrate", "up"), `+
			`compose.Before("api", "migrate", "up") or compose.Setup("psql", url, "-f", "schema.sql").`)
	}
	if why := s.found.OpenTransaction; why != "" {
		all = append(all, "Warning: the test does not look for open transactions, because even without faults "+why)
	}
	sent := slices.Clone(s.found.Requests)
	for _, step := range s.found.Setup {
		sent = append(sent, step.Request)
		if name, value, ok := strings.Cut(step.Credential, ":"); ok && requests.Needs(value) == nil {
			all = append(all, "Warning: the test has a secret, in the header "+name+".")
		}
	}
	for _, r := range sent {
		if path, _, _ := strings.Cut(r.Target, "?"); r.Secrets != nil {
			all = append(all, fmt.Sprintf("Warning: the test may have a secret of %s, in %s %s. "+
				"Look at %s before you commit it.", originOf(r), r.Method, path, source.List(r.Secrets)))
		}
	}
	return all
}

func (s *stackTest) lacksTables() bool { return s.found.Table.IsEmpty && s.Plan.Databases != nil }

// failsForLackOfTables reports whether a request has met that. No answer would help then, but only another plan.
func (s *stackTest) failsForLackOfTables() bool {
	fails := func(row explore.Row) bool { return row.Request.Status >= http.StatusInternalServerError }
	return s.lacksTables() && !s.ChecksData() && slices.ContainsFunc(s.found.Table.Routes, fails)
}
