package engine

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A world of workload.Serial goes on after a finding that the test knows, from its baseline or from an accepted file.

// noteKnown notes the anomalies of a failure that the baseline covers, whatever else may accept it too.
func (a *acceptance) noteKnown(f *failure) {
	for _, anomaly := range f.Anomalies {
		if one := []plan.Anomaly{anomaly}; a.baseline.Covers(one) && !a.wants(f) {
			a.known = append(a.known, anomaly)
		}
	}
}

// takeKnown reports whether the test knows all anomalies of a failure. If not, the failure keeps only the new ones.
func (a *acceptance) takeKnown(f *failure) bool {
	if f.Anomalies == nil || a.wants(f) {
		return false
	}
	all, known := f.Anomalies, a.baseline.Findings()
	for i, k := range a.kinds {
		if k.Finding && !k.Lifted {
			known = append(known, a.files[k.Name]...)
			a.kinds[i].Occurred = k.Occurred || samebug.ShowsAny(all, a.files[k.Name])
		}
	}
	f.Anomalies = samebug.Subtract(all, known)
	if f.Anomalies != nil && a.updating {
		a.known = append(a.known, all...)
		return true
	}
	return f.Anomalies == nil
}

// addAnomalies adds the anomalies of a further finding to the world's failure, unless the test accepts that finding.
func (a *acceptance) addAnomalies(first, further *failure) {
	a.w.mu.Lock()
	defer a.w.mu.Unlock()
	if !a.take(further) {
		first.Anomalies = append(first.Anomalies, further.Anomalies...)
	}
}

// wants reports whether somebody has asked to see the finding of a failure. The file of an earlier release says only
// of which kind that is.
func (a *acceptance) wants(f *failure) bool {
	switch {
	case a.wanted == nil:
		return false
	case len(a.wanted.Anomalies) == 0:
		return results.Broader(a.wanted.Property) == results.Broader(f.Property)
	}
	return samebug.ShowsAny(f.Anomalies, a.wanted.Anomalies)
}

// mayBeFinding reports whether a failure has come after a scenario began, and still lacks its anomaly.
func (s *serialWorld) mayBeFinding(f *failure) bool {
	return f.Anomalies == nil && s.usedSteps && s.script == nil && !f.Refusal && !f.Misuse && !f.Machine
}

// describeDeadlock gives the failure of a world its anomaly if goroutines wait for each other's locks.
func (o *outcome) describeDeadlock() {
	w, f := o.world, o.failure
	if o.result.Outcome != kernel.LockCycle || !w.serial.mayBeFinding(f) {
		return
	}
	a := w.serial.spec.Anomaly(f.Property, w.serial.scenario, w.serial.interruptions() > 0)
	for _, line := range o.deadlocked() {
		a = a.Adding(plan.Difference{How: plan.Message, Where: line})
	}
	f.Anomalies = w.serial.withPowerFailure(a)
}

// describeAnomaly gives a failure its anomaly if the program has ended or hung after a scenario began. The findings of
// the judge come with theirs, and the test's own checks get none.
func (s *serialWorld) describeAnomaly(f *failure) {
	if !s.mayBeFinding(f) {
		return
	}
	kernel.Unmarked(0, func() {
		onNode := f.Node != "" || s.w.nodes.Current() != nil
		a := s.spec.Anomaly(f.Property, s.scenario, s.interruptions() > 0)
		switch {
		case f.Property == results.NoRecovery:
			f.Anomalies = s.withPowerFailure(a)
			return
		case onNode && f.Ended == plan.ByPanic:
			a.Kind = cmp.Or(a.Kind, results.Panicked)
		case f.returned && f.problem.Wrong == "":
			a.Kind = results.Exited
		default:
			return
		}
		headline, _, _ := strings.Cut(s.w.masking.secrets().Mask(f.Message), "\n")
		for _, line := range samebug.Signature(headline) {
			a = a.Adding(plan.Difference{How: plan.Message, Where: line})
		}
		f.Anomalies = s.withPowerFailure(a)
	})
}

// withPowerFailure returns a copy of some anomalies, which says whether this world has lost anything from a disk.
func (s *serialWorld) withPowerFailure(anomalies ...plan.Anomaly) (marked []plan.Anomaly) {
	for _, a := range anomalies {
		a.PowerFailure = s.w.log.Has(trace.Lost)
		marked = append(marked, a)
	}
	return marked
}

// interruptions is [serial.History.Interruptions].
func (s *serialWorld) interruptions() (count int) {
	for _, a := range s.w.injector.Begun() {
		if !a.Fault.OnlyOrders(s.scenario.Settle) {
			count++
		}
	}
	return count
}

// checkWorking fails the world for each request that worked when the baseline was written, and no longer does. Its
// findings would otherwise seem to be fixed.
func (s *serialWorld) checkWorking() {
	if s.w.accepted.updating {
		return
	}
	for _, subject := range s.references.comparison.Subjects {
		if subject.Problem != "" && slices.ContainsFunc(s.w.accepted.baseline.Requests(), subject.IsCalled) {
			message := subject.Name + " worked when the baseline was written, but now it " + subject.Problem +
				"\nIf that is intended, take it off the list, or run the test with -sim.baseline=update."
			s.w.failWith(&failure{
				Failure: results.Failure{Property: results.FailingRequest, Message: message, Site: place.Caller()},
				differs: subject.Name,
			})
			kernel.Stop()
		}
	}
}
