package serial

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Question is one that a world asks about its references. A world depends on those only through its scenario and the
// answers to its questions. So it need not run again for other references if they give the same answers.
type Question struct {
	Topic   Topic
	History History `json:",omitzero"`
	Reading Reading `json:",omitzero"`
	// Index is that of a final request, or of the action that has got Response.
	Index    int      `json:",omitempty"`
	Response Response `json:",omitzero"`
	// Called are the sites from which the programs have written.
	Called []Site `json:",omitempty"`
}

// A Topic says which method answers a question.
type Topic int

const (
	Agreement        Topic = iota // [Spec.Agrees]
	Rightness                     // [Spec.IsRight]
	MoreResults                   // [Spec.HasMoreResults]
	UsualOutcome                  // [Spec.FinalOutcome]
	Judgement                     // [Spec.Judge]
	BurstJudgement                // [Spec.JudgeBurst]
	BlockedCall                   // [Spec.Blocked]
	Likeness                      // [Spec.Likeness]
	Interpretation                // [Scenario.Interpret]
	Suspicion                     // [Suspects.Remaining], of all workers
	InterimJudgement              // [Spec.JudgeMeanwhile]
	RelayJudgement                // [Spec.JudgeRelay]
	UnsentJudgement               // [Spec.JudgeUnsent]
)

// Answer answers a question of a world with some scenario.
func (s *Spec) Answer(sc *Scenario, q Question) (answer any, missing []Script) {
	h := q.History
	h.Scenario = sc
	switch q.Topic {
	case Agreement:
		return s.Agrees(h, q.Reading)
	case Rightness:
		return s.IsRight(h, q.Reading)
	case MoreResults:
		return s.HasMoreResults(h, q.Reading.Stage, q.Reading.Changes)
	case UsualOutcome:
		return s.FinalOutcome(h, q.Index)
	case Judgement:
		return s.Judge(h)
	case BurstJudgement:
		return s.JudgeBurst(h)
	case InterimJudgement:
		return s.JudgeMeanwhile(h, q.Reading)
	case RelayJudgement:
		return s.JudgeRelay(h, q.Reading)
	case UnsentJudgement:
		return s.JudgeUnsent(sc)
	case BlockedCall:
		return s.Blocked(h)
	case Likeness:
		return s.Likeness(h, q.Reading)
	case Interpretation:
		return sc.Interpret(q.Index, q.Response), nil
	case Suspicion:
		return Suspects{sc.WorkSites, sc.Polls}.Remaining(q.Called), nil
	}
	panic(fmt.Sprint("no topic ", q.Topic))
}

// Course returns the parts of a scenario that a world uses without asking.
func (sc *Scenario) Course() Scenario {
	course := *sc
	course.WorkSites, course.Polls = nil, nil
	return course
}

// Likeness returns a text that is the same for histories in which the clients have seen the same, and whose data is
// that of the same serial order. The text is empty unless the reading would do for a verdict, and nothing else is left
// to judge.
func (s *Spec) Likeness(h History, r Reading) (string, []Script) {
	return ask(s, func(*profile) string {
		mayBeBlocked := slices.ContainsFunc(h.Calls, func(c Call) bool { return c.Outcome == Conflict })
		if mayBeBlocked || s.MayBeDueToDeadlock(h) {
			return ""
		}
		j := s.newJudge(h, AfterHours, quick) // the model of an earlier stage may mask too much
		j.stage = r.Stage
		o := j.explaining(r.Changes, j.diffWithResponses)
		if o == nil {
			return ""
		}
		if s.lostTokens(h, r) != nil {
			return ""
		}
		text := fmt.Appendln(nil, o.script.Key(), len(h.Work) > 1)
		for _, c := range h.Calls {
			text = fmt.Appendln(text, c.Input, c.Outcome, c.Status, c.Unlike)
		}
		for _, d := range r.Changes {
			if d.Changes != nil {
				text = fmt.Appendln(text, d.ID(), len(d.Changes))
			}
		}
		return string(text)
	})
}

// storedReading is a [Reading] as JSON has it.
type storedReading struct {
	Stage   Stage
	At      time.Time
	Changes state.Changes
	Err     *string `json:",omitempty"`
}

func (r Reading) MarshalJSON() ([]byte, error) {
	stored := storedReading{Stage: r.Stage, At: r.At, Changes: r.Changes}
	if r.Err != nil {
		stored.Err = new(r.Err.Error())
	}
	return json.Marshal(stored)
}

func (r *Reading) UnmarshalJSON(data []byte) error {
	var stored storedReading
	err := json.Unmarshal(data, &stored)
	*r = Reading{Stage: stored.Stage, At: stored.At, Changes: stored.Changes}
	if stored.Err != nil {
		r.Err = errors.New(*stored.Err)
	}
	return err
}
