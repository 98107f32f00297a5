package serial

import (
	"slices"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// Many servers report an error with the status 200, as GraphQL prescribes. Such a response promises nothing. It is
// told from a success by its form, and never by its words.

// A success is what all successful responses to an action have in common.
type success struct {
	always, ever []string // the fields that each has, and that any has
	// flags are the fields that always have one value, such as "ok": true or "code": 0. A field is no flag if the
	// action stores a column with that name, because it then shows data.
	flags state.Row
	// redirects has the page that each has led to, or "" if it was no redirect.
	redirects []string
	// defers says that some have the status 202, which then promises no more than their body does.
	defers bool
	// parse returns the fields of a body. An id in the place of a field's name is a value.
	parse func(body string) state.Row
}

// statusAccepted says that a server will do the work later (RFC 9110, section 15.3.3).
const statusAccepted = 202

func (s *Spec) learnSuccesses(p *profile) {
	for _, action := range s.writes() {
		var bodies []state.Row
		var redirects []string
		defers := false
		model, table := s.learn(p.scripts, AfterHours), s.responseTable(action)
		parse := func(body string) state.Row { return model.RowWithKeys(table, state.Row{}.With("", body)) }
		for _, t := range p.trials[action] {
			if t != p.best(action) && !t.works() || t.response.Outcome != Accepted {
				continue
			}
			for _, script := range s.firstRequests(t) {
				if r := s.reference(script).Responses[0]; r.Outcome == Accepted {
					bodies = append(bodies, parse(r.Body))
					redirects = append(redirects, r.Redirect.To)
					defers = defers || r.Status == statusAccepted
				}
			}
		}
		if bodies != nil {
			p.successes[action] = newSuccess(bodies, p.effects(action))
			p.successes[action].redirects = distinct(redirects)
			p.successes[action].defers = defers
			p.successes[action].parse = parse
		}
	}
}

// firstRequests returns the scripts that send only the write of a trial. An existing test may send it with two bodies.
// What a response repeats of those is no mark of a success.
func (s *Spec) firstRequests(t *trial) []Script {
	_, with := t.scripts()
	scripts := with.variations(2)
	if s.Pair.Other != "" && len(s.Actions) == 1 {
		other := Script{Steps: []Step{{Input: Input{Use: Second}}}, Settle: PairSettle}
		scripts = append(scripts, other)
	}
	return scripts
}

func newSuccess(bodies []state.Row, effects []compare.Difference) *success {
	var stored []string
	for _, e := range effects {
		if e.Got != nil && e.Table().Origin == state.Stored {
			for _, row := range append(slices.Clip(e.Elements), e.Got) {
				for _, column := range state.Columns(row.Raw) {
					stored = append(stored, fieldName(column))
				}
			}
		}
	}
	like := &success{ever: state.Columns(bodies...)}
	for _, column := range like.ever {
		lacks := func(body state.Row) bool {
			_, ok := body.Value(column)
			return !ok
		}
		if !slices.ContainsFunc(bodies, lacks) {
			like.always = append(like.always, column)
		}
	}
	var sets []map[state.Cell]bool
	for _, body := range bodies {
		sets = append(sets, body.Set())
	}
	for _, c := range bodies[0] {
		c = c.Bare()
		varies := slices.ContainsFunc(sets, func(body map[state.Cell]bool) bool { return !body[c] })
		mayBeData := c.Value != "0" && strings.ContainsFunc(c.Value, unicode.IsDigit)
		isStored := c.Column != state.Body && slices.Contains(stored, fieldName(c.Column))
		if !varies && !mayBeData && !isStored {
			like.flags = append(like.flags, c)
		}
	}
	return like
}

// fieldName returns the last part of a column's name, so that "order.created_at" and "createdAt" are alike.
func fieldName(column string) string {
	return strings.ToLower(strings.ReplaceAll(column[strings.LastIndexByte(column, '.')+1:], "_", ""))
}

// isUnlike reports whether a body says something that no success says. It is not enough that it lacks something: a
// handler that drops an error often responds with nothing, or with zero values.
func (like *success) isUnlike(text string) bool {
	body := like.parse(text)
	columns := state.Columns(body)
	lacksField := slices.ContainsFunc(like.always, func(column string) bool { return !slices.Contains(columns, column) })
	hasOtherField := slices.ContainsFunc(body, func(c state.Cell) bool {
		return compare.IsSet(c.Value) && !slices.Contains(like.ever, c.Column)
	})
	if lacksField && hasOtherField {
		return true
	}
	cells := body.Set()
	return slices.ContainsFunc(like.flags, func(flag state.Cell) bool {
		if cells[flag] {
			return false
		}
		value, _ := body.Value(flag.Column)
		return value != ""
	})
}

// leadsElsewhere reports whether a response redirects to another page than the successes do, as a form does after an
// error. If their pages vary, only the login is another page.
func (like *success) leadsElsewhere(r Redirect) bool {
	if slices.Contains(like.redirects, r.To) {
		return false
	}
	return len(like.redirects) == 1 || r.ToLogin
}

// Interpret returns a response with the outcome Unknown if it is unlike the successful responses to its action. A
// redirect to the login is a refusal then.
func (sc *Scenario) Interpret(action int, r Response) Response {
	like := sc.successes[action]
	switch {
	case r.Outcome != Accepted || like == nil:
	case r.Status == statusAccepted && !like.defers:
		r.IsDeferred = true
	case like.leadsElsewhere(r.Redirect) && r.Redirect.ToLogin:
		r.Outcome, r.LoggedOut = Refused, true
		r.Text = "a redirect to the login at " + r.Redirect.To
	case like.leadsElsewhere(r.Redirect) && r.Redirect.To != "":
		r.Outcome, r.Unlike = Unknown, true
		r.Text = "a redirect unlike any success, to " + source.Shorten(r.Redirect.To, 200, 0)
	case r.Redirect.LacksPage:
	case like.isUnlike(r.Body), like.leadsElsewhere(r.Redirect) && r.Body != "":
		r.Outcome, r.Unlike = Unknown, true
		r.Text = "a response unlike any success: " + source.Shorten(strings.TrimSpace(r.Body), 200, 0)
	}
	return r
}

// confirmations returns the calls whose response is unlike a success, but is the very one that a repeat gets without
// faults. Such a response, as in {"status": "duplicate"}, says that the request has had its effect already.
func (j *judge) confirmations() []Call {
	calls := j.writeCalls()
	if len(calls) != 2 || calls[0].Input != calls[1].Input {
		return nil
	}
	first, second := j.isResponseToRepeat(calls[0]), j.isResponseToRepeat(calls[1])
	switch {
	case first && second: // one of them was no repeat, so any error may get this response
		return nil
	case first && j.concurrent():
		return calls[:1]
	case second:
		return calls[1:]
	}
	return nil
}

func (j *judge) isResponseToRepeat(c Call) bool {
	if !c.Unlike {
		return false
	}
	sc := j.history.Scenario
	twice := Script{Setup: sc.Setup, Steps: []Step{{Input: c.Input}, {Input: c.Input}}, Settle: sc.Settle}
	model := j.learn([][]Script{twice.variations(2)}, AfterSteps)
	r := j.reference(twice)
	repeat := Call{Input: c.Input, Response: r.Responses[1]}
	if repeat.Outcome != Accepted || repeat.Redirect.To != c.Redirect.To {
		return false
	}
	c.Outcome = Accepted
	got, want := j.withResponses(nil, j.history.Began, []Call{c}), j.withResponses(nil, r.Began, []Call{repeat})
	return c.Redirect.To != "" || model.DiffRows(got, want) == nil
}
