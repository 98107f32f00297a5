package trial

import (
	"fmt"
	"iter"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/variations"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Own is what go test runs. The zero Own has no worlds.
type Own struct {
	// Worlds runs them, and Planned says how many are known of so far. Sweeps says that they include a sweep.
	Worlds  iter.Seq[*pool.Outcome]
	Planned func() int
	Sweeps  bool
	// Branches, unless it is nil, runs the trial's own sweeps from snapshots. A replay does without, because only
	// Worlds runs those sweeps again if a branch turns out wrong.
	Branches pool.Batch
	// Vacuous says afterwards why those worlds have checked nothing, if that fails the test.
	Vacuous func() []string
	// Saved replay the plans of the test's other failure files.
	Saved []func() *pool.Outcome
}

// Verify runs each variation so often, and then the test's own worlds. With 0 it runs as many variations as it takes to tell.
// It returns nil if the file does not fit the program any more.
func (t *Trial) Verify(runs int, own Own) *worker.Verified {
	if len(t.Base.Unused) > 0 {
		return nil
	}
	t.asked = runs
	t.branches = own.Branches
	t.verify(runs)
	if t.Shown().Failure == nil && len(t.unused()) > 0 {
		return nil
	}
	work := t.work + patience*maxWork
	switch {
	case !t.canSweep():
	case own.Sweeps: // that tries the other faults
		t.sweep(t.sameFaults(), work)
	default:
		t.sweepAroundFix(work)
	}
	t.sweepUntilGone(work)
	t.findLongerTimers()
	t.checkSleeps(trialWork)
	t.runOwn(own, "the test's own worlds")
	return t.verified()
}

// VerifyOtherCall runs the worlds of a call of sim.Config.Test that a file is not about.
func VerifyOtherCall(w Worlds, f *options.File, own Own) (*Trial, *worker.Verified) {
	t := &Trial{Base: new(pool.Outcome), worlds: w, file: (*kept)(f), otherCall: true}
	t.runOwn(own, fmt.Sprintf("the own worlds of call %d", w.Test.Call))
	v := &worker.Verified{OtherCall: true}
	for _, n := range t.own {
		v.Tallies = append(v.Tallies, n.Tally)
	}
	return t, v
}

// runOwn runs what go test would, so that no fix holds while the test fails. An edit may have closed only
// the way that the saved failure takes, or may have added another bug. The worlds that pass are no
// evidence that the failure is gone, since most of them passed before, too.
func (t *Trial) runOwn(own Own, name string) {
	answered := func() bool { return t.costly() && t.failed() }
	switch {
	case t.same != nil, t.file.is(t.Base.Failure): // the saved failure is still there
		return
	case own.Worlds == nil:
		return
	case answered():
		return
	}
	begin := func(label string) *tally {
		t.own = append(t.own, newTally(variations.Variation{Label: label, Wide: true}))
		return t.own[len(t.own)-1]
	}
	n := begin("in " + name)
	for o := range own.Worlds {
		t.count(n, o)
		of := max(own.Planned(), n.Runs)
		t.tell(worker.Progress{Stage: "running " + name, Runs: n.Runs, Of: of, Done: float64(n.Runs) / float64(of)})
		if answered() {
			return
		}
		if o.Failure != nil && o.Failure.Machine { // that spoils the worlds after it
			return
		}
	}
	if reasons := append(own.Vacuous(), t.ineffective()...); reasons != nil && !t.failed() {
		n.Other = n.Runs
		t.objection = t.worlds.Test.Name + " fails in another way: " + strings.Join(reasons, "; ")
	}
	if len(own.Saved) > 0 {
		n = begin("in the test's other saved failures")
	}
	for _, replay := range own.Saved {
		t.count(n, replay())
	}
}

// ineffective returns a reason if the requests that had a wrong result in workload.Serial do nothing any more. The data
// is then right, but nothing is fixed.
func (t *Trial) ineffective() []string {
	scenario, told := t.Base.Case.Scenario, t.Base.Serial
	if scenario == nil || told == nil || told.Comparison == nil || t.file.Wrong != string(trace.Differs) {
		return nil
	}
	requests := scenario.Requests()
	hasEffect := func(s plan.Step) bool { return !slices.Contains(told.Comparison.Ineffective, s.Request) }
	if slices.ContainsFunc(requests, hasEffect) {
		return nil
	}
	return []string{requests[0].Request + " no longer changes anything that is compared"}
}

// failed reports whether any run has failed so far.
func (t *Trial) failed() bool { return t.failing != nil || t.objection != "" }

// verify runs each variation so often. With 0 it runs as many worlds as it takes to tell.
func (t *Trial) verify(runs int) {
	if runs > 0 {
		t.inTurn(func(n *tally) bool { return n.Runs < runs })
		return
	}
	if t.costly() {
		t.verifyCostly()
		return
	}
	t.inTurn(func(n *tally) bool {
		if n.Runs < fewRuns && (!n.Wide || n.work < wideWork) {
			return true
		}
		return t.Shown().Failure == nil && t.wants(n, patience)
	})
	t.settle(certainty, maxWork)
	t.settle(doubt, patience*maxWork)
}

// costly reports whether the usual number of runs would take minutes. A variation of workload.Serial costs
// much more than its base, because other responses need other references.
func (t *Trial) costly() bool {
	if t.Base.Serial != nil {
		return true
	}
	return time.Duration(t.worlds.Test.Cost(t.Base))*fewRuns*time.Duration(len(t.tallies)) > 2*maxWork
}

// verifyCostly begins with the very runs that the test would make, so it never passes a file that the test fails. Then
// each variation gets a run, and most of the work goes to the one that is closest to the place that failed. It ends soon
// after a run has failed, since that answers the question.
func (t *Trial) verifyCostly() {
	open := func() bool { return !t.failed() }
	if open() {
		t.search()
	}
	t.inTurn(func(n *tally) bool { return n.Runs == 0 && (open() || t.work < trialWork/3) })
	aimed := slices.ContainsFunc(t.tallies, func(n *tally) bool { return n.ID == plan.Events })
	t.inTurn(func(n *tally) bool {
		return open() && t.work < 3*maxWork/4 && n.Runs < fewRuns && (n.ID == plan.Events || !aimed && !n.Wide)
	})
	t.settle(doubt, 2*maxWork)
}

// patience is how many times the work of a replay a verification may take.
const patience = 10

// verified returns the counts of a trial.
func (t *Trial) verified() *worker.Verified {
	first := worker.Tally{Name: "as it was found", Runs: 1}
	switch {
	case t.file.is(t.Base.Failure):
		first.Same++
	case t.Base.Failure != nil:
		first.Other++
	}
	v := &worker.Verified{Tallies: []worker.Tally{first}}
	for _, n := range t.all() {
		v.Tallies = append(v.Tallies, n.Tally)
	}
	v.Conclusive = !v.Failed() && t.measurable() && t.chance() <= doubt && t.gone()
	return v
}

// DescribeFix says how often a failure still occurs, and what that is worth.
func (t *Trial) DescribeFix(test string, v *worker.Verified) string {
	var b strings.Builder
	f := t.file
	switch {
	case t.otherCall && t.failing != nil:
		fmt.Fprintf(&b, "%s fails in another of its calls of sim.Test: %s\n\n", test, report.Title(t.Failing()[0].Failure))
	case slices.ContainsFunc(v.Tallies, func(n worker.Tally) bool { return n.Same > 0 }):
		still := f.failure()
		if t.same != nil && !f.is(t.Base.Failure) { // the saved values may be safe by now
			still = t.same.Failure
		}
		fmt.Fprintf(&b, "%s still fails: %s\n\n", test, report.Title(still))
	case t.objection != "":
		fmt.Fprintf(&b, "%s\n\n", t.objection)
	case v.Failed():
		fmt.Fprintf(&b, "%s fails in another way: %s\n\n", test, report.Title(t.Failing()[0].Failure))
	case t.Base.Skipped != "":
		fmt.Fprintf(&b, "%s skips the world of the failure.\n\n", test)
	case !t.gone():
		fmt.Fprintf(&b, "%s does not fail now, but the bug may still be there.\n\n", test)
	default:
		fmt.Fprintf(&b, "%s no longer fails.\n\n", test)
	}
	for _, n := range v.Tallies {
		fmt.Fprintf(&b, "    %-41s %d of %d fail", n.Name, n.Same+n.Other, n.Runs)
		if n.Runs > 1 {
			low, high := chance(n.Same+n.Other, n.Runs)
			fmt.Fprintf(&b, " (%s to %s)", percent(low), percent(high))
		}
		if n.Before[1] > 0 {
			fmt.Fprintf(&b, "; %d of %d did at first", n.Before[0], n.Before[1])
		}
		b.WriteByte('\n')
	}
	if slices.ContainsFunc(v.Tallies, func(n worker.Tally) bool { return n.Runs > 1 }) {
		b.WriteString("\nThe ranges are 95 % confidence intervals for how often a run fails.")
	}
	switch {
	case t.otherCall:
	case t.Shown() == t.same && t.by.Wide:
		b.WriteString("\nThe runs that are close to the file pass. The bug has moved, or another bug breaks the same check.")
	case !v.Failed():
		b.WriteString("\n" + t.worth(v))
	}
	if failing := t.Failing(); len(failing) > 1 {
		b.WriteString("\n\nThe runs fail in these ways:")
		for _, o := range failing {
			b.WriteString("\n    " + report.Title(o.Failure))
		}
	}
	return strings.TrimRight(b.String(), "\n")
}

const fewRuns = 100

// worth compares runs that all pass with those of the time when the failure was found.
func (t *Trial) worth(v *worker.Verified) string {
	switch why := t.whyInconclusive(); {
	case v.Conclusive:
		return t.evidence() + "\nSo this is not chance: the fix holds." + t.assumption()
	case why == differentBuild:
		return "That says little: " + t.file.otherBuild() + "."
	case why == worldSkipped:
		return "That says little, because the world was skipped: " + t.Base.Skipped
	case why == valuesRedrawn:
		return "That says little, because the program can't draw these values any more:\n    " + strings.Join(t.Base.Redrawn, "\n    ")
	case why == longerTimeout:
		return t.doubtOfTimers()
	case why == newSleeps:
		return t.doubtOfSleeps()
	case why == hiddenBySleep:
		return t.hidden.doubt()
	case why == worldHalted:
		return "That says little, because the world ends at another failure, which the test accepts."
	case t.late:
		return "The search was cut short, by the test's -timeout or by an interrupt."
	case !t.measurable():
		return t.evidence()
	case t.enough() == 0:
		return t.evidence() + "\nMore runs would not help, because the faults no longer hit the events that they hit before."
	}
	return t.evidence() + fmt.Sprintf("\nThe failure was too rare to be sure now: --runs %d would settle it.", t.enough())
}

// chance returns an interval, at 95 %, for a probability of which a of n trials are known: Wilson's
// (1927). If there is none among them, the upper end is 3/n, the rule of three (Hanley and
// Lippman-Hand 1983).
func chance(a, n int) (low, high float64) {
	if a == 0 {
		return 0, min(3/float64(n), 1)
	}
	const z = 1.959964
	p, m := float64(a)/float64(n), float64(n)
	middle := (p + z*z/(2*m)) / (1 + z*z/m)
	half := z / (1 + z*z/m) * math.Sqrt(p*(1-p)/m+z*z/(4*m*m))
	return max(middle-half, 0), min(middle+half, 1)
}

func percent(p float64) string {
	if p > 0 && p < 0.001 {
		return fmt.Sprintf("%.2f %%", max(100*p, 0.01))
	}
	if p > 0 && p < 0.1 {
		return fmt.Sprintf("%.1f %%", 100*p)
	}
	return fmt.Sprintf("%.0f %%", 100*p)
}
