package serial

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
)

// A client that has got an error tries again. This file says what has to become of its request then.

// judgeRetry tells a request that is unfinished from a broken promise. The client of such a request got an error, and
// its retry completes the work.
func (s *Spec) judgeRetry(h History, v *Verdict) {
	if len(v.Findings) != 1 || v.Findings[0].Kind != results.PartialEffect || h.Ending != Extended {
		return
	}
	open := slices.IndexFunc(h.Calls, func(c Call) bool { return c.Outcome.IsOpen() && !s.Actions[c.Action].Reads })
	if open < 0 {
		return
	}
	call := h.Calls[open]
	if slices.ContainsFunc(h.Calls, func(c Call) bool { return c.Input == call.Input && c.Outcome == Accepted }) {
		return
	}
	if h.Retry == nil {
		v.Unfinished = &call
		return
	}
	retry := h.Retry.Call
	if retry.Outcome != Accepted {
		return
	}
	// The attempts together have to leave what one request does.
	retry.Step = call.Step
	isAttempt := func(c Call) bool { return c.Input == call.Input }
	h.Calls = append(slices.DeleteFunc(slices.Clone(h.Calls), isAttempt), retry)
	for _, stage := range []Stage{AfterSteps, AfterMinutes, AfterHours} {
		if j := s.newJudge(h, stage, quick); j.explaining(h.Retry.Changes, j.diff) != nil {
			v.Findings[0].completeByRetry(s.Actions[call.Action].Name)
			return
		}
	}
}

// Blocked returns the retry of a history whose data is right, if that retry has got a conflict although the request has
// had no effect. Without faults it would be accepted in the very end, so it has to be then. Otherwise, an error has
// left its idempotency key or its lock taken for good.
func (s *Spec) Blocked(h History) (*Call, []Script) {
	return ask(s, func(*profile) *Call {
		calls := slices.DeleteFunc(slices.Clone(h.Calls), func(c Call) bool { return c.Use == Final })
		if len(calls) != 2 || calls[0].Input != calls[1].Input || s.hasRace(h.Scenario, true) {
			return nil
		}
		if !calls[0].Outcome.IsOpen() || calls[1].Outcome != Conflict {
			return nil
		}
		last := h.Readings[len(h.Readings)-1]
		j := s.newJudge(h, last.Stage, quick)
		if j.model.Ignore.Abandoned(j.model.WithKeys(last.Changes)) > 0 { // such a row may rightly keep its key
			return nil
		}
		hasEffect := func(o order) bool { return o.inputs() != nil && j.diff(last.Changes, o) == nil }
		without := j.explaining(last.Changes, j.diff)
		if without == nil || slices.ContainsFunc(j.allowed, hasEffect) {
			return nil
		}
		inTheEnd := without.usual().script
		inTheEnd.Later = append(slices.Clip(inTheEnd.Later), Step{Input: calls[1].Input})
		responses := s.reference(inTheEnd).Responses
		if responses[len(responses)-1].Outcome != Accepted {
			return nil
		}
		return &calls[1]
	})
}
