package serial

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A program that hands out a token has to store it, even if that is only for a few minutes.

// lostTokens returns a finding if the data of a reading is right, but has a token of which there is no record.
func (s *Spec) lostTokens(h History, r Reading) []Finding {
	if h.ShortLived.Readings == nil { // no store has such rows
		return nil
	}
	if _, ok := s.newJudge(h, r.Stage, quick).lostToken(r.Changes); !ok {
		return nil
	}
	j := s.newJudge(h, r.Stage, thorough)
	t, ok := j.lostToken(r.Changes)
	if !ok || s.missing != nil {
		return nil
	}
	anomaly := s.Anomaly(results.PartialEffect, h.Scenario, h.Interruptions > 0)
	anomaly.Client = plan.SawAccepted
	if t.Table.Origin != state.Response && j.hasOpenCall() {
		anomaly.Client = plan.SawError
	}
	f := Finding{
		Kind: results.PartialEffect, Signature: []string{t.Holder.Table + " lacks a token"}, ofResponses: true,
		Anomalies: []plan.Anomaly{anomaly.Adding(differencesOf(t.Holder.Table, nil, true)...)},
		Headline: fmt.Sprintf("%s has a token that is not stored, but it is in %s in any serial order",
			nameIn(t.Table.Name, t.Column), t.Holder.Table),
	}
	f.Remark = "If nobody sends that value back, add the table to Ignore."
	f.Lead = j.lead(j.nearest(r.Changes))
	return []Finding{f}
}

// lostToken returns a token whose record is missing by each order that explains a reading.
func (j *judge) lostToken(got state.Changes) (lost compare.Token, ok bool) {
	for _, o := range j.allowed {
		if j.diff(got, o) != nil {
			continue
		}
		r := j.reference(o.script)
		seen, wanted := j.responsesIn(o)
		own := j.tokens(got, j.history.Began, seen, j.history.ShortLived)
		usual := j.tokens(r.Changes[j.stage], r.Began, wanted, r.ShortLived)
		lost, ok = compare.LostToken(own, j.comparedTokens(usual), j.history.ShortLived)
		if !ok {
			break
		}
	}
	return lost, ok
}

// tokens returns those of a run with some data and some calls.
func (j *judge) tokens(data state.Changes, began time.Time, calls []Call, log compare.WordLog) []compare.Token {
	var cookies state.Changes
	for _, c := range calls {
		d := &state.Delta{Table: j.responseTable(c.Action), Began: began}
		for cookie := range strings.Lines(c.Cookies) {
			name, value, _ := strings.Cut(cookie, "=")
			d.Insert(state.Row{{Column: "the cookie " + name, Value: value}}, c.Done)
		}
		cookies = append(cookies, d)
	}
	return j.model.Tokens(j.withResponses(data, began, calls), cookies, log)
}

// comparedTokens leaves out the tokens whose tables the test ignores.
func (j *judge) comparedTokens(all []compare.Token) []compare.Token {
	return slices.DeleteFunc(all, func(t compare.Token) bool { return j.options.Ignore.Covers(t.Holder.Table) })
}
