package serial

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// The references of a deploy have its migration too, so no comparison with them shows what that loses. This file compares
// the data of one reference before and after its upgrade.

// A migration has the readings that show what an upgrade does to the data of a request.
type migration struct {
	request string
	model   *compare.Model
	// before and after are around the upgrade. In fresh, the new release has served the request itself.
	before, after, fresh state.Changes
}

// A loss is a difference that a migration has made, with a sentence about it.
type loss struct {
	differences []plan.Difference
	sentence    string
}

// lossesOfMigration returns a finding if the upgrade loses what the old release has stored for a request.
func (s *Spec) lossesOfMigration(sc *Scenario) []Finding {
	inOld, inNew := s.reference(deployed(sc, UpgradeLast)), s.reference(deployed(sc, UpgradeFirst))
	idle := s.reference(deployedIdly(sc))
	m := migration{
		request: s.Actions[sc.Steps[0].Action].Name, model: s.modelOfDeploy(sc, AfterSteps),
		before: s.withoutIgnored(inOld.BeforeUpgrade), after: s.withoutIgnored(inOld.Changes[AfterSteps]),
		fresh: s.withoutIgnored(inNew.Changes[AfterSteps]),
	}
	if s.missing != nil || inOld.Responses[0].Outcome != Accepted {
		return nil
	}
	losses := slices.Concat(
		m.lostEffects(s.withoutIgnored(idle.BeforeUpgrade), s.withoutIgnored(idle.Changes[AfterSteps])),
		m.lostWords(s.wordsSent(sc, inOld)),
		m.changedResults(),
		lostSequences(inOld.Lagging, inNew.Lagging),
	)
	if losses == nil {
		return nil
	}
	anomaly := plan.Anomaly{Kind: results.LostEffect, Request: m.request, With: plan.WithMigration}
	for _, l := range losses {
		anomaly = anomaly.Adding(l.differences...)
	}
	return []Finding{{
		Kind: results.LostEffect, Headline: "after the upgrade, " + losses[0].sentence,
		Signature: []string{m.request, plan.WithMigration}, Anomalies: []plan.Anomaly{anomaly}, OfReferences: true,
		Remark: "If the new release does that on purpose, add the finding to the baseline.",
	}}
}

// lostEffects returns all that the request has done, if the upgrade leaves the same data without it.
func (m migration) lostEffects(idleBefore, idleAfter state.Changes) (losses []loss) {
	if m.model.DiffRows(m.after, idleAfter) != nil {
		return nil
	}
	for _, effect := range m.model.DiffRows(m.before, idleBefore) {
		sentence := "nothing is left of what " + m.request + " has stored"
		losses = append(losses, loss{differencesOf(effect.Table().Name, nil, true), sentence})
	}
	return losses
}

// lostWords returns the columns that have held a word of the request which is gone. A word may move to any other table.
// A number may also get another unit, so it counts only if the new release would have kept it as it is.
func (m migration) lostWords(sent []string) (losses []loss) {
	for _, d := range m.before {
		after, fresh := m.after, m.fresh // a GET request may show that a stored word has another form
		if d.Origin == state.Read {
			after, fresh = resultOf(after, d.Name), resultOf(fresh, d.Name)
		}
		for _, word := range sent {
			columns := columnsWith(d, word)
			if columns == nil || holds(after, word) || isNumber(word) && !holds(fresh, word) {
				continue
			}
			sentence := fmt.Sprintf("%s has lost %q, which %s has stored", d.Name, word, m.request)
			losses = append(losses, loss{differencesOf(d.Name, columns, true), sentence})
		}
	}
	return losses
}

// changedResults returns the parts of GET requests on which both releases agree, unless the data has been migrated.
func (m migration) changedResults() (losses []loss) {
	intended := m.model.DiffRows(m.before, m.fresh)
	for _, d := range apartFrom(m.model.DiffRows(m.after, m.fresh), intended) {
		if d.Table().Origin != state.Read {
			continue
		}
		what := "other rows"
		if d.Columns != nil {
			what = "another " + strings.Join(d.Columns, " and ")
		}
		sentence := fmt.Sprintf("%s returns %s for %s than either release does alone", d.Table().Name, what, m.request)
		losses = append(losses, loss{differences([]compare.Difference{d}), sentence})
	}
	return losses
}

// lostSequences returns the columns whose rows the upgrade has copied without moving their sequence. No request shows
// that, since the ids of the old release have a range of their own.
func lostSequences(migrated, fresh []string) (losses []loss) {
	for _, column := range migrated {
		if !slices.Contains(fresh, column) {
			sentence := "the sequence of " + column + " is behind its rows, so later inserts will fail"
			losses = append(losses, loss{[]plan.Difference{{How: plan.Column, Where: plan.StableName(column)}}, sentence})
		}
	}
	return losses
}

func (s *Spec) withoutIgnored(reading state.Changes) state.Changes {
	return slices.DeleteFunc(slices.Clone(reading), func(d *state.Delta) bool { return s.options.Ignore.Covers(d.Name) })
}

// wordsSent returns the words of a rollout's requests, given a reference that was upgraded after them.
func (s *Spec) wordsSent(sc *Scenario, inOld *Reference) (words []string) {
	for i, input := range inputsOf(sc.Steps) {
		words = append(append(words, wordsOf(inOld.Sent[i])...), input.Value(len(s.Actions)))
	}
	return words
}

// holds reports whether a word is in some row that was inserted or updated.
func holds(reading state.Changes, word string) bool {
	return slices.ContainsFunc(reading, func(d *state.Delta) bool { return columnsWith(d, word) != nil })
}

func columnsWith(d *state.Delta, word string) (columns []string) {
	for _, cell := range slices.Concat(d.Written()...) {
		if slices.Contains(wordsOf(cell.Value), word) {
			columns = append(columns, cell.Column)
		}
	}
	return distinct(columns)
}

// wordsOf returns the words and numbers of a text, in lower case. The parts of a time are none, since they may be any.
func wordsOf(text string) []string {
	text = clockTime.ReplaceAllString(text, " ")
	isSeparator := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) && c != '-' }
	return strings.FieldsFunc(strings.ToLower(text), isSeparator)
}

var clockTime = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d[-+:.\dZ]*`)

func isNumber(word string) bool { return !strings.ContainsFunc(word, unicode.IsLetter) }
