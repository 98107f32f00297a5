package search

import (
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// No world can avoid a bug that needs no fault, so it goes past the failures of that bug. This file decides which
// failures those are, by comparing what they name with the twins of their world, which have its seed and no faults.

func waiving(t pool.Task, w results.Waiver) pool.Task {
	t.Waived = append(slices.Clip(t.Waived), w)
	return t
}

// forOtherFaults returns a task without the waivers that hold only for its present faults. With others, a bug that
// needs none may name other values.
func forOtherFaults(t pool.Task) pool.Task {
	t.Waived = slices.DeleteFunc(slices.Clone(t.Waived), func(w results.Waiver) bool { return len(w.Only) > 0 })
	return t
}

// isWaived reports whether a task goes past all failures with some key.
func isWaived(t pool.Task, key uint64) bool {
	return slices.ContainsFunc(t.Waived, func(w results.Waiver) bool { return w.Key == key && !w.IsLimited() })
}

// waiver returns what lets a world go past a failure of the bug.
func (b Bug) waiver(f *results.Failure) results.Waiver {
	goesOn := b.IsAccepted && b.NeedsNoFault
	return results.Waiver{Key: f.Key, Limit: b.Limit, Words: wordsOf(f), File: b.File, GoesOn: goesOn}
}

// wordsOf returns what a failure says that is no value.
func wordsOf(f *results.Failure) results.Values {
	return results.ValuesIn(strings.Join(f.Signature, " "))
}

// ValuesByFile returns what a run has named, by the files of the bugs that it went past. If it has several waivers for
// one failure, the earlier ones were too narrow, so the values count for the last.
func ValuesByFile(t pool.Task, o *pool.Outcome) map[string]results.Values {
	last := make(map[uint64]results.Waiver)
	for _, w := range t.Waived {
		last[w.Key] = w
	}
	byFile := make(map[string]results.Values)
	for key, w := range last {
		byFile[w.File] = byFile[w.File].With(o.Waived[key].Without(w.Words))
	}
	return byFile
}

// waiverFor returns what takes a bug that needs no fault out of a failing world, if the failure may be that bug's.
func (b Bug) waiverFor(p pool.Pool, t pool.Task, o *pool.Outcome) (_ results.Waiver, ok bool) {
	w := b.waiver(o.Failure)
	d := o.Detail()
	if isWaived(t, w.Key) { // the world can't go past it
		return w, false
	}
	if b.NewSteady != nil && b.Limit.Count > 0 {
		w.Barred = b.NewSteady(w.Key, b.Limit.Steady.With(w.Words))
	}
	if b.Twins == nil || len(d.Begun) == 0 {
		return w, b.suffices(p, t, o, -1)
	}
	whole := runPast(p, unobserved(t), w.Key)
	named := whole.Waived[w.Key]
	b.Twins.choose(t.Case, d.Case, w.Key, whole.UsedValues)
	switch usual, areAll := b.Twins.collect(p, named); {
	case usual != nil && usual.Includes(named):
	case areAll:
		w.Only = usual
		return w, true
	case b.Twins.values(p, 0) == nil: // the values are a matter of chance, and the world passes without its faults
		return w, false
	}
	// The bug may have named each of these values by chance. But chance does not name the same one in every schedule.
	t = asPlanned(unobserved(t), d.Case)
	if caused := b.Twins.causedByFaults(p, t, named.Without(w.Words)); len(caused) > 0 {
		w.Only = named.Without(caused).With(w.Words)
	}
	return w, true
}

// Twins remembers what the twins of the latest world have named, since the worlds of a sweep share them. Each twin has
// another schedule. The zero value is ready for use.
type Twins struct {
	first pool.Task
	key   uint64
	named []results.Values
}

// choose turns to the twins of a case, and to the failures with some key. Drawn is what the case has led to. Faults
// cause retries and probes, so the twins write on until they have used as many values as their world.
func (ts *Twins) choose(c, drawn plan.Case, key uint64, usedValues int64) {
	const step = 16 // similar worlds still share their twins
	c = c.Clone()
	c.Chosen, c.Ops = drawn.Chosen, drawn.Ops // a fault may have turned the clients to other keys
	c.Until, c.Haste = 0, plan.Haste{}
	c.Given = true
	c.Faults = slices.DeleteFunc(slices.Clone(drawn.Faults), func(f faults.Fault) bool { return !f.Spec().Setting })
	first := pool.Task{Case: c}
	first.FewestValues = (usedValues + step - 1) / step * step
	if key != ts.key || !reflect.DeepEqual(first, ts.first) {
		*ts = Twins{first: first, key: key}
	}
}

// values returns what a twin names, or nil if it has no such failure. The earlier twins have run.
func (ts *Twins) values(p pool.Pool, i int) results.Values {
	if i == len(ts.named) {
		t := ts.first
		if i > 0 {
			t.Luck, t.FIFO = t.Luck+uint64(i), false
		}
		ts.named = append(ts.named, valuesIn(p, t, ts.key))
	}
	return ts.named[i]
}

const (
	// settledAfter is how many failing twins in a row have to name nothing new, before a value counts as needing a
	// fault. If so many twins pass from the start, the bug counts as absent from their world.
	settledAfter = 16
	// maxAdditions is how many twins may name something new, before the values count as a matter of chance.
	maxAdditions = 4
	// maxTwins is enough for a bug that shows in a quarter of the schedules. A rarer one leaves most worlds to others.
	maxTwins = 96
)

// collect returns what the twins name, and stops once that includes some wanted values. It reports whether it has
// found all that the bug names without faults.
func (ts *Twins) collect(p pool.Pool, wanted results.Values) (usual results.Values, areAll bool) {
	additions, repeats := 0, 0
	for i := range maxTwins {
		switch values := ts.values(p, i); {
		case values == nil:
		case usual.Includes(values):
			repeats++
		default:
			usual = usual.With(values)
			additions, repeats = additions+1, 0
		}
		switch {
		case usual == nil && i < settledAfter:
		case usual == nil, usual.Includes(wanted), additions > maxAdditions:
			return usual, false
		case repeats == settledAfter:
			return usual, true
		}
	}
	return usual, false
}

// causedByFaults returns those of some values that a world names whatever its schedule, unlike its twins.
func (ts *Twins) causedByFaults(p pool.Pool, t pool.Task, values results.Values) results.Values {
	const fewestSchedules, mostSchedules = 8, 2000
	if first := ts.values(p, 0); slices.Equal(first, ts.values(p, 1)) { // the known bug does not seem to vary
		values = values.Without(first)
	}
	t.Until, t.FIFO = 0, false
	for schedules := 1; len(values) > 0; schedules++ {
		t.Luck++
		values = values.Within(valuesIn(p, t, ts.key))
		if schedules < fewestSchedules {
			continue
		}
		needed := func(value uint32) float64 { return ts.schedulesToBlame(p, value, max(schedules/2, settledAfter)) }
		values = slices.DeleteFunc(values, func(value uint32) bool { return needed(value) > mostSchedules })
		mayBeChance := func(value uint32) bool { return needed(value) > float64(schedules) }
		if caused := slices.DeleteFunc(slices.Clone(values), mayBeChance); len(caused) > 0 {
			return caused
		}
	}
	return nil
}

// schedulesToBlame returns in how many schedules in a row the known bug alone would hardly name a value, to judge by
// some twins. It gets two chances in each, since a fault may have a write sent again.
func (ts *Twins) schedulesToBlame(p pool.Pool, value uint32, twins int) float64 {
	const negligible = 1e-4
	sparing := 0.0
	for i := range twins {
		if !slices.Contains(ts.values(p, i), value) {
			sparing++
		}
	}
	spared := (sparing - math.Sqrt(sparing)) / float64(twins) // less one standard deviation
	if spared == 0 {
		return math.Inf(1)
	}
	return math.Log(negligible) / math.Log1p(-spared*spared)
}

// valuesIn returns what a world's failures with some key name.
func valuesIn(p pool.Pool, t pool.Task, key uint64) results.Values {
	return runPast(p, t, key).Waived[key]
}

// runPast runs a world past the failures with some key, and past all others. The outcome is empty if that fails.
func runPast(p pool.Pool, t pool.Task, key uint64) results.Outcome {
	t = waiving(t, results.Waiver{Key: key, GoesOn: true})
	for range maxSubtracted {
		o := pool.Run(p, t)
		switch {
		case o == nil:
			return results.Outcome{}
		case o.Failure == nil, isWaived(t, o.Failure.Key):
			return o.Outcome
		}
		t = waiving(t, results.Waiver{Key: o.Failure.Key})
	}
	return results.Outcome{}
}
