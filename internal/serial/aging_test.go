package serial

import (
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// An outbox has one message at first, which a worker marks as done. A request adds another, and a user. Within minutes,
// a cleanup deletes all messages.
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

func runOutbox(script Script) *Reference {
	first, all := len(inputsOf(script.Steps)), len(inputsOf(slices.Concat(script.Steps, script.Later)))
	early := func(requests int) state.Changes {
		return outboxChanges(requests, append(slices.Repeat([]string{newMessage}, requests), doneMessage)...)
	}
	return &Reference{
		Began: epoch, Responses: slices.Repeat([]Response{{Outcome: Accepted}}, all),
		Changes: [stages]state.Changes{early(first), early(all), outboxChanges(all), outboxChanges(all)},
	}
}

func TestEarlyCleanupIsNoLoss(t *testing.T) {
	for name, c := range map[string]struct {
		first state.Changes
		fails bool
	}{
		"the earlier message is deleted already": {outboxChanges(1, newMessage), false},
		"the request's message is lost":          {outboxChanges(1, doneMessage), true},
	} {
		s := New(Workload{Actions: []Action{{Name: "join", Route: "join"}}}, epoch, runOutbox)
		sc, _ := s.Resolve(plan.Scenario{Steps: []plan.Step{{Request: "join"}}})
		v, _ := s.Judge(History{
			Scenario: sc, Began: epoch, Ending: Extended,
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
