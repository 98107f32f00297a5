package runner

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/search/runner/changed"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

// preferChanged has the sweep of workload.Serial begin with the requests that -sim.since asks for.
func (s *testSearch) preferChanged() {
	s.t.Helper()
	revision := s.options.Since
	if revision == "" || served != nil {
		return
	}
	files, err := changed.Since(options.Home, revision)
	if err != nil {
		s.t.Fatalf("sim: -sim.since=%s: %s", outside.Line(revision), outside.Lines(err.Error()))
	}
	s.scenarios.First = func(functions map[string][]string) []string {
		requests, unattributed := files.Concerned(functions)
		text := "no code has changed since " + revision
		if unattributed != "" {
			text = fmt.Sprintf("the change of %s since %s may concern all requests", unattributed, revision)
		} else if requests != nil {
			text = fmt.Sprintf("the sweep begins with what has changed since %s: %s", revision, source.List(requests))
		}
		s.Warn(outside.Line(text))
		return requests
	}
}
