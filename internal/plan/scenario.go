package plan

import (
	"fmt"
	"strings"
)

// A Scenario says which requests a world of workload.Serial sends. It never changes once it is made.
type Scenario struct {
	// Requests has the names of one or two.
	Requests []string `json:"requests"`
	Timing   Timing   `json:"timing,omitempty"`
	// OtherValue says that the second request is the first with another value.
	OtherValue bool `json:"other_value,omitempty"`
}

// A Timing says when the second request of a scenario is sent.
type Timing string

const (
	// Alone has no second request.
	Alone Timing = ""
	// Retried sends the only request again if its outcome is unknown.
	Retried Timing = "retried"
	// Overtaking sends it when the first fault begins, or else when the work of the first is done.
	Overtaking Timing = "overtaking"
	// Together sends both at once.
	Together Timing = "together"
)

func (s Scenario) String() string {
	text := strings.Join(s.Requests, " and ")
	if s.OtherValue {
		text += " with another value"
	}
	switch s.Timing {
	case Retried:
		text += ", with a retry"
	case Overtaking:
		text += ", the second when a fault begins"
	case Together:
		text += ", at once"
	}
	return text
}

// check returns an error if a scenario, which may be nil, makes no sense.
func (s *Scenario) check() error {
	if s == nil {
		return nil
	}
	want, known := map[Timing]int{Alone: 1, Retried: 1, Overtaking: 2, Together: 2}[s.Timing]
	switch {
	case !known:
		return fmt.Errorf("plan.scenario.timing is %q; want %q, %q, %q or none", s.Timing, Retried, Overtaking, Together)
	case len(s.Requests) != want:
		return fmt.Errorf("plan.scenario has %d requests; its timing needs %d", len(s.Requests), want)
	}
	return nil
}
