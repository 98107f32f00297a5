package search

import (
	"slices"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A Remainder is what is left of a failing world without its known bugs.
type Remainder struct {
	// Outcome is the last run. It has passed, or has failed in a way that no known bug explains.
	*pool.Outcome
	// Task is for that run, and says what it has left out.
	Task pool.Task
	// Met has the indexes of the bugs that were left out, in order.
	Met []int
}

const (
	// maxSubtracted is how often a world runs again to get past the bugs that its search has found.
	maxSubtracted = 16
	// maxAccepted is the same for accepted bugs. The verdict depends on these, and in a dense storm one fault after the
	// other falls into the same window.
	maxAccepted = 1024
)

// Subtract takes the known bugs out of the failing world of a task, one at a time. The world runs again without the
// faults that fell into the window of a bug, so a second bug with the same symptom still fails it. That takes a few
// runs for each bug, where minimizing takes hundreds.
func (k Known) Subtract(p pool.Pool, t pool.Task, o *pool.Outcome) Remainder {
	r, triedRestarts := Remainder{Outcome: o, Task: t}, false
	left := maxSubtracted
	if slices.ContainsFunc(k, func(b Bug) bool { return b.IsAccepted }) {
		left = maxAccepted
	}
	for ; left > 0 && r.Failure != nil && !r.SpoilsProcess(); left-- {
		e := k.explain(p, r)
		if e == nil {
			break
		}
		met := append(slices.Clip(r.Met), e.bug)
		if bug := k[e.bug]; bug.IsAccepted && !bug.NeedsNoFault {
			hidden := k.lookPast(p, r, e)
			if hidden.Outcome == nil && bug.needsPowerFailure() && !triedRestarts {
				triedRestarts = true
				hidden = k.afterPlainRestarts(p, r, bug, hidden.Met)
			}
			if hidden.Outcome == nil {
				hidden = k.onFewerLinks(p, r, e, hidden.Met)
			}
			if hidden.Outcome != nil {
				return hidden
			}
			met = hidden.Met
		}
		next := pool.Run(p, e.without)
		if next == nil || next.Died {
			break
		}
		r = Remainder{next, e.without, met}
	}
	return r
}

// lookPast runs a world past its known failures with all of its faults, since a later failure may need them too. It
// returns the run with the first failure that is not known. If there is none, the remainder has only the bugs.
func (k Known) lookPast(p pool.Pool, r Remainder, e *explanation) Remainder {
	for range maxAccepted {
		r.Met = append(slices.Clip(r.Met), e.bug)
		// Nothing follows such a failure. But beside a bug that needs no fault, its values have to be counted.
		if r.Failure.Ended != "" && !slices.ContainsFunc(k, func(b Bug) bool { return b.NeedsNoFault }) {
			break
		}
		o := pool.Run(p, e.past)
		if o == nil || o.Failure == nil {
			break
		}
		if isWaived(e.past, o.Failure.Key) { // the world can't go past it
			break
		}
		r.Outcome, r.Task = o, e.past
		if o.SpoilsProcess() { // no further run could explain it
			return r
		}
		if e = k.explain(p, r); e == nil {
			return r
		}
	}
	return Remainder{Met: r.Met}
}

func (b Bug) needsPowerFailure() bool { return !b.Cause.Admits("kill") }

// afterPlainRestarts runs a world with kills in the place of its power failures. A power failure may keep all data too,
// so a bug that needs it to lose some must not hide one that any restart shows. Like lookPast, it returns the run that
// is left with the symptom of the bug, or else only the bugs that were met so far.
func (k Known) afterPlainRestarts(p pool.Pool, r Remainder, bug Bug, met []int) Remainder {
	t := forOtherFaults(r.Task)
	t.Case, t.Withheld = r.PlainCase(), nil
	isMilder := false
	for i, f := range t.Faults {
		if f.Kind == "crash" {
			t.Faults[i].Kind, t.Faults[i].Params = "kill", nil
			isMilder = true
		}
	}
	if !isMilder {
		return Remainder{Met: met}
	}
	o := pool.Run(p, t)
	if o == nil {
		return Remainder{Met: met}
	}
	milder := k.Subtract(p, t, o)
	if !samebug.CoversSymptom(bug.Failure, milder.Failure) {
		return Remainder{Met: met}
	}
	milder.Met = append(met, milder.Met...)
	return milder
}

// An explanation says that a known bug is behind the failure of a run.
type explanation struct {
	bug int
	// past is the task that goes past the failure, and without is the one that leaves the bug out.
	past, without pool.Task
	// hits are the faults that the latter leaves out.
	hits []faults.Hit
}

// explain returns nil if no bug explains the failure of a run.
func (k Known) explain(p pool.Pool, r Remainder) *explanation {
	surveyed := sync.OnceValue(func() *pool.Outcome {
		t := unobserved(r.Task)
		t.Hits = faults.AllClasses
		return pool.Run(p, t)
	})
	next := func(hit faults.Hit) faults.Place { return preventedCall(p, r.Task, hit) }
	for i, bug := range k {
		if !samebug.CoversSymptom(bug.Failure, r.Failure) || bug.Cause == nil && !bug.NeedsNoFault {
			continue
		}
		if r.Exceeds(bug.File) {
			continue
		}
		o := surveyed()
		if o == nil || o.Failure == nil { // its report will say that it does not repeat
			break
		}
		if bug.NeedsNoFault {
			if w, ok := bug.waiverFor(p, r.Task, o); ok {
				past := waiving(r.Task, w)
				return &explanation{bug: i, past: past, without: past}
			}
			continue
		}
		if bug.Telltales != nil && !o.HasTaken(bug.Telltales()) {
			continue
		}
		harmsMore := func(hit faults.Hit) bool { return bug.harmsMore(p, r.Task, o, hit) }
		hits := slices.DeleteFunc(bug.hitsIn(o, next), harmsMore)
		if len(hits) == 0 || !bug.suffices(p, r.Task, o, hits[len(hits)-1].At) {
			continue
		}
		e := &explanation{i, waiving(r.Task, bug.waiver(r.Failure)), forOtherFaults(r.Task), hits}
		for _, hit := range hits {
			e.without.Withheld = append(slices.Clip(e.without.Withheld), hit.Line())
		}
		return e
	}
	return nil
}

// unobserved returns a task for the same run that takes no notes.
func unobserved(t pool.Task) pool.Task {
	t.Steps, t.Compare = nil, nil
	t.Record, t.Cover, t.Brief = false, false, false
	t.ListCallSites = nil
	return t
}

// suffices reports whether a world still shows the bug without the faults that begin after some time, unless the bug
// needs them. If not, the world has another bug, such as one in the recovery from the known fault.
func (b Bug) suffices(p pool.Pool, t pool.Task, o *pool.Outcome, after time.Duration) bool {
	d := o.Detail()
	needed := faultsUntil(d, after, func(f faults.Fault) bool {
		return slices.ContainsFunc(b.Cause.Forms(), func(c *plan.Cause) bool { return c.Needs(f.Class()) })
	})
	if len(needed) == len(d.Case.Faults) {
		return true
	}
	t = asPlanned(unobserved(t), d.Case)
	t.Faults = needed
	fewer := pool.Run(p, t)
	return fewer != nil && samebug.CoversSymptom(b.Failure, fewer.Failure)
}

// asPlanned returns a task with the faults and operations that its run has drawn, so that a seed gets the verdict of
// its plan.
func asPlanned(t pool.Task, drawn plan.Case) pool.Task {
	t.Given, t.Faults = true, drawn.Faults
	t.Chosen, t.Ops = drawn.Chosen, drawn.Ops
	return t
}

// Exceeds reports whether the last run has the failure of a file, but names a value that the file does not cover.
func (r Remainder) Exceeds(file string) bool {
	return r.Failure != nil && slices.ContainsFunc(r.Task.Waived, func(w results.Waiver) bool {
		return w.Key == r.Failure.Key && w.File == file && w.IsLimited()
	})
}

// PlainCase returns a case for the last run that lists its faults, and so needs no option to leave any out.
func (r Remainder) PlainCase() plan.Case {
	c := r.Task.Case
	c.Given, c.Faults = true, nil
	for _, f := range r.Detail().Case.Faults {
		if rest, ok := f.Without(r.Task.Withheld); ok {
			c.Faults = append(c.Faults, rest)
		}
	}
	return c
}
