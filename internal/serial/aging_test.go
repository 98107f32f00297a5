package serial

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// An outbox has one message at first, which a worker marks as done. A request adds another, and a user. A cleanup
// deletes the first message within minutes, and the others then or hours later.
const (
	waitingMessage = `{"topic": "old", "to": "ann", "done": false}`
	doneMessage    = `{"topic": "old", "to": "ann", "done": true}`
	newMessage     = `{"topic": "new", "to": "bob", "done": null}`
)

func outboxChanges(users int, messages ...string) state.Changes {
	tables := func(users int, messages ...string) state.State {
		return state.Tables("State", `{"users": [`+strings.Join(slices.Repeat([]string{`{"name": "bob"}`}, users), ", ")+
			`], "messages": [`+strings.Join(messages, ", ")+`]}`)
	}
	return state.NewTracker(tables(0, waitingMessage), epoch).Changes(tables(users, messages...), epoch)
}

// outboxReferences returns the references of an outbox that keeps new messages up to some stage.
func outboxReferences(keptUntil Stage) func(Script) *Reference {
	return func(script Script) *Reference {
		first, all := len(inputsOf(script.Steps)), len(inputsOf(slices.Concat(script.Steps, script.Later)))
		r := &Reference{Began: epoch, Responses: slices.Repeat([]Response{{Outcome: Accepted}}, all)}
		for stage, requests := range [stages]int{first, all, all, all} {
			var messages []string
			if Stage(stage) <= keptUntil {
				messages = slices.Repeat([]string{newMessage}, requests)
			}
			if Stage(stage) < AfterMinutes {
				messages = append(messages, doneMessage)
			}
			r.Changes[stage] = outboxChanges(requests, messages...)
		}
		return r
	}
}

func TestCleanupThatComesEarlyOrLate(t *testing.T) {
	for name, c := range map[string]struct {
		keptUntil       Stage
		earliest, first state.Changes
		fails           bool
	}{
		"the earlier message is deleted already": {AfterFinal, nil, outboxChanges(1, newMessage), false},
		"the request's message is lost":          {AfterFinal, nil, outboxChanges(1, doneMessage), true},
		"the request's message has expired meanwhile": {
			AfterFinal, outboxChanges(1, waitingMessage, newMessage), outboxChanges(1), false,
		},
		"the request's message was never there": {
			AfterFinal, outboxChanges(1, waitingMessage), outboxChanges(1), true,
		},
		"the earlier message is still there": {
			AfterMinutes, nil, outboxChanges(1, doneMessage, newMessage), false,
		},
		"the request's message is there twice": {
			AfterMinutes, nil, outboxChanges(1, newMessage, newMessage), true,
		},
	} {
		s := New(Workload{Actions: []Action{{Name: "join", Route: "join"}}}, epoch, outboxReferences(c.keptUntil))
		sc, _ := s.Resolve(plan.Scenario{Steps: []plan.Step{{Request: "join"}}})
		v, _ := s.Judge(History{
			Scenario: sc, Began: epoch, Ending: Extended, Earliest: c.earliest,
			Calls: []Call{{Input: sc.Steps[0].Input, Response: Response{Outcome: Accepted}}},
			Readings: []Reading{
				{Stage: AfterMinutes, Changes: c.first},
				{Stage: AfterMinutes, Changes: outboxChanges(1)},
				{Stage: AfterHours, Changes: outboxChanges(1)},
			},
		})
		if c.fails != (v.Findings != nil) {
			t.Errorf("if %s, the findings are %v", name, v.Findings)
		}
	}
}

func TestCleanupThatARequestHasOvertaken(t *testing.T) {
	for name, c := range map[string]struct {
		start plan.Start
		first state.Changes
		fails bool
	}{
		"the job has deleted both messages":         {plan.Overtaking, outboxChanges(1), false},
		"only the request's message is gone":        {plan.Overtaking, outboxChanges(1, doneMessage), true},
		"both are gone, although nothing has raced": {plan.Afterwards, outboxChanges(1), true},
	} {
		s := New(Workload{Actions: []Action{{Name: "join", Route: "join"}}}, epoch, outboxReferences(AfterFinal))
		steps := []plan.Step{{Skip: plan.Duration(time.Minute)}, {Request: "join", Start: c.start}}
		sc, _ := s.Resolve(plan.Scenario{Steps: steps})
		v, _ := s.Judge(History{
			Scenario: sc, Began: epoch, Ending: Extended, Earliest: c.first,
			Calls: []Call{{Input: sc.Steps[1].Input, Step: 1, Response: Response{Outcome: Accepted}}},
			Readings: []Reading{
				{Stage: AfterMinutes, Changes: c.first},
				{Stage: AfterMinutes, Changes: outboxChanges(1)},
				{Stage: AfterHours, Changes: outboxChanges(1)},
			},
		})
		if c.fails != (v.Findings != nil) {
			t.Errorf("if %s, the findings are %v", name, v.Findings)
		}
	}
}

func TestCleanupBeforeTheFirstReading(t *testing.T) {
	const cleanupAfter = 3 * time.Minute
	references := func(script Script) *Reference {
		r := outboxReferences(AfterFinal)(script)
		if script.ReadAfter >= cleanupAfter {
			r.Changes[AfterSteps] = r.Changes[AfterMinutes]
		}
		return r
	}
	for name, c := range map[string]struct {
		readAfter time.Duration
		earliest  state.Changes
		fails     bool
	}{
		"the message is gone after the cleanup":    {cleanupAfter, outboxChanges(1), false},
		"the message is gone before the cleanup":   {cleanupAfter - time.Second, outboxChanges(1), true},
		"the cleanup has kept the earlier message": {cleanupAfter, outboxChanges(1, doneMessage), true},
	} {
		s := New(Workload{Actions: []Action{{Name: "join", Route: "join"}}}, epoch, references)
		sc, _ := s.Resolve(plan.Scenario{Steps: []plan.Step{{Request: "join"}}})
		v, _ := s.Judge(History{
			Scenario: sc, Began: epoch, Ending: Extended, Earliest: c.earliest, EarliestAt: epoch.Add(c.readAfter),
			Calls: []Call{{Input: sc.Steps[0].Input, Response: Response{Outcome: Accepted}}},
			Readings: []Reading{
				{Stage: AfterMinutes, Changes: outboxChanges(1)},
				{Stage: AfterMinutes, Changes: outboxChanges(1)},
				{Stage: AfterHours, Changes: outboxChanges(1)},
			},
		})
		if c.fails != (v.Findings != nil) {
			t.Errorf("if %s, the findings are %v", name, v.Findings)
		}
	}
}

func TestTaskThatWasUnderWay(t *testing.T) {
	const leased = `{"topic": "new", "to": "bob", "done": null, "lease": "worker"}`
	for name, c := range map[string]struct {
		usersAtFirst int
		fails        bool
	}{
		"its work has been done since": {0, false},
		"nothing has come of it":       {1, true},
	} {
		references := func(script Script) *Reference {
			r := outboxReferences(AfterFinal)(script)
			if len(script.Steps) > 0 {
				r.Changes[AfterSteps] = outboxChanges(c.usersAtFirst, newMessage, doneMessage)
			}
			return r
		}
		s := New(Workload{Actions: []Action{{Name: "join", Route: "join"}}}, epoch, references)
		sc, _ := s.Resolve(plan.Scenario{Steps: []plan.Step{{Request: "join"}}})
		v, _ := s.Judge(History{
			Scenario: sc, Began: epoch, Ending: Extended, Faults: 1,
			Calls: []Call{{Input: sc.Steps[0].Input, Response: Response{Outcome: Accepted}}},
			Readings: []Reading{
				{Stage: AfterMinutes, Changes: outboxChanges(c.usersAtFirst, leased, doneMessage)},
				{Stage: AfterMinutes, Changes: outboxChanges(1)},
				{Stage: AfterHours, Changes: outboxChanges(1)},
			},
		})
		if c.fails != (v.Findings != nil) {
			t.Errorf("if %s, the findings are %v", name, v.Findings)
		}
	}
}
