package serial

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// This file says of a finding which requests it is about, and what their clients saw.

// Anomaly returns an anomaly of the given kind for the requests of a scenario, without any differences. Interrupted
// says that some fault has done more than let one request overtake another.
func (w *Workload) Anomaly(kind string, sc *Scenario, interrupted bool) plan.Anomaly {
	names := w.subjects(sc)
	a := plan.Anomaly{Kind: kind, Request: names[0]}
	if sc.IsBurst() {
		a.With = plan.WithBurst
	} else if sc.Rollout != nil {
		a.With = sc.Rollout.With()
	} else if w.hasRace(sc, true) {
		a.With, a.Interrupted = names[len(names)-1], interrupted
	}
	a.Aliases = w.aliasesOf(a.Request, a.With)
	return a
}

// aliasesOf returns [plan.Anomaly.Aliases] for some names. The name of a job ends with the name of its request.
func (w *Workload) aliasesOf(names ...string) (aliases map[string]string) {
	for _, name := range names {
		for _, action := range w.Actions {
			if prefix, ok := strings.CutSuffix(name, action.Name); ok && action.Alias != "" {
				if aliases == nil {
					aliases = make(map[string]string)
				}
				aliases[prefix+action.Alias] = name
			}
		}
	}
	return aliases
}

// subjects returns the names of the requests that a scenario puts to the test, and of its job. Their order does not
// depend on which of two requests begins a race: a job comes first, and a GET request last.
func (w *Workload) subjects(sc *Scenario) []string {
	var writes, reads []string
	for _, step := range sc.Steps {
		switch {
		case step.IsSkip(), sc.Job != "" && step.Start != plan.Overtaking: // such a request only gives the job its work
		case w.Actions[step.Action].Reads:
			reads = append(reads, w.Actions[step.Action].Name)
		default:
			writes = append(writes, w.Actions[step.Action].Name)
		}
	}
	names := append(distinct(writes), reads...)
	if sc.Job != "" {
		return append([]string{sc.Job}, names...)
	}
	return names
}

// anomalies returns some differences as data. If one call was accepted and another got an error, the differences may
// belong to either, and so there may be two anomalies.
func (j *judge) anomalies(kind string, got state.Changes, all []compare.Difference) (list []plan.Anomaly) {
	a := j.Anomaly(kind, j.history.Scenario, j.history.Interruptions > 0 || j.hasOpenCall())
	for _, a.Client = range []plan.ClientView{plan.SawAccepted, plan.SawRefused, plan.SawError} {
		a.SeveralFaults = a.Client == plan.SawError && j.history.Interruptions > 1
		isOfOther := func(d compare.Difference) bool { return j.clientView(kind, got, d) != a.Client }
		if own := slices.DeleteFunc(slices.Clone(all), isOfOther); len(own) > 0 {
			list = append(list, a.Adding(differences(own)...))
		}
	}
	return list
}

// writeCalls returns the calls of the scenario's steps that may have changed something.
func (j *judge) writeCalls() []Call {
	return slices.DeleteFunc(slices.Clone(j.history.Calls), func(c Call) bool {
		return j.Actions[c.Action].Reads || c.Use == Final || c.Outcome == Unsent
	})
}

func (j *judge) hasOpenCall() bool {
	return slices.ContainsFunc(j.writeCalls(), func(c Call) bool { return c.Outcome == Unknown })
}

// clientView returns what the client saw whose request has left a difference.
func (j *judge) clientView(kind string, got state.Changes, d compare.Difference) plan.ClientView {
	has := func(outcomes ...Outcome) bool {
		return slices.ContainsFunc(j.writeCalls(), func(c Call) bool { return slices.Contains(outcomes, c.Outcome) })
	}
	switch {
	case kind == results.LostEffect, d.Table().Origin == state.Response:
		return plan.SawAccepted
	case kind == results.RefusedButApplied:
		return plan.SawRefused
	case has(Unknown, Conflict) && !j.breaksPromise(got, d):
		return plan.SawError
	case has(Refused) && !has(Accepted, Unknown, Conflict):
		return plan.SawRefused
	}
	return plan.SawAccepted
}

// breaksPromise reports whether a state lacks something in the place of a difference even if only the accepted calls
// have taken effect.
func (j *judge) breaksPromise(got state.Changes, d compare.Difference) bool {
	fewest := j.allowed[len(j.allowed)-1].usual()
	if len(fewest.calls) == 0 {
		return false
	}
	isLack := func(e compare.Difference) bool {
		isUndone := slices.Contains(j.profile.multiples(j.inputs(), e), -1)
		return meet(d, e) && (isUndone || j.kindOf(e) == results.PartialEffect)
	}
	// The calls may be in any order, so all orders have to show the lack.
	return !slices.ContainsFunc(j.allowed, func(o order) bool {
		return len(o.calls) == len(fewest.calls) && !slices.ContainsFunc(j.diff(got, o), isLack)
	})
}

func differences(all []compare.Difference) (list []plan.Difference) {
	for _, d := range all {
		list = append(list, differencesOf(d.Table().Name, d.Fields(), d.Got == nil)...)
	}
	return list
}

// differencesOf returns a difference for each column of a changed row. Without columns, the row is either missing or
// extra.
func differencesOf(table string, columns []string, isMissing bool) (list []plan.Difference) {
	if slices.Contains(columns, outcomeColumn) { // the bodies differ too, of course
		columns = []string{outcomeColumn}
	}
	for _, column := range columns {
		list = append(list, plan.Difference{How: plan.Column, Where: plan.StableName(table + "." + column)})
	}
	switch {
	case list != nil:
		return list
	case isMissing:
		return []plan.Difference{{How: plan.Missing, Where: plan.StableName(table)}}
	}
	return []plan.Difference{{How: plan.Extra, Where: plan.StableName(table)}}
}

// lead says what the clients saw, and how that differs from an order.
func (j *judge) lead(o order) string {
	sc := j.history.Scenario
	calls := slices.DeleteFunc(slices.Clone(j.history.Calls), func(c Call) bool { return c.Use == Final })
	text := j.describeCalls(calls)
	if sc.Job != "" && len(calls) > 0 && calls[0].Step == 0 {
		text += fmt.Sprintf(", and a job ran within %s", source.Span(Skipped(sc.Steps)))
	}
	if sc.IsRaceOfReleases() {
		text += ". That was " + sc.Rollout.Stage()
	} else if sc.Rollout != nil {
		text += ". It was sent " + sc.Rollout.Stage()
	}
	text = strings.ToUpper(text[:1]) + text[1:] + "."
	for i, c := range o.calls {
		wanted := j.response(o, i)
		if c.Use == Final || c.Outcome != Accepted || wanted.Outcome == Accepted {
			continue
		}
		who := j.Actions[c.Action].Name
		if len(calls) == 2 && calls[0].Action == calls[1].Action {
			who = "the second"
		}
		return fmt.Sprintf("%s One at a time, %s gets %s.", text, who, wanted.describe())
	}
	return text
}

// describeCalls returns a sentence without its full stop, which never begins with a user's name for a function.
func (j *judge) describeCalls(calls []Call) string {
	steps := j.history.Scenario.Steps
	if len(calls) == 0 {
		return "no request was sent"
	}
	name := j.Actions[calls[0].Action].Name
	if len(calls) == 2 && j.hasRace(j.history.Scenario, true) && calls[0].Action == calls[1].Action {
		first, second := calls[0].describe(), calls[1].describe()
		if first == second {
			return fmt.Sprintf("two %s both got %s", name, first)
		}
		return fmt.Sprintf("of two %s at once, one got %s and the other %s", name, first, second)
	}
	text := fmt.Sprintf("the client of %s got %s", name, calls[0].describe())
	if steps[calls[0].Step].Start == plan.Overtaking {
		text += " while a job ran"
	}
	for _, c := range calls[1:] {
		switch name := j.Actions[c.Action].Name; steps[c.Step].Start {
		case plan.Retry:
			text += ", and its retry got " + c.describe()
		case plan.Overtaking, plan.Together:
			text += fmt.Sprintf(", and meanwhile %s got %s", name, c.describe())
		default:
			text += fmt.Sprintf(", and then %s got %s", name, c.describe())
		}
	}
	return text
}

// describe completes the words "the client got".
func (r Response) describe() string {
	const firstError = 400 // importing net/http would link it into every test, and add steps to its worlds
	text := source.Shorten(source.FirstLine(r.Text), 100, 30)
	switch {
	case r.Unlike:
		return "a response unlike that of a success"
	case r.Outcome == Accepted && r.Status == 0:
		return "a success"
	case r.Outcome == Accepted:
		return fmt.Sprint(r.Status)
	case r.Status >= firstError:
		return text
	}
	return "an error (" + text + ")"
}
