package serial

import (
	"math/big"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/worker"
)

// findings names what is wrong with a state that no allowed order explains.
func (j *judge) findings(got state.State) []Finding {
	nearest := j.nearest(got)
	all := j.diff(got, nearest)
	if overruled := j.overruled(nearest, Accepted); all == nil || overruled != nil && j.concurrent() {
		kind, responses := worker.NoSerialOrder, j.diffWithResponses(got, nearest)
		if all == nil && (j.mayOverlap(overruled, responses) || j.showsProgress(responses)) {
			kind = worker.OverlappingResponses
		}
		f := j.finding(kind, got, responses, "")
		f.Minor, f.ofResponses = all == nil, all == nil
		return []Finding{f}
	}
	byKind := make(map[string][]compare.Difference)
	for _, d := range all {
		byKind[j.kindOf(d)] = append(byKind[j.kindOf(d)], d)
	}
	if j.history.Scenario.Stored && all[0].Table().Origin == state.Read && byKind[worker.DuplicatedEffect] == nil {
		return []Finding{j.finding(worker.StaleRead, got, all, "the stored data is right")}
	}
	if f, ok := j.brokenPromise(got, all); ok {
		return []Finding{f}
	}
	// A difference without a kind of its own is most often a consequence of the gravest one.
	var findings []Finding
	rest := byKind[worker.NoSerialOrder]
	for _, kind := range []string{worker.DuplicatedEffect, worker.PartialEffect} {
		if own := byKind[kind]; own != nil {
			var done []compare.Difference
			if kind == worker.PartialEffect {
				done = j.partDone(got, all)
			}
			f := j.finding(kind, got, elsewhereFirst(append(own, rest...), done), "")
			f.addOtherPart(done)
			findings, rest = append(findings, f), nil
		}
	}
	if findings == nil {
		f := j.finding(worker.NoSerialOrder, got, rest, "")
		f.Minor = !j.concurrent()
		findings = append(findings, f)
	}
	return findings
}

// partDone returns what requests have done that need not have had any effect, if that is in other tables than
// what they have left undone, or in only some of them. Examples are a mail about a row that was never committed,
// and an idempotency key that is reserved but has no result.
func (j *judge) partDone(got state.State, undone []compare.Difference) []compare.Difference {
	none := slices.IndexFunc(j.allowed, func(o order) bool { return len(o.script.Steps) == 0 })
	if none < 0 {
		return nil
	}
	done := j.diff(got, j.allowed[none])
	own, others := ignoreEntries(done), ignoreEntries(undone)
	isSmaller := len(own) < len(others) && slices.Equal(distinct(slices.Concat(own, others)), others)
	overlaps := func(d compare.Difference) bool { return meet(d, done[0]) }
	if done != nil && !isSmaller && slices.ContainsFunc(undone, overlaps) {
		return nil
	}
	return done
}

// elsewhereFirst puts a difference first that is in another table than the first of some others.
func elsewhereFirst(all, others []compare.Difference) []compare.Difference {
	isElsewhere := func(d compare.Difference) bool { return others == nil || !meet(d, others[0]) }
	if i := slices.IndexFunc(all, isElsewhere); i > 0 {
		return slices.Concat(all[i:i+1], all[:i], all[i+1:])
	}
	return all
}

// mayOverlap reports whether responses may differ only because each of two requests has seen the commit of
// the other, or because a request was accepted twice for its one effect.
func (j *judge) mayOverlap(overruled []Call, all []compare.Difference) bool {
	steps := j.history.Scenario.Steps
	return j.concurrent() && all[0].Link == nil && (overruled == nil || steps[0] == steps[1])
}

// showsProgress reports whether responses differ only in that they are ahead. A handler that is held up may
// read its order back when that has been shipped already. Each such field has the value that the request's work
// leaves in a column of the same name. A number never counts, since it may as well be a stale balance.
func (j *judge) showsProgress(responses []compare.Difference) bool {
	field := func(column string) string {
		return strings.ToLower(strings.ReplaceAll(column[strings.LastIndexByte(column, '.')+1:], "_", ""))
	}
	final := make(map[state.Cell]bool)
	for _, step := range j.history.Scenario.Steps {
		for _, e := range j.study().effects[step.Request] {
			if e.Got == nil {
				continue
			}
			for _, c := range e.Got.Masked {
				final[state.Cell{Column: field(c.Column), Value: c.Value}] = true
			}
		}
	}
	return !slices.ContainsFunc(responses, func(d compare.Difference) bool {
		return d.Columns == nil || d.Link != nil || slices.ContainsFunc(d.Columns, func(column string) bool {
			value, _ := d.Got.Masked.Value(column)
			isFinal := final[state.Cell{Column: field(column), Value: value}]
			return !isFinal || !compare.IsSet(value) || d.Got.Number(column) != nil
		})
	})
}

// concurrent reports whether the scenario has two writes.
func (j *judge) concurrent() bool {
	steps := j.history.Scenario.Steps
	return len(steps) == 2 && !j.Requests[steps[0].Request].Reads && !j.Requests[steps[1].Request].Reads
}

// nearest returns the allowed order that is most like a state. A request that has had a part of its
// effect is compared with its whole effect, because that shows what is missing.
func (j *judge) nearest(got state.State) order {
	best, least := j.allowed[0], -1
	for _, o := range j.allowed {
		all := j.diff(got, o)
		begun := slices.ContainsFunc(all, func(d compare.Difference) bool {
			return j.study().effectsOn(j.history.Scenario.Steps, d.Table()) != nil
		})
		if least >= 0 && len(o.script.Steps) == 0 && begun {
			continue
		}
		if n := size(all) + len(j.diffWithResponses(got, o)); least < 0 || n < least {
			best, least = o, n
		}
	}
	return best
}

// brokenPromise returns the finding for a state that would be right if a response had been another.
func (j *judge) brokenPromise(got state.State, all []compare.Difference) (_ Finding, ok bool) {
	for _, o := range j.forbidden {
		if j.diff(got, o) != nil {
			continue
		}
		if len(o.lacks) > 0 {
			return j.finding(worker.LostEffect, got, all, "the server has accepted "+j.list(o.lacks)), true
		}
		return j.finding(worker.RefusedButApplied, got, all, "the server has refused "+j.list(j.overruled(o, Refused))), true
	}
	return Finding{}, false
}

func (j *judge) list(calls []Call) string {
	return source.List(slices.Compact(j.names(stepsOf(calls))))
}

// kindOf names one difference by what the requests do to its table when they are alone.
func (j *judge) kindOf(d compare.Difference) string {
	st, steps := j.study(), j.history.Scenario.Steps
	effects := st.effectsOn(steps, d.Table())
	undone := slices.Contains(st.multiples(steps, d), -1)
	switch {
	case effects == nil || d.Link != nil:
	case undone && j.concurrent(): // one has overwritten the other
	case st.repeats(steps, d):
		return worker.DuplicatedEffect
	case undone, d.Got == nil:
		return worker.PartialEffect
	case d.Want == nil && slices.ContainsFunc(effects, func(e compare.Difference) bool { return e.Got == nil }):
		return worker.PartialEffect // the row should have been deleted
	case d.Want != nil && !j.concurrent() && fallsShort(d):
		return worker.PartialEffect
	}
	return worker.NoSerialOrder
}

// fallsShort reports whether a changed row lacks a value that it should have got. A higher count and
// an additional text are the traces of extra work instead.
func fallsShort(d compare.Difference) bool {
	return slices.ContainsFunc(d.Columns, func(column string) bool {
		want, _ := d.Want.Masked.Value(column)
		by := change(d, column)
		return want != "" && (by == nil || by.Sign() < 0)
	})
}

// effectsOn returns what some steps do to a table.
func (st *study) effectsOn(steps []Step, t *state.Table) (effects []compare.Difference) {
	for _, step := range steps {
		for _, e := range st.effects[step.Request] {
			if e.Table().ID() == t.ID() {
				effects = append(effects, e)
			}
		}
	}
	return effects
}

// repeats reports whether a difference is an effect of one of some steps, once more.
func (st *study) repeats(steps []Step, d compare.Difference) bool {
	inserts := slices.ContainsFunc(st.effectsOn(steps, d.Table()), isInsert)
	isMultiple := func(column string) bool { // of an amount in a new row; a count from 1 to 2 may be one of attempts
		got, want := d.Got.Number(column), d.Want.Number(column)
		return got != nil && want != nil && want.Cmp(big.NewRat(2, 1)) > 0 && got.Cmp(want) > 0 && got.Quo(got, want).IsInt()
	}
	if inserts && (d.Repeats || slices.ContainsFunc(d.Columns, isMultiple)) {
		return true
	}
	return slices.ContainsFunc(st.multiples(steps, d), func(n int64) bool { return n > 0 })
}

// multiples returns, for each number of a changed row that a step adds to, how many more times than
// wanted that has happened.
func (st *study) multiples(steps []Step, d compare.Difference) (times []int64) {
	for _, e := range st.effectsOn(steps, d.Table()) {
		for _, column := range d.Columns {
			if !slices.Contains(e.Columns, column) || !sameApartFrom(e.Columns, e.Got, d.Want) {
				continue
			}
			off, step := change(d, column), change(e, column)
			if off == nil || step == nil || step.Sign() == 0 {
				continue
			}
			if n := new(big.Rat).Quo(off, step); n.IsInt() {
				times = append(times, n.Num().Int64())
			}
		}
	}
	return times
}

func sameApartFrom(columns []string, a, b *compare.Row) bool {
	return !slices.ContainsFunc(a.Differing(b), func(name string) bool { return !slices.Contains(columns, name) })
}

// change returns by how much a number in a changed row exceeds the wanted one, or nil if either is none.
func change(d compare.Difference, column string) *big.Rat {
	got, want := d.Got.Number(column), d.Want.Number(column)
	if got == nil || want == nil {
		return nil
	}
	return got.Sub(got, want)
}
