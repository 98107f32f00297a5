package serial

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// The references of a deploy have its migration too, so no comparison with them shows what that loses. This file compares
// the data of one reference before and after its upgrade.

// lossesOfMigration returns a finding if the upgrade loses what the old release has stored for a request.
func (s *Spec) lossesOfMigration(sc *Scenario) []Finding {
	alone, idle := deployed(sc, UpgradeLast), deployedIdly(sc)
	with, without := s.reference(alone), s.reference(idle)
	model := s.learn(withScripts(s.profiled.scripts, alone.variations(2), idle.variations(2)), AfterSteps)
	if s.missing != nil {
		return nil
	}
	input := inputsOf(alone.Steps)[0]
	name := s.Actions[input.Action].Name
	sent := append(wordsOf(with.Sent), input.Value(len(s.Actions)))
	before, after := s.withoutIgnored(with.BeforeUpgrade), s.withoutIgnored(with.Changes[AfterSteps])

	var lost []plan.Difference
	var headline string
	note := func(table, sentence string) {
		lost = append(lost, differencesOf(table, nil, true)...)
		if headline == "" {
			headline = sentence
		}
	}
	if model.DiffRows(after, s.withoutIgnored(without.Changes[AfterSteps])) == nil {
		for _, effect := range model.DiffRows(before, s.withoutIgnored(without.BeforeUpgrade)) {
			note(effect.Table().Name, "after the upgrade, nothing is left of what "+name+" has stored")
		}
	}
	for _, d := range before {
		holders := after // a value may move to any other table, and a GET request may show that it has another form
		if d.Origin == state.Read {
			holders = slices.DeleteFunc(after.Only(state.Read), func(other *state.Delta) bool { return other.Name != d.Name })
		}
		for _, word := range sent {
			if holds(state.Changes{d}, word) && !holds(holders, word) {
				note(d.Name, fmt.Sprintf("after the upgrade, %s has lost %q, which %s has stored", d.Name, word, name))
			}
		}
	}
	if lost == nil {
		return nil
	}
	anomaly := plan.Anomaly{Kind: results.LostEffect, Request: name, With: plan.WithMigration}
	return []Finding{{
		Kind: results.LostEffect, Headline: headline, Signature: []string{name, plan.WithMigration}, OfReferences: true,
		Anomalies: []plan.Anomaly{anomaly.Adding(lost...)},
		Remark:    "If the new release deletes that on purpose, add the finding to the baseline.",
	}}
}

func (s *Spec) withoutIgnored(reading state.Changes) state.Changes {
	return slices.DeleteFunc(slices.Clone(reading), func(d *state.Delta) bool { return s.options.Ignore.Covers(d.Name) })
}

// holds reports whether a word is in some row that was inserted or updated.
func holds(reading state.Changes, word string) bool {
	for _, d := range reading {
		for _, cell := range slices.Concat(d.Written()...) {
			if slices.Contains(wordsOf(cell.Value), word) {
				return true
			}
		}
	}
	return false
}

// wordsOf returns the words of a text, in lower case. Mere numbers are left out, since a migration may give them
// another unit.
func wordsOf(text string) []string {
	isSeparator := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) && c != '-' }
	isNumber := func(word string) bool { return !strings.ContainsFunc(word, unicode.IsLetter) }
	return slices.DeleteFunc(strings.FieldsFunc(strings.ToLower(text), isSeparator), isNumber)
}
