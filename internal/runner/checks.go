package runner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/worker"
)

// A checkID is a call of package prop as a report names it.
type checkID struct{ name, kind string }

func (r *Runner) countChecks(checks []worker.Check) {
	for _, c := range checks {
		if r.checks == nil {
			r.checks = make(map[checkID]worker.Check)
		}
		id := checkID{c.Name, c.Kind}
		sum := r.checks[id]
		c.Reached, c.Held = c.Reached+sum.Reached, c.Held+sum.Held
		r.checks[id] = c
	}
}

// reportUnreached names, at the end of a test, the checks in the source that its worlds never reached,
// and those that should hold sometimes and never did. With -sim.reach that fails the test.
func (r *Runner) reportUnreached() {
	r.t.Helper()
	if !r.options.Reach && !testing.Verbose() || !r.options.Reach && len(r.checks) == 0 {
		return
	}
	found, err := catalogue()
	if err != nil {
		r.t.Errorf("sim: the checks of package prop cannot be looked up in the source: %v", err)
		return
	}
	var lines []string
	known := make(map[checkID]bool)
	for _, m := range found.Checks {
		id := checkID{m.Name, m.Kind}
		known[id] = true
		if text := missing(m.Kind, r.checks[id]); text != "" {
			lines = append(lines, fmt.Sprintf("    %s %q (%s) %s", m.Kind, m.Name, m.Where, text))
		}
	}
	for _, id := range slices.SortedFunc(maps.Keys(r.checks), func(a, b checkID) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.kind, b.kind))
	}) {
		if text := missing(id.kind, r.checks[id]); !known[id] && text != "" {
			lines = append(lines, fmt.Sprintf("    %s %q %s", id.kind, id.name, text))
		}
	}
	if len(lines) == 0 {
		return
	}
	what := "checks were never reached, or were never true"
	if len(lines) == 1 {
		what = "check was never reached, or was never true"
	}
	report := fmt.Sprintf("sim: %s: %d %s, in %s:\n%s", r.t.Name(), len(lines), what, source.Count(len(r.seeds), "world"), strings.Join(lines, "\n"))
	if !r.options.Reach {
		r.t.Log(report)
		return
	}
	r.t.Error(report)
}

// missing says what a check lacks, nothing if it lacks nothing.
func missing(kind string, c worker.Check) string {
	switch {
	case kind == unreachable:
		return ""
	case c.Reached == 0:
		return "was never reached"
	case kind == sometimes && c.Held == 0:
		return fmt.Sprintf("was reached %d times and never true", c.Reached)
	}
	return ""
}
