package serial

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// This file has the reasons for which a reading may pass, although no serial order at the usual
// pace explains it. Others have files of their own: an error with the status 200 (responses.go), the
// attempts of a job queue (bookkeeping.go), leases and caches (leases.go), the order of a map
// (lists.go), and age (aging.go).
// For each exemption, there is a similar bug that must still fail, in package test/bugs/effects or
// in aging_test.go.

// harmlessResponses are the reasons why responses may differ from the responses of an order whose data is right.
var harmlessResponses = []func(j *judge, o order, differences []compare.Difference) bool{
	(*judge).sawOtherCommit,
	(*judge).isReplayed,
	(*judge).showsProgress,
}

// sawOtherCommit holds if both of two concurrent requests succeed without faults too. Each may then read its result
// back after the commit of the other.
func (j *judge) sawOtherCommit(o order, differences []compare.Difference) bool {
	if !j.concurrent() || differences[0].Link != nil {
		return false
	}
	if slices.ContainsFunc(differences, j.isOthersResponse) || slices.ContainsFunc(differences, j.changesConstant) {
		return false
	}
	if slices.ContainsFunc(differences, func(d compare.Difference) bool { return j.namesOthersRow(o, d) }) {
		return false
	}
	return j.overruled(o, Accepted) == nil
}

// namesOthersRow reports whether a response has the key of one new row in the place of another's. A counter that can't
// be moved, such as that of SQLite, gives the same keys in all runs, so they are not followed as ids.
func (j *judge) namesOthersRow(o order, d compare.Difference) bool {
	byColumn := writtenKeys(j.model.WithKeys(j.reference(o.script).Changes[j.stage]))
	for _, column := range d.Columns {
		got, want := wordsIn(d.Got.Masked, column), wordsIn(d.Want.Masked, column)
		onlyGot, onlyWanted := state.Subtract(got, want, strings.Clone), state.Subtract(want, got, strings.Clone)
		for _, keys := range byColumn {
			isKey := func(word string) bool { return keys[word] }
			if slices.ContainsFunc(onlyGot, isKey) && slices.ContainsFunc(onlyWanted, isKey) {
				return true
			}
		}
	}
	return false
}

func wordsIn(row state.Row, column string) []string {
	value, _ := row.Value(column)
	return strings.FieldsFunc(value, separatesValues)
}

// writtenKeys returns, for each column of a key, the words that a run has written there. If the key of a table is not
// known, any column may be it.
func writtenKeys(run state.Changes) map[place]map[string]bool {
	all := make(map[place]map[string]bool)
	for _, table := range run.Only(state.Stored) {
		for _, c := range table.Changes {
			for _, cell := range c.Written() {
				if len(table.Key) > 0 && !slices.Contains(table.Key, cell.Column) {
					continue
				}
				at := place{table.ID(), cell.Column}
				if all[at] == nil {
					all[at] = make(map[string]bool)
				}
				for word := range strings.FieldsFuncSeq(cell.Value, separatesValues) {
					all[at][strings.TrimPrefix(word, table.Name+"-")] = true // SQLite's row 3 is read as tags-3
				}
			}
		}
	}
	return all
}

// changesConstant reports whether a response differs in a field that has one value in all serial orders. The other
// request does not decide that field, so its commit explains nothing.
func (j *judge) changesConstant(d compare.Difference) bool {
	if d.Later != 0 {
		return false
	}
	return slices.ContainsFunc(d.Fields(), func(column string) bool {
		var all []string
		for _, response := range j.serialResponses() {
			if response[0].Table.ID() == d.Table().ID() {
				all = append(all, strings.Join(valuesIn(response, column), "\xff"))
			}
		}
		return len(distinct(all)) <= 1 && !j.isAhead(d, column)
	})
}

// serialResponses returns the responses that are compared in all allowed orders, each as a row and its elements.
func (j *judge) serialResponses() (all [][]*compare.Row) {
	for _, o := range j.allowed {
		_, wanted := j.responsesIn(o)
		for _, c := range wanted {
			if rows := j.model.Rows(j.withResponses(nil, j.reference(o.script).Began, []Call{c})); rows != nil {
				all = append(all, rows)
			}
		}
	}
	return all
}

// valuesIn returns the masked values of a column in some rows, in order.
func valuesIn(rows []*compare.Row, column string) (values []string) {
	for _, row := range rows {
		if value, ok := row.Value(column); ok {
			values = append(values, value)
		}
	}
	slices.Sort(values)
	return values
}

// isOthersResponse reports whether a response has a value that only the other client gets in the serial orders. That is
// harmless if both requests update one row, unless it is that client's own input.
func (j *judge) isOthersResponse(d compare.Difference) bool {
	inputs := slices.Compact(j.inputs())
	if d.Got == nil || len(inputs) != 2 {
		return false
	}
	other := inputs[0]
	if caller, _ := d.Got.Raw.Value(callerColumn); j.caller(other) == caller {
		other = inputs[1]
	}
	for _, column := range d.Fields() {
		value, _ := d.Got.Masked.Value(column)
		if !slices.Equal(j.callersWith(column, value), []string{j.caller(other)}) {
			continue
		}
		isInput := slices.Contains(strings.FieldsFunc(value, separatesValues), other.Value(len(j.Actions)))
		if isInput || !j.profile.updateSameRow(inputs[0].Action, inputs[1].Action) {
			return true
		}
	}
	return false
}

func separatesValues(c rune) bool { return c != '-' && !unicode.IsLetter(c) && !unicode.IsDigit(c) }

// callersWith returns those whose response has a masked value in some allowed order.
func (j *judge) callersWith(column, value string) (callers []string) {
	for _, response := range j.serialResponses() {
		if slices.Contains(valuesIn(response, column), value) {
			caller, _ := response[0].Raw.Value(callerColumn)
			callers = append(callers, caller)
		}
	}
	return distinct(callers)
}

// isReplayed holds if an idempotent request was accepted twice for its one effect. Both calls are one request to the
// client, so nothing was promised twice.
func (j *judge) isReplayed(_ order, differences []compare.Difference) bool {
	inputs := j.inputs()
	isRepeat := len(inputs) == 2 && inputs[0] == inputs[1]
	if !isRepeat || !j.concurrent() || !j.Actions[inputs[0].Action].Idempotent {
		return false
	}
	return differences[0].Link == nil && !slices.ContainsFunc(differences, lacksAmount)
}

// lacksAmount reports whether a response has a zero in the place of another number, as a placeholder has.
func lacksAmount(d compare.Difference) bool {
	return slices.ContainsFunc(d.Columns, func(column string) bool {
		got := d.Got.Number(column)
		return got != nil && got.Sign() == 0
	})
}

// showsProgress holds if responses differ only in that they are ahead. A handler that is held up may
// read its order back when that has been shipped already.
func (j *judge) showsProgress(_ order, differences []compare.Difference) bool {
	for _, d := range differences {
		if d.Fields() == nil || d.Link != nil || d.Later != 0 {
			return false
		}
		if slices.ContainsFunc(d.Fields(), func(column string) bool { return !j.isAhead(d, column) }) {
			return false
		}
	}
	return true
}

// isAhead reports whether a field of a response has the value that the request's work leaves in a column of the same
// name. A number never counts, since it may as well be a stale balance.
func (j *judge) isAhead(d compare.Difference, column string) bool {
	if d.Got == nil {
		return false
	}
	value, _ := d.Got.Masked.Value(column)
	if !compare.IsSet(value) || d.Got.Number(column) != nil {
		return false
	}
	isFinal := func(c state.Cell) bool { return c.Value == value && fieldName(c.Column) == fieldName(column) }
	hasIt := func(row *compare.Row) bool { return slices.ContainsFunc(row.Masked, isFinal) }
	leavesIt := func(e compare.Difference) bool {
		return e.Got != nil && (hasIt(e.Got) || slices.ContainsFunc(e.Elements, hasIt))
	}
	return slices.ContainsFunc(j.inputs(), func(input Input) bool {
		return slices.ContainsFunc(j.profile.effects(input.Action), leavesIt)
	})
}

// abandoning returns an order that agrees with a reading although it lacks accepted calls, or nil. It may lack one
// for each row by which the program says that it has given up.
func (j *judge) abandoning(got state.Changes, diff comparison) *order {
	abandoned := func(changes state.Changes) int {
		if j.history.Scenario.Stored { // the reading may lack the results of GET requests
			changes = changes.Only(state.Stored)
		}
		return j.model.Ignore.Abandoned(j.model.WithKeys(changes))
	}
	for _, o := range j.forbidden {
		lacking := len(slices.Compact(inputsOfCalls(o.lacks)))
		if lacking == 0 || abandoned(got) < lacking || j.overruled(o, Refused) != nil {
			continue
		}
		if abandoned(got)-abandoned(j.reference(o.script).Changes[j.stage]) >= lacking && diff(got, o) == nil {
			return &o
		}
	}
	return nil
}

// warningsOfPace says so if only requests without a pause between them explain a reading.
func (j *judge) warningsOfPace(got state.Changes, o order) []string {
	names := ignoreEntries(j.diff(got, o.usual()))
	if o.pace != backToBack || names == nil {
		return nil
	}
	return []string{fmt.Sprintf("even without faults, the pause between %s decides the result in %s, which may be a race",
		source.List(j.names(o.inputs())), source.List(names))}
}

// checkPauses makes sure that what goes wrong after a skip does so only because the nodes were paused, as when a leader
// exits that has lost its lease. If a process also ends in a run without skips, or a request hangs, that run fails the test.
func (s *Spec) checkPauses(p *profile) {
	const maxRunTime = 3 * time.Hour
	for _, t := range p.allTrials() {
		_, with := t.scripts()
		unpaused := with
		unpaused.Ending, unpaused.RunFor = Unpaused, maxRunTime
		if s.reference(with).Hangs && !p.hangs {
			p.hangs = true
			s.need(unpaused)
		}
		exploring := with
		exploring.Ending = Exploring
		exits := s.reference(exploring).Exits
		for _, node := range slices.Sorted(maps.Keys(exits)) {
			if !slices.Contains(p.exits, node) {
				p.exits = append(p.exits, node)
				unpaused.RunFor = min(exits[node], maxRunTime) + time.Minute
				s.need(unpaused)
			}
		}
	}
}
