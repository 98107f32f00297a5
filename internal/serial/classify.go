package serial

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// findings names what is wrong with a reading that no allowed order explains.
func (j *judge) findings(got state.Changes) []Finding {
	nearest := j.withInterrupted(got, j.nearest(got))
	all := j.diff(got, nearest)
	if all == nil || j.overruled(nearest, Accepted) != nil && j.concurrent() {
		return []Finding{j.wrongResponses(got, nearest, all == nil)}
	}
	byKind := make(map[string][]compare.Difference)
	for _, d := range all {
		byKind[j.kindOf(d)] = append(byKind[j.kindOf(d)], d)
	}
	if f, ok := j.failingRead(all); ok {
		return []Finding{f}
	}
	if j.history.Scenario.Stored && all[0].Table().Origin == state.Read && byKind[results.DuplicatedEffect] == nil {
		f := j.finding(results.StaleRead, got, all, "the stored data is right")
		f.ofReads = true
		return []Finding{f}
	}
	if f, ok := j.brokenPromise(got, all); ok {
		return []Finding{f}
	}
	// A difference without a kind of its own is most often a consequence of the gravest one.
	var findings []Finding
	rest := byKind[results.NoSerialOrder]
	for _, kind := range []string{results.DuplicatedEffect, results.PartialEffect} {
		if own := byKind[kind]; own != nil {
			var done []compare.Difference
			if kind == results.PartialEffect {
				done = j.appliedPart(got, all)
			}
			f := j.finding(kind, got, elsewhereFirst(append(own, rest...), done), "")
			f.addOtherPart(done)
			findings, rest = append(findings, f), nil
		}
	}
	if findings == nil {
		f := j.finding(results.NoSerialOrder, got, rest, "")
		f.Minor = !j.concurrent()
		findings = append(findings, f)
	}
	return findings
}

// failingRead returns a finding if the first difference is that a GET request has no result at all. That is an outage,
// and says nothing of the data. But if only GET requests show the data, an error status may be due to wrong data.
func (j *judge) failingRead(all []compare.Difference) (_ Finding, ok bool) {
	table, sc := all[0].Table(), j.history.Scenario
	if table.Origin != state.Read || all[0].Got == nil {
		return Finding{}, false
	}
	f := Finding{Kind: results.NoRecovery, Signature: []string{table.Name}, ofReads: sc.Stored}
	switch status, _ := all[0].Got.Raw.Value(StatusColumn); {
	case status == "0":
		f.Headline = table.Name + " still gets no response"
	case sc.Stored && strings.HasPrefix(status, "5"):
		f.Headline = table.Name + " still gets the status " + status
	default:
		return Finding{}, false
	}
	f.marks = describeAll(f.Kind, all).marks
	f.Anomalies = []plan.Anomaly{j.Anomaly(f.Kind, sc, j.history.Interruptions > 0)}
	return f, true
}

// appliedPart returns the writes that an unacknowledged request did complete, if they are in other tables than
// the missing ones, or in only some of them. Examples are a mail about a row that was never committed,
// and an idempotency key that is reserved but has no result.
func (j *judge) appliedPart(got state.Changes, undone []compare.Difference) []compare.Difference {
	none := slices.IndexFunc(j.allowed, func(o order) bool { return o.inputs() == nil })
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

// wrongResponses returns the finding for responses that differ from the responses of an order.
func (j *judge) wrongResponses(got state.Changes, o order, dataIsRight bool) Finding {
	kind, all := results.NoSerialOrder, j.diffWithResponses(got, o)
	for _, isHarmless := range harmlessResponses {
		if dataIsRight && isHarmless(j, o, all) {
			kind = results.OverlappingResponses
		}
	}
	f := j.finding(kind, got, all, "")
	f.ofResponses = dataIsRight
	f.Minor = dataIsRight
	overruled := slices.DeleteFunc(j.overruled(o, Accepted), func(c Call) bool { return c.Use == Final })
	if len(overruled) > 0 && kind == results.NoSerialOrder && dataIsRight {
		i := slices.Index(o.calls, overruled[0])
		f.Headline = fmt.Sprintf("%s was accepted, but in a serial order it is refused: %s",
			j.list(overruled[:1]), source.FirstLine(j.response(o, i).Text))
		if inputs := j.inputs(); len(inputs) == 2 && inputs[0] == inputs[1] && !j.Actions[inputs[0].Action].Idempotent {
			f.Options = []string{"If a client can't be misled by that, list the request as an Action with Idempotent."}
		}
	}
	return f
}

// concurrent reports whether two writes of the scenario may overlap.
func (j *judge) concurrent() bool { return j.hasRace(j.history.Scenario, false) }

// hasRace reports whether a scenario has two requests that may overlap, or a request that overtakes a job. GET requests
// count only on request.
func (w *Workload) hasRace(sc *Scenario, withReads bool) bool {
	steps := slices.DeleteFunc(slices.Clone(sc.Steps), func(step Step) bool {
		return !step.IsSkip() && w.Actions[step.Action].Reads && !withReads
	})
	return len(steps) > 1 && slices.ContainsFunc(steps[1:], func(step Step) bool {
		return step.Start == plan.Overtaking || step.Start == plan.Together
	})
}

// inputs returns the inputs of the scenario's steps.
func (j *judge) inputs() []Input { return inputsOf(j.history.Scenario.Steps) }

// nearest returns the allowed order that is most like a state. A request that has had a part of its effect is compared
// with its whole effect, because that shows what is missing, however early it was interrupted.
func (j *judge) nearest(got state.Changes) order {
	best, least := j.allowed[0], -1
	for _, o := range j.allowed {
		all := j.diff(got, o)
		if least >= 0 && slices.ContainsFunc(all, func(d compare.Difference) bool { return j.isOfOmitted(o, d) }) {
			continue
		}
		if n := size(all) + len(j.diffWithResponses(got, o)); least < 0 || n < least {
			best, least = o, n
		}
	}
	return best
}

// isOfOmitted reports whether a difference from an order is in a table that only the requests outside of it write.
func (j *judge) isOfOmitted(o order, d compare.Difference) bool {
	if d.Columns != nil && !d.Got.IsEarlier() && d.Table().Origin == state.Stored { // in the new row of a final request
		return false
	}
	if o.inputs() == nil {
		return j.effectsOn(d.Table()) != nil
	}
	return j.profile.effectsOn(j.inputs(), d.Table()) != nil && j.profile.effectsOn(o.inputs(), d.Table()) == nil
}

// withInterrupted returns the order with which a state is compared, given the nearest one. If two calls write the same
// table, the first writes of an interrupted one look like extra rows or a duplicate of the other. It really lacks its
// last writes.
func (j *judge) withInterrupted(got state.Changes, nearest order) order {
	isSurplus := func(d compare.Difference) bool {
		kind := j.kindOf(d)
		return kind == results.DuplicatedEffect || kind != results.PartialEffect && d.Want == nil
	}
	if !slices.ContainsFunc(j.diff(got, nearest), isSurplus) {
		return nearest
	}
	for _, o := range j.allowed {
		if len(o.inputs()) > len(nearest.inputs()) && !slices.ContainsFunc(j.diff(got, o), isSurplus) {
			return o
		}
	}
	return nearest
}

// brokenPromise returns the finding for a state that would be right if a response had been another. A refused
// request breaks its promise with its first write, so the state may lack the others.
func (j *judge) brokenPromise(got state.Changes, all []compare.Difference) (_ Finding, ok bool) {
	for _, o := range j.forbidden {
		if j.diff(got, o) != nil {
			continue
		}
		if len(o.lacks) > 0 {
			return j.finding(results.LostEffect, got, all, "the server has accepted "+j.list(o.lacks)), true
		}
		return j.finding(results.RefusedButApplied, got, all, "the server has refused "+j.list(j.overruled(o, Refused))), true
	}
	if slices.ContainsFunc(all, j.isMissingWrite) {
		return Finding{}, false
	}
	isSurplus := func(d compare.Difference) bool { return !j.isMissingWrite(d) }
	for _, o := range j.forbidden {
		if len(o.lacks) == 0 && !slices.ContainsFunc(j.diff(got, o), isSurplus) {
			refused := j.list(j.overruled(o, Refused))
			return j.finding(results.RefusedButApplied, got, all, "the server has refused "+refused), true
		}
	}
	return Finding{}, false
}

func (j *judge) isMissingWrite(d compare.Difference) bool {
	return j.kindOf(d) == results.PartialEffect || slices.Contains(j.profile.multiples(j.inputs(), d), -1)
}

func (j *judge) list(calls []Call) string {
	return source.List(slices.Compact(j.names(inputsOfCalls(calls))))
}

// kindOf names one difference by what the requests do to its table when they are alone.
func (j *judge) kindOf(d compare.Difference) string {
	effects := j.effectsOn(d.Table())
	undone := slices.Contains(j.profile.multiples(j.inputs(), d), -1)
	switch {
	case effects == nil || d.Link != nil:
	case undone && j.concurrent(): // one has overwritten the other
	case j.profile.isDuplicate(j.inputs(), d), d.Repeats && slices.ContainsFunc(effects, isInsert):
		return results.DuplicatedEffect
	case d.IsOfElement() && j.concurrent(): // likewise, since a list is written as a whole
	case undone, d.Got == nil:
		return results.PartialEffect
	case d.Want == nil && slices.ContainsFunc(effects, func(e compare.Difference) bool { return e.Got == nil }):
		return results.PartialEffect // the row should have been deleted
	case d.Want != nil && !j.concurrent() && fallsShort(d):
		return results.PartialEffect
	}
	return results.NoSerialOrder
}

// fallsShort reports whether a changed row lacks a value or an order that it should have got. A higher count and
// an additional text are the traces of extra work instead.
func fallsShort(d compare.Difference) bool {
	return d.Reordered || slices.ContainsFunc(d.Columns, func(column string) bool {
		want, _ := d.Want.Masked.Value(column)
		by := change(d, column)
		return want != "" && (by == nil || by.Sign() < 0)
	})
}

// effectsOn returns what the requests and the jobs of the scenario do to a table.
func (j *judge) effectsOn(t *state.Delta) []compare.Difference {
	effects := j.profile.effectsOn(j.inputs(), t)
	if Skipped(j.history.Scenario.Steps) == 0 {
		return effects
	}
	ofJobs := j.model.Diff(j.reference(j.allowed[0].script).Changes[j.stage], nil)
	return append(effects, slices.DeleteFunc(ofJobs, func(e compare.Difference) bool { return e.Table().ID() != t.ID() })...)
}

// effectsOn returns what some requests do to a table.
func (p *profile) effectsOn(inputs []Input, t *state.Delta) (effects []compare.Difference) {
	for _, input := range inputs {
		for _, e := range p.effects(input.Action) {
			if e.Table().ID() == t.ID() {
				effects = append(effects, e)
			}
		}
	}
	return effects
}

// isDuplicate reports whether a difference is an effect of one of some requests, once more.
func (p *profile) isDuplicate(inputs []Input, d compare.Difference) bool {
	effects := p.effectsOn(inputs, d.Table())
	postpones := func(e compare.Difference) bool { return e.Later > 0 && meet(d, e) }
	if d.Later > 0 && slices.ContainsFunc(effects, postpones) {
		return true
	}
	inserts := slices.ContainsFunc(effects, isInsert)
	isMultiple := func(column string) bool { // of an amount in a new row; a count from 1 to 2 may be one of attempts
		got, want := d.Got.Number(column), d.Want.Number(column)
		return got != nil && want != nil && want.Cmp(big.NewRat(2, 1)) > 0 && got.Cmp(want) > 0 && got.Quo(got, want).IsInt()
	}
	if inserts && (d.Repeats || slices.ContainsFunc(d.Columns, isMultiple)) {
		return true
	}
	return slices.ContainsFunc(p.multiples(inputs, d), func(n int64) bool { return n > 0 })
}

// multiples returns, for each number of a changed row that a request adds to, how many more times than
// wanted that has happened.
func (p *profile) multiples(inputs []Input, d compare.Difference) (times []int64) {
	for _, e := range p.effectsOn(inputs, d.Table()) {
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

func isInsert(d compare.Difference) bool { return d.Want == nil }

// meet reports whether two differences may be about the same column.
func meet(a, b compare.Difference) bool {
	one, other := a.Fields(), b.Fields()
	common := slices.ContainsFunc(one, func(column string) bool { return slices.Contains(other, column) })
	return a.Table().ID() == b.Table().ID() && (common || one == nil || other == nil)
}

// touches reports whether a difference may be about the same column as one of some others.
func touches(d compare.Difference, others []compare.Difference) bool {
	return slices.ContainsFunc(others, func(other compare.Difference) bool { return meet(d, other) })
}

// apartFrom returns what is left of some differences without the columns and rows that some others are about.
func apartFrom(all, others []compare.Difference) (left []compare.Difference) {
	for _, d := range all {
		isTouched := func(column string) bool {
			part := d
			part.Columns = []string{column}
			return touches(part, others)
		}
		if d.Columns == nil && !touches(d, others) {
			left = append(left, d)
		} else if d.Columns = slices.DeleteFunc(slices.Clone(d.Columns), isTouched); len(d.Columns) > 0 {
			left = append(left, d)
		}
	}
	return left
}
