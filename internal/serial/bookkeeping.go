package serial

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A program that has to try again often notes that: it counts the attempts, keeps the last error, or adds a row to a
// log. Nothing is lost or done twice, but the data differs from a fault-free run. In a job queue, such
// bookkeeping passes. Anywhere else only the team can tell it from a bug, so the report offers to ignore it.

// compare returns how a run differs from a reference, apart from the attempts that job queues have recorded.
func (j *judge) compare(got, want state.Changes) []compare.Difference {
	if all, _ := j.compareAttempts(got, want); all != nil {
		return all
	}
	return j.oldOrders(got, want)
}

// compareAttempts is like [judge.compare], but also returns the columns that it has left out.
func (j *judge) compareAttempts(got, want state.Changes) (all []compare.Difference, columns []string) {
	all = j.model.Diff(got, want)
	var queues []string
	for _, d := range all {
		if countsAttempt(d) && j.isQueue(d.Table()) {
			queues = append(queues, d.Table().ID())
		}
	}
	if queues == nil {
		return all, nil
	}
	for range 2 { // times are compared only once all else in their rows agrees
		for _, queue := range queues {
			isElsewhere := func(d compare.Difference) bool { return d.Table().ID() != queue }
			own := slices.DeleteFunc(slices.Clone(all), isElsewhere)
			if !slices.ContainsFunc(own, func(d compare.Difference) bool { return !j.recordsAttempts(d) }) {
				columns = append(columns, ignoreEntries(own)...)
			}
		}
		if columns == nil {
			break
		}
		all = j.model.WithIgnore(slices.Concat(j.model.Ignore, columns)).Diff(got, want)
	}
	return all, distinct(columns)
}

// recordsAttempts reports whether a row of a job queue differs only in what further attempts leave behind.
func (j *judge) recordsAttempts(d compare.Difference) bool {
	switch {
	case d.Later > 0: // the pause before an attempt grows with the time that has passed
		return d.Later <= 2*j.elapsed()
	case d.IsOfElement(): // as in a list of errors, or of the workers that have tried
		return d.Want == nil && !j.hasAmount(d.Got)
	case d.Columns == nil, !onlyAdds(d):
		return false
	}
	return !slices.ContainsFunc(d.Columns, func(column string) bool {
		by := change(d, column)
		return by != nil && j.exceedsAttempts(by, d.Got.Seen(column))
	})
}

// hasAmount reports whether a row has a number that is no time, and is too large to count attempts.
func (j *judge) hasAmount(row *compare.Row) bool {
	return slices.ContainsFunc(row.Masked, func(c state.Cell) bool {
		n := row.Number(c.Column)
		if n == nil || compare.Times(c.Value, j.options.Start) != nil {
			return false
		}
		return j.exceedsAttempts(n.Abs(n), row.Seen(c.Column))
	})
}

func (j *judge) exceedsAttempts(n *big.Rat, until time.Time) bool {
	return n.Cmp(big.NewRat(int64(j.maxAttempts(until)), 1)) > 0
}

// elapsed returns how long the world had lasted at its latest reading.
func (j *judge) elapsed() time.Duration {
	if len(j.history.Work) == 0 {
		return 0
	}
	return j.history.Work[len(j.history.Work)-1].Until.Sub(j.history.Began)
}

// maxAttempts returns how many further attempts the faults of the world can have caused until some time. A fault may
// cut one short, and any other needs a call to be counted. So a refund of 4900 cents is no count of attempts.
func (j *judge) maxAttempts(until time.Time) int {
	calls := 0
	for _, work := range j.history.Work {
		if calls = work.Calls; !work.Until.Before(until) {
			break
		}
	}
	return j.history.Faults + calls
}

func (j *judge) warningsOfAttempts(got state.Changes, o order) []string {
	_, columns := j.compareAttempts(got, j.reference(o.script).Changes[j.stage])
	var warnings []string
	for _, column := range columns {
		warnings = append(warnings, fmt.Sprintf("%s may grow after faults, since it is in a job queue", column))
	}
	return warnings
}

// isQueue reports whether a request of the scenario uses a table as a job queue. It inserts a row, which changes after
// the response, and to which nothing refers. The row stands for work on something else: it names another row that the
// request has written, or it is deleted in the end.
func (j *judge) isQueue(table *state.Delta) bool {
	model := j.learn(j.profile.scripts, AfterHours)
	isTable := func(d compare.Difference) bool { return d.Table().ID() == table.ID() }
	for _, input := range slices.Concat(j.inputs(), j.history.Scenario.Finals) {
		if !slices.ContainsFunc(j.profile.effects(input.Action), isTable) {
			continue
		}
		t := j.profile.best(input.Action)
		_, with := t.scripts()
		done := j.result(with, AfterMinutes)
		if model.IsNamedIn(done, table.ID()) {
			return false
		}
		immediate := with
		immediate.Ending = Immediate
		for _, script := range immediate.variations(thoroughVariations) { // a quick worker may be done in some
			early := j.reference(script).Changes[AfterSteps]
			isUpdate := func(d compare.Difference) bool { return isTable(d) && d.Columns != nil && !d.Got.IsEarlier() }
			isWorkedOn := slices.ContainsFunc(model.DiffRows(done.Only(state.Stored), early), isUpdate)
			if isWorkedOn && (model.NamesOtherRow(early, table.ID()) || j.isDeletedInTheEnd(t, table)) {
				return true
			}
		}
	}
	return false
}

// isDeletedInTheEnd reports whether a table is rid of the rows of a trial after its last skip.
func (s *Spec) isDeletedInTheEnd(t *trial, table *state.Delta) bool {
	_, with := t.scripts()
	with.Ending = Exploring
	explored := s.reference(with).Explored
	hasRows := func(d *state.Delta) bool { return d.ID() == table.ID() && d.Written() != nil }
	model := s.learn(s.profile().scripts, AfterHours)
	return explored != nil && !slices.ContainsFunc(model.WithKeys(explored[len(explored)-1].Changes), hasRows)
}

// countsAttempt reports whether a new row has a higher count where the reference has 0 or 1.
func countsAttempt(d compare.Difference) bool {
	return d.Columns != nil && d.Link == nil && !d.Got.IsEarlier() &&
		slices.ContainsFunc(d.Columns, func(column string) bool { return isHigherCount(d, column) })
}

func isHigherCount(d compare.Difference, column string) bool {
	got, want := d.Got.Number(column), d.Want.Number(column)
	if got == nil || want == nil {
		return false
	}
	isFirst := want.Sign() == 0 || want.Cmp(big.NewRat(1, 1)) == 0
	return isFirst && got.IsInt() && got.Cmp(want) > 0
}

// onlyAdds reports whether a changed row has lost nothing. Each of its columns has a higher count, or more text. A new
// time or flag, as in deleted_at, needs such a count beside it.
func onlyAdds(d compare.Difference) bool {
	if d.IsBehindMasks() {
		return false
	}
	for _, column := range d.Columns {
		got, _ := d.Got.Masked.Value(column)
		want, _ := d.Want.Masked.Value(column)
		raw, _ := d.Got.Raw.Value(column)
		got, want = strings.Trim(got, "{}[]"), strings.Trim(want, "{}[]")
		isText := d.Got.Number(column) == nil && raw != "true" && raw != "t" && !compare.IsTime(raw)
		hasGrown := want == "" || d.Got.Number(column) == nil && strings.HasPrefix(got, want)
		if !isHigherCount(d, column) && !(hasGrown && (isText || countsAttempt(d))) {
			return false
		}
	}
	return true
}

// isBookkeeping reports whether a difference only adds to the program's own data, and repeats none of its effects.
func isBookkeeping(d compare.Difference) bool {
	switch {
	case d.Got == nil, d.Table().Sent:
		return false
	case d.Want == nil:
		return !d.Repeats && !d.Got.IsEarlier()
	}
	return onlyAdds(d)
}

// adviseIgnore gives a verdict the entries of Ignore that would hide it, if it is only about bookkeeping. These entries
// include the entries for the GET requests that show the same.
func (s *Spec) adviseIgnore(h History, v *Verdict) {
	if len(v.Findings) != 1 || v.Findings[0].Kind != results.NoSerialOrder || !v.Findings[0].Minor || v.DataIsRight() {
		return
	}
	last := h.Readings[len(h.Readings)-1]
	got := last.Changes
	if h.Results != nil {
		got = slices.Concat(got.Only(state.Stored), h.Results)
	}
	j := s.newJudge(h, last.Stage, thorough)
	all := j.diffWithResponses(got, j.nearest(got))
	entries := ignoreEntries(all)
	isCompared := func(d compare.Difference) bool { return !slices.Contains(entries, d.Table().Name) }
	if slices.ContainsFunc(all, func(d compare.Difference) bool { return !isBookkeeping(d) }) {
		return
	}
	for _, input := range j.inputs() {
		if effects := j.profile.effects(input.Action); effects != nil && !slices.ContainsFunc(effects, isCompared) {
			return // nothing would be left of this request
		}
	}
	v.Findings[0].Ignore = entries
	v.NeedsResults = h.Results == nil
}
