package runner

import (
	"cmp"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search"
)

// A test with workload.Serial does not end at its first finding, since a graver one may follow. It prints that finding,
// goes on for a while, and then explains the most severe one, and lists all.

// A sweep gets a fifth of its budget after a finding that is not minor. It gets a fiftieth after a loss or an outage,
// which no other finding is likely to displace.
const graceShare, graceShareAfterLoss = 5, 50

// sightings are the worlds that have had anomalies.
type sightings []sighting

type sighting struct {
	anomalies []plan.Anomaly
	advice    results.Advice
	swept     bool
	// world holds much memory, so it is nil if each of its anomalies has occurred before in the very same form.
	world *search.World
}

// add notes the anomalies of a world, and reports whether any of them is new.
func (list *sightings) add(w search.World, anomalies []plan.Anomaly, swept bool) (isNew bool) {
	one := sighting{anomalies: anomalies, advice: w.Serial.Advice, swept: swept}
	earlier := list.all()
	// An anomaly that an earlier one covers may still be listed as a finding of its own, if both have several faults.
	// So only an equal anomaly makes a world unnecessary.
	for _, a := range anomalies {
		if !slices.ContainsFunc(earlier, func(b plan.Anomaly) bool { return reflect.DeepEqual(a, b) }) {
			one.world = &w
		}
	}
	*list = append(*list, one)
	return samebug.Subtract(anomalies, earlier) != nil
}

func (list sightings) all() (all []plan.Anomaly) {
	for _, one := range list {
		all = append(all, one.anomalies...)
	}
	return all
}

func (list sightings) ofSweep() []plan.Anomaly {
	return slices.DeleteFunc(slices.Clone(list), func(one sighting) bool { return !one.swept }).all()
}

// of returns the sightings of one finding.
func (list sightings) of(finding plan.Anomaly) sightings {
	isOfOther := func(one sighting) bool { return !samebug.Shows(one.anomalies, finding) }
	return slices.DeleteFunc(slices.Clone(list), isOfOther)
}

// best returns the first world whose message is about a finding, or else the first that has it at all. It returns nil
// only if no world has shown the finding, as with an entry of the baseline that has been fixed.
func (list sightings) best(finding plan.Anomaly) (w *search.World) {
	for _, one := range list.of(finding) {
		first := one.anomalies[0]
		isTypical := first.Kind == finding.Kind && first.With == finding.With &&
			samebug.Shows(one.anomalies[:1], finding)
		if one.world != nil && isTypical {
			return one.world
		}
		w = cmp.Or(w, one.world)
	}
	return w
}

// A listedFinding is a finding with a world that shows it.
type listedFinding struct {
	report.Listed
	world *search.World
}

// A rank says how sure it is that a finding matters.
type rank int

const (
	damage rank = iota
	onlyTimes
	possiblyHarmless
	noDamage
)

func (f listedFinding) rank() rank {
	switch harm := samebug.HarmOf(f.Anomaly); {
	case harm == samebug.NoDamage:
		return noDamage
	case f.Ignore != nil: // the judge has found it to be bookkeeping
		return possiblyHarmless
	case f.Minor && harm != samebug.Loss:
		return possiblyHarmless
	case harm != samebug.Duplicate && f.hasOnlyTimes(): // such as that of the last login
		return onlyTimes
	}
	return damage
}

func (f listedFinding) hasOnlyTimes() bool {
	c := f.world.Serial.Comparison
	if c == nil || f.Differences == nil {
		return false
	}
	return !slices.ContainsFunc(f.Differences, func(d plan.Difference) bool {
		return d.How != plan.Column || !slices.Contains(c.Times, d.Where)
	})
}

// findings returns one finding for each flaw, the most severe first.
func (list sightings) findings() (all []listedFinding) {
	for _, a := range samebug.Findings(list.all()) {
		own := list.of(a)
		f := listedFinding{Listed: report.Listed{Anomaly: a, Worlds: len(own)}, world: list.best(a)}
		f.Advice = f.world.Serial.Advice
		for _, one := range own {
			f.Minor = f.Minor && one.advice.Minor
			if one.advice.Ignore == nil || f.Ignore == nil {
				f.Ignore = nil
			} else {
				f.Ignore = slices.Concat(f.Ignore, one.advice.Ignore)
			}
		}
		all = append(all, f)
	}
	slices.SortStableFunc(all, func(a, b listedFinding) int { return cmp.Compare(a.rank(), b.rank()) })
	return all
}

// noteKnown notes the known findings of a world. An update saves each at once, and tells of a new one.
func (s *testSearch) noteKnown(w search.World) {
	s.t.Helper()
	if w.Serial == nil || w.Serial.Known == nil {
		return
	}
	isNew := s.known.add(w, w.Serial.Known, w.Source == search.Source(s.scenarios))
	if isNew && s.UpdatesBaseline() {
		s.saveBaseline()
		s.announceNew(w.Serial.Known)
	}
}

// collects reports whether the search goes on after the failure of a world, because that is a finding.
func (s *testSearch) collects(w search.World) bool {
	if len(w.Failure.Anomalies) == 0 || w.SpoilsProcess() || s.t.Failed() {
		return false
	}
	return !isSevere(w) || !s.seeksPlanted()
}

// isSevere reports whether a world's finding is worth ending the search early.
func isSevere(w search.World) bool {
	showsDamage := func(a plan.Anomaly) bool { return samebug.HarmOf(a) != samebug.NoDamage }
	return !w.Serial.Advice.Minor && slices.ContainsFunc(w.Failure.Anomalies, showsDamage)
}

// graceAfter returns how long the sweep may go on after a severe finding.
func graceAfter(w search.World) time.Duration {
	isLoss := func(a plan.Anomaly) bool { return samebug.HarmOf(a) <= samebug.Loss }
	if w.Serial.Advice.Ignore == nil && slices.ContainsFunc(w.Failure.Anomalies, isLoss) {
		return usualBudget() / graceShareAfterLoss
	}
	return usualBudget() / graceShare
}

// collect notes a finding, and tells the user at once of the first one, and of the first that is not minor.
func (s *testSearch) collect(w search.World) {
	isFirst, isFirstSevere := s.found == nil, isSevere(w) && !s.hasSevere
	if isFirstSevere {
		s.hasSevere, s.grace = true, graceAfter(w)
	} else if isSevere(w) {
		s.grace = min(s.grace, graceAfter(w))
	}
	isNew := s.found.add(w, w.Failure.Anomalies, false)
	switch {
	case isNew && s.isOfSuite():
		s.investigateAtOnce()
	case (isFirst || isFirstSevere) && !s.seeksPlanted():
		s.console.Found(w.Outcome)
		s.explainAtOnce(w)
	}
}

// explainAtOnce prints the report of a world as it was found, unless the final report will follow soon.
func (s *testSearch) explainAtOnce(w search.World) {
	const soon = 5 * time.Second
	left := time.Duration(s.own.Planned()-s.sum.Worlds) * w.CostInSweep()
	if s.hasSevere && !s.options.KeepGoing {
		left = min(left, s.grace)
	}
	if left < soon || s.hasSevere && s.options.Since != "" {
		return
	}
	defer s.console.endStages()
	if told := s.pipeline.Explain(w.Outcome).Story; told != nil { // so a second run has failed too
		s.console.print("\n" + report.Failure(w.Outcome, told, report.Screen) +
			"\nsim: " + s.t.Name() + " goes on to look for graver findings\n")
	}
}

// hasSeenEnough reports after each world whether the search ends because of its findings. With -sim.since it ends at
// once, since somebody is waiting for the verdict on a change.
func (s *testSearch) hasSeenEnough(w search.World) bool {
	if !s.hasSevere || s.options.KeepGoing {
		return false
	}
	s.grace -= w.Cost()
	return s.grace <= 0 || s.options.Since != ""
}

// usualBudget returns the budget of a sweep that nobody has asked to be complete.
func usualBudget() time.Duration {
	if testing.Short() {
		return scenarioBudget / shortPart
	}
	return scenarioBudget
}

// investigateFindings takes the most severe finding through the pipeline, or with -sim.keepgoing all of them.
func (s *testSearch) investigateFindings() {
	s.t.Helper()
	for _, f := range s.found.findings() {
		if s.bugs != nil && (!s.options.KeepGoing || len(s.bugs) >= search.MaxBugs || s.host.Late()) {
			return
		}
		if s.bugOf(f.Anomaly) == nil {
			s.investigate(*f.world)
		}
	}
}

// bugOf returns the bug whose report is about a finding, or nil.
func (s *testSearch) bugOf(finding plan.Anomaly) *bug {
	if i := slices.IndexFunc(s.bugs, func(b *bug) bool { return samebug.Shows(b.Anomalies, finding) }); i >= 0 {
		return s.bugs[i]
	}
	return nil
}

// findingsSoFar returns the end of a report: all findings, and what can be done about them.
func (s *testSearch) findingsSoFar() report.List {
	list := report.List{
		Test: s.t.Name(), Worlds: s.sum.Worlds, Known: s.describeKnown(), ExplainsAll: s.options.KeepGoing,
	}
	list.IsPartial = s.scenarios == nil || !s.scenarios.IsComplete() || s.options.Shard.IsPart()
	for _, f := range s.found.findings() {
		if b := s.bugOf(f.Anomaly); b != nil {
			f.File = b.file
		}
		list.Findings = append(list.Findings, f.Listed)
	}
	return list
}
