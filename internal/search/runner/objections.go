package runner

import (
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// This file has the reasons why a test fails although each of its worlds has passed.

// object fails the test for each such reason.
func (s *testSearch) object() {
	s.t.Helper()
	for _, why := range slices.Concat(s.idleFlags(), s.objections()) {
		s.t.Errorf("sim: %s: %s", s.t.Name(), why)
	}
}

// objections says why the worlds that have run are no reason to pass.
func (s *testSearch) objections() (reasons []string) {
	if s.scenarios != nil && s.scenarios.TimedOut() {
		return []string{fmt.Sprintf("incomplete: the test's -timeout has ended its sweep after %s, "+
			"so give it a longer one", source.Count(s.sum.Worlds, "world"))}
	}
	objections := s.sum.Objections
	if s.options.Seed != nil { // the user has chosen this world, and a storm may defeat all clients of one
		objections = s.sum.ObjectToUndecided
	}
	for _, o := range objections() {
		reasons = append(reasons, o.String())
	}
	// The flag -sim.sweep is for all tests of a run, and need not suit each.
	wantsSweep := s.config.Sweep || s.options.SweepOnly || s.isNamed()
	if s.sweep != nil && s.sweep.IsEmpty() && wantsSweep {
		reasons = append(reasons, s.sweep.Summary())
	}
	return reasons
}

// idleFlags returns a sentence for each flag that is meant for this test, and has had no effect on it.
func (s *testSearch) idleFlags() (reasons []string) {
	if !s.isNamed() {
		return nil
	}
	isLifted := func(n results.AcceptedCount) bool { return n.Name == s.options.Unaccept }
	if name := s.options.Unaccept; name != "" && !slices.ContainsFunc(s.sum.Accepted, isLifted) {
		reasons = append(reasons,
			fmt.Sprintf("-sim.unaccept has no effect: the test accepts no failure by the name %q", name))
	}
	if s.sum.Serial.Comparison != nil {
		return reasons
	}
	needsSerial := func(flag string, isSet bool) {
		if isSet {
			reasons = append(reasons, flag+" has no effect: the test does not use workload.Serial")
		}
	}
	needsSerial("-sim.overview", s.options.Overview != "")
	needsSerial("-sim.since", s.options.Since != "")
	needsSerial("-sim.deployfrom", s.options.DeployFrom != "")
	needsSerial("-sim.part", s.options.Shard.IsPart())
	return reasons
}

// isNamed reports whether -run names just this test. All flags are then meant for it.
func (s *testSearch) isNamed() bool {
	pattern := flag.Lookup("test.run").Value.String()
	return strings.NewReplacer("^", "", "$", "").Replace(pattern) == s.t.Name()
}
