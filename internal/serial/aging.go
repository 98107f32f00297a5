package serial

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// Time changes data too: sessions expire, and jobs delete old rows. A world that faults have
// delayed is at another point of that than its reference. This file tells such differences from
// lost writes.

// deletedEarly returns the verdict on the first reading if all that was wrong there is in rows that live for only a few
// minutes, such as one-time codes. The references have lost such rows by the stage of the later readings.
func (s *Spec) deletedEarly(h History) Verdict {
	if h.Ending != Extended || h.Readings[0].Err != nil || h.Readings[1].Err != nil {
		return Verdict{}
	}
	first, second := h.Readings[0], h.Readings[1]
	if !s.judgeReading(h, second).DataIsRight() { // the references still have those rows
		return Verdict{}
	}
	first.Stage, second.Stage = AfterSteps, AfterSteps
	v, later := s.judgeReading(h, first), marksIn(s.judgeReading(h, second).Findings)
	v.Findings = s.withoutLateCleanup(h, v.Findings)
	// A row that was there at first has only expired while the world recovered from something else.
	if h.Earliest != nil && lacksRows(v.Findings) {
		atFirst := marksIn(s.judgeReading(h, Reading{Stage: AfterSteps, Changes: h.Earliest}).Findings)
		v.Findings = withoutMarks(v.Findings, func(m mark) bool { return m.missing && !slices.Contains(atFirst, m) })
	}
	for _, m := range marksIn(v.Findings) {
		if m.undeleted || !m.isDeletedIn(later) {
			return Verdict{}
		}
	}
	v.Findings = s.withoutExpired(h, s.withoutWorkInProgress(h, v.Findings))
	return v
}

// withoutWorkInProgress leaves out the wrong values of short-lived rows if the program has gone on to insert rows
// elsewhere. Such a row has been the task for that work, which was under way at the first reading.
func (s *Spec) withoutWorkInProgress(h History, findings []Finding) []Finding {
	if findings == nil {
		return nil
	}
	first, second := h.Readings[0].Changes.Only(state.Stored), h.Readings[1].Changes.Only(state.Stored)
	work := s.newJudge(h, AfterSteps, quick).model.DiffRows(second, first)
	return withoutMarks(findings, func(m mark) bool {
		isNewElsewhere := func(d compare.Difference) bool {
			return d.Want == nil && !d.Got.IsEarlier() && d.Table().FullName() != m.table
		}
		return m.column != "" && slices.ContainsFunc(work, isNewElsewhere)
	})
}

func lacksRows(findings []Finding) bool {
	return slices.ContainsFunc(marksIn(findings), func(m mark) bool { return m.missing })
}

// withoutAging leaves out the changes to earlier rows that time also brings without any request, as
// when a session expires. A world that faults have delayed may get there before its reference does.
// The last reading still compares them.
func (s *Spec) withoutAging(h History, findings []Finding) []Finding {
	if !slices.ContainsFunc(marksIn(findings), mark.mayBeAging) {
		return findings
	}
	var aging []mark
	idle := s.reference(idleScript(h.Scenario)).Changes[AfterHours]
	for _, d := range s.newJudge(h, AfterHours, quick).model.Diff(idle, nil) {
		aging = append(aging, marksOf(d)...)
	}
	return withoutMarks(findings, func(m mark) bool {
		withoutRequests := mark{spot: spot{table: m.table, column: m.column, missing: m.missing, unasked: true}}
		return m.mayBeAging() && withoutRequests.isAmong(aging)
	})
}

// withoutLateCleanup is like [Spec.withoutAging], for rows that the references lose within minutes too. A job that is
// held up while a request overtakes it may delete that request's row a round early. So if the earlier rows of a table
// are gone in such a world, its new rows may be gone as well.
func (s *Spec) withoutLateCleanup(h History, findings []Finding) []Finding {
	left := s.withoutAging(h, findings)
	if h.Scenario.Job == "" || !s.hasRace(h.Scenario, false) {
		return left
	}
	aged := slices.DeleteFunc(marksIn(findings), func(m mark) bool { return slices.Contains(marksIn(left), m) })
	return withoutMarks(left, func(m mark) bool {
		isCleaned := func(earlier mark) bool { return earlier.table == m.table && earlier.missing }
		return m.missing && slices.ContainsFunc(aged, isCleaned)
	})
}

// withoutExpired leaves out the missing rows that a fault-free run lacks too, if it is first read
// as late as the world was. A world waits for the work that a fault has held up, so a cleanup job
// may delete a row before any reading has seen it.
func (s *Spec) withoutExpired(h History, findings []Finding) []Finding {
	if h.Earliest == nil || !lacksRows(findings) {
		return findings
	}
	second := h.Readings[1]
	early, later := s.newJudge(h, AfterSteps, quick), s.newJudge(h, second.Stage, quick)
	var expired []mark
	for _, o := range later.allowed {
		if o.script.Variation != 0 {
			continue // it begins at another time than the world, so its jobs may too
		}
		if later.diff(second.Changes, o) != nil {
			continue // the lasting data shows that the world has not taken this order
		}
		expired = append(expired, early.expiredUnseen(o)...)
	}
	return withoutMarks(findings, func(m mark) bool { return m.missing && slices.Contains(expired, m) })
}

// expiredUnseen returns marks for what time has changed in the reference of an order, between its
// usual first reading and the world's. It leaves out each table in which the world then differs.
func (j *judge) expiredUnseen(o order) (marks []mark) {
	asLate := o.script
	asLate.Seed = j.history.Seed
	asLate.ReadAfter = j.history.EarliestAt.Sub(j.history.Began)
	aged := j.reference(asLate).Changes[AfterSteps]
	differences := j.compare(j.history.Earliest, aged)
	for _, d := range j.diff(aged, o) {
		inSameTable := func(other compare.Difference) bool { return other.Table().ID() == d.Table().ID() }
		if !slices.ContainsFunc(differences, inSameTable) {
			marks = append(marks, marksOf(d)...)
		}
	}
	return marks
}
