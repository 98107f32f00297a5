package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/results"
	"github.com/terrella-go/terrella/internal/runner/catalogue"
	"github.com/terrella-go/terrella/internal/worker"
)

// A checkID is a call of package prop as a report names it.
type checkID struct{ name, kind string }

func (s *Sum) countChecks(checks []results.Check) {
	for _, c := range checks {
		if s.checks == nil {
			s.checks = make(map[checkID]results.Check)
		}
		id := checkID{c.Name, c.Kind}
		sum := s.checks[id]
		c.Reached, c.Held = c.Reached+sum.Reached, c.Held+sum.Held
		s.checks[id] = c
	}
}

// HasChecks reports whether any world has come to a check.
func (s *Sum) HasChecks() bool { return len(s.checks) > 0 }

// Unreached names the checks that the worlds never reached, and those that should hold sometimes and
// never did. It returns "" if there are none.
func (s *Sum) Unreached(test string, seeds int, found *worker.Source) string {
	var lines []string
	known := make(map[checkID]bool)
	for _, m := range found.Checks {
		id := checkID{m.Name, m.Kind}
		known[id] = true
		if text := missing(m.Kind, s.checks[id]); text != "" {
			lines = append(lines, fmt.Sprintf("    %s %q (%s) %s", m.Kind, m.Name, m.Where, text))
		}
	}
	for _, id := range slices.SortedFunc(maps.Keys(s.checks), func(a, b checkID) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.kind, b.kind))
	}) {
		if text := missing(id.kind, s.checks[id]); !known[id] && text != "" {
			lines = append(lines, fmt.Sprintf("    %s %q %s", id.kind, id.name, text))
		}
	}
	if len(lines) == 0 {
		return ""
	}
	what := "checks were never reached, or were never true"
	if len(lines) == 1 {
		what = "check was never reached, or was never true"
	}
	return fmt.Sprintf("sim: %s: %d %s, in %s:\n%s", test, len(lines), what, source.Count(seeds, "world"), strings.Join(lines, "\n"))
}

// missing says what a check lacks, nothing if it lacks nothing.
func missing(kind string, c results.Check) string {
	switch {
	case kind == catalogue.Unreachable:
		return ""
	case c.Reached == 0:
		return "was never reached"
	case kind == catalogue.Sometimes && c.Held == 0:
		return fmt.Sprintf("was reached %d times and never true", c.Reached)
	}
	return ""
}
