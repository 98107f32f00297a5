package plan

import (
	"errors"
	"fmt"
	"slices"
)

// A StoredScenario is a scenario in a failure file. It has either steps, or the short form for one or two requests.
// The short form is written wherever it is enough, so that a plan keeps its hash.
type StoredScenario struct {
	Requests []string `json:"requests,omitempty"`
	// Timing is "retried" or empty for one request, and "overtaking" or "together" for two.
	Timing string `json:"timing,omitempty"`
	// OtherValue is the field of that name in the last step.
	OtherValue bool `json:"other_value,omitempty"`

	Steps []Step `json:"steps,omitempty"`
	// Rollout may go with either form.
	Rollout *Rollout `json:"rollout,omitempty"`
}

const retried = "retried"

// stored returns nil for a nil scenario.
func (s *Scenario) stored() *StoredScenario {
	if s == nil {
		return nil
	}
	short := &StoredScenario{Rollout: s.Rollout}
	for _, step := range s.Steps {
		if step.Start == Retry {
			short.Timing = retried
			continue
		}
		short.Requests = append(short.Requests, step.Request)
		short.Timing = string(step.Start)
		short.OtherValue = step.OtherValue
	}
	if steps, err := short.steps(); err == nil && slices.Equal(steps, s.Steps) {
		return short
	}
	return &StoredScenario{Steps: s.Steps, Rollout: s.Rollout}
}

// scenario is the inverse of [Scenario.stored].
func (s *StoredScenario) scenario() (*Scenario, error) {
	if s == nil {
		return nil, nil
	}
	steps, err := s.steps()
	if err != nil {
		return nil, err
	}
	scenario := &Scenario{Steps: steps, Rollout: s.Rollout}
	return scenario, scenario.check()
}

func (s *StoredScenario) steps() ([]Step, error) {
	if s.Steps != nil {
		if s.Requests != nil || s.Timing != "" || s.OtherValue {
			return nil, errors.New("plan.scenario has steps, so it can have no other field")
		}
		return s.Steps, nil
	}
	want, known := map[string]int{"": 1, retried: 1, string(Overtaking): 2, string(Together): 2}[s.Timing]
	switch {
	case !known:
		return nil, fmt.Errorf("plan.scenario.timing is %q; want %q, %q, %q or none", s.Timing, retried, Overtaking, Together)
	case len(s.Requests) != want:
		return nil, fmt.Errorf("plan.scenario has %d requests; its timing needs %d", len(s.Requests), want)
	}
	last := Step{Request: s.Requests[want-1], OtherValue: s.OtherValue}
	switch s.Timing {
	case "":
		return []Step{last}, nil
	case retried:
		retry := last
		retry.Start = Retry
		return []Step{last, retry}, nil
	}
	last.Start = Start(s.Timing)
	return []Step{{Request: s.Requests[0]}, last}, nil
}

// OldRelease returns the commit from which the scenario deploys, or "". The scenario may be nil.
func (s *StoredScenario) OldRelease() string {
	if s == nil {
		return ""
	}
	return s.Rollout.Commit()
}
