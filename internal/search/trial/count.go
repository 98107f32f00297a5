package trial

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/variations"
)

// maxSymptoms is how many failing runs a trial keeps. The messages of one bug may all differ.
const maxSymptoms = 8

// count adds a run to a tally, and reports whether it has passed all checks.
func (t *Trial) count(n *tally, o *pool.Outcome) (passed bool) {
	n.Runs++
	if o.Divergence != "" {
		n.Other++
		t.objection = cmp.Or(t.objection, o.Divergence)
		return false
	}
	if o.Failure == nil {
		return ranAllChecks(o)
	}
	covers := func(earlier *pool.Outcome) bool {
		return samebug.CoversSymptom(earlier.Failure, o.Failure)
	}
	if len(t.failing) < maxSymptoms && !slices.ContainsFunc(t.failing, covers) {
		if t.worlds.Excuses(o) {
			return false
		}
		t.failing = append(t.failing, o)
	}
	switch {
	case t.file.is(o.Failure):
		n.Same++
		if t.same == nil || t.by.Wide && !n.Wide {
			t.same, t.by = o, n
		}
	case n.ID == plan.Schedules:
		n.Other++
		t.other = cmp.Or(t.other, o)
	default:
		n.Other++
		t.aside = cmp.Or(t.aside, o)
	}
	return false
}

// ranAllChecks reports whether a run without a failure had the chance to fail.
func ranAllChecks(o *pool.Outcome) bool {
	switch {
	case o.Skipped != "":
		return false
	case o.Halted: // an accepted failure has ended it early
		return false
	case o.Serial != nil && o.Serial.LeftOut != "": // its requests could not overlap
		return false
	}
	return true
}

// beyondTest reports whether a variation is a world that the test has not promised to pass. It has more
// faults than the storms allow, or it fails just as a world does whose clients do nothing. A check such
// as "some write has succeeded" fails for that reason when the few saved operations are moved.
func (t *Trial) beyondTest(o *pool.Outcome) bool {
	isDrawn := !o.Case.Given && !o.Case.Chosen // by the test itself
	switch {
	case variations.Exceeds(o, t.Base) && !isDrawn:
		return true
	case o.Failure == nil:
		return false
	case t.file.is(o.Failure): // nothing excuses the saved failure
		return false
	case len(o.Case.Ops) == 0, reflect.DeepEqual(o.Case.Ops, t.Base.Case.Ops): // no operation was moved
		return false
	}
	if t.idle == nil {
		c := t.Base.Case
		c.Given, c.Faults, c.Ops = true, nil, nil
		t.idle = t.run(pool.Task{Case: c})
	}
	return samebug.CoversSymptom(o.Failure, t.idle.Failure)
}

// Failing returns one failing run for each symptom. The run that is shown comes first, if it fails.
func (t *Trial) Failing() []*pool.Outcome {
	shown := t.Shown()
	if shown.Failure == nil {
		return t.failing
	}
	others := slices.DeleteFunc(slices.Clone(t.failing), func(o *pool.Outcome) bool {
		return samebug.CoversSymptom(shown.Failure, o.Failure)
	})
	return append([]*pool.Outcome{shown}, others...)
}

// OtherBug returns a failing variation that the test has promised to pass, or nil. It is asked when the
// saved failure has not occurred. A test that names its faults promises nothing about other times.
func (t *Trial) OtherBug() *pool.Outcome {
	allowsOtherTimes := !t.Base.Fit.Scripted && !t.Base.Fit.Exceeded
	for _, o := range t.failing {
		if !o.Case.Given || allowsOtherTimes {
			return o
		}
	}
	return nil
}

// RateOfSeeds returns how often new seeds show what an edit has left of the failure. A partial fix makes it rarer than
// the file says, so the next fix needs more runs to be trusted.
func (t *Trial) RateOfSeeds() plan.Rate {
	rate := t.file.Rate(plan.Seeds)
	for _, n := range t.tallies {
		fails := max(n.Same, 1)
		if n.ID == plan.Seeds && fails*rate.Of < rate.Fails*n.Runs {
			rate.Fails, rate.Of = fails, n.Runs
		}
	}
	return rate
}
