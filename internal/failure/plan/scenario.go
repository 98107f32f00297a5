package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
)

// A Scenario is the list of steps that a world of workload.Serial takes. It never changes once it is made.
type Scenario struct {
	Steps []Step `json:"steps"`
	// Rollout is nil unless the scenario sends its request during a deploy.
	Rollout *Rollout `json:"rollout,omitempty"`
}

// A Step sends a request, or skips ahead in time so that scheduled jobs run.
type Step struct {
	// Request is the name under which the test lists it.
	Request string `json:"request,omitempty"`
	Start   Start  `json:"start,omitempty"`
	// OtherValue gives the request's placeholders another value than an earlier step with the same request had.
	OtherValue bool `json:"other_value,omitempty"`
	// Copies, if it is not 0, makes the step a burst: this number of clients send the request at once.
	Copies int `json:"copies,omitempty"`
	// Skip is set instead of Request.
	Skip Duration `json:"skip,omitempty"`

	// Test is set instead of Request in a first step that runs an existing test, up to the request that Sent names.
	Test string `json:"test,omitempty"`
	// Sent says which of that test's requests is meant, as in "PUT /carts/* #2".
	Sent string `json:"sent,omitempty"`
}

// A Start says when a request is sent, relative to the step before it.
type Start string

const (
	// Afterwards waits until the work of the previous step is done.
	Afterwards Start = ""
	// Setup sends the request before all faults, to prepare the data for the other steps.
	Setup Start = "setup"
	// Next waits only for the previous response.
	Next Start = "next"
	// Retry is like Next, but sends nothing unless the outcome of the previous request is unknown.
	Retry Start = "retry"
	// Overtaking is like Afterwards, but stops waiting when a fault begins.
	Overtaking Start = "overtaking"
	// Together does not wait at all.
	Together Start = "together"
)

const (
	// maxRequests limits a scenario, apart from its setup. Four requests have 65 serial orders.
	maxRequests = 4
	maxCopies   = 1000
	// MaxSkipped limits the sum of a scenario's skips.
	MaxSkipped = 400 * 24 * time.Hour
)

// Requests returns the steps that send a request while faults can occur.
func (s Scenario) Requests() []Step {
	return slices.DeleteFunc(slices.Clone(s.Steps), func(step Step) bool { return step.Request == "" || step.Start == Setup })
}

// HasTest reports whether the scenario begins with an existing test. It may be nil.
func (s *Scenario) HasTest() bool { return s != nil && len(s.Steps) > 0 && s.Steps[0].Test != "" }

func (s Scenario) String() string {
	var parts []string
	for _, step := range s.Steps {
		parts = append(parts, step.String())
	}
	if s.Rollout != nil {
		parts = append(parts, s.Rollout.String())
	}
	return strings.Join(parts, ", ")
}

func (s Step) String() string {
	text := s.Request
	if s.OtherValue {
		text += " with another value"
	}
	switch {
	case s.Test != "":
		return s.Test + " up to " + s.Sent
	case s.Skip > 0:
		return source.Span(time.Duration(s.Skip)) + " pass"
	case s.Copies > 0:
		return fmt.Sprintf("%s from %d clients at once", text, s.Copies)
	}
	switch s.Start {
	case Setup:
		return text + " to prepare"
	case Next:
		return "then at once " + text
	case Retry:
		return "with a retry"
	case Overtaking:
		return "and " + text + " when a fault begins"
	case Together:
		return "and " + text + " at the same time"
	}
	return text
}

// HasOvertaking reports whether a request is sent when a fault begins.
func (s Scenario) HasOvertaking() bool {
	return slices.ContainsFunc(s.Steps, func(step Step) bool { return step.Start == Overtaking })
}

// check returns an error if a scenario makes no sense.
func (s Scenario) check() error {
	var previous Step
	var skipped time.Duration
	for i, step := range s.Steps {
		if err := step.check(previous); err != nil {
			return fmt.Errorf("step %d of plan.scenario %w", i+1, err)
		}
		previous = step
		skipped += time.Duration(step.Skip)
	}
	requests := s.Requests()
	isBurst := func(step Step) bool { return step.Copies > 0 }
	switch {
	case len(requests) == 0 || len(requests) > maxRequests:
		return fmt.Errorf("plan.scenario has %d requests apart from its setup; want 1 to %d", len(requests), maxRequests)
	case len(requests) > 1 && slices.ContainsFunc(requests, isBurst):
		return errors.New("plan.scenario has a burst, so it can have no other request")
	case s.HasTest() && !s.isPair():
		return errors.New("plan.scenario begins with a test, so it needs one or two further steps that send requests " +
			"of that test, and one of them has to be the request at which the test stops")
	case skipped > MaxSkipped:
		return fmt.Errorf("plan.scenario skips more than %s", source.Span(MaxSkipped))
	case s.Rollout != nil:
		return s.Rollout.check(s)
	}
	return nil
}

// isPair reports whether the steps after an existing test are one or two of its requests, with the one at which it stops.
func (s Scenario) isPair() bool {
	requests := s.Requests()
	if len(s.Steps) != 1+len(requests) || len(requests) > 2 {
		return false
	}
	first, other := requests[0], requests[len(requests)-1]
	if first.Sent != s.Steps[0].Sent {
		first, other = other, first
	}
	isSame, hasSameRoute := other.Sent == first.Sent, other.Request == first.Request
	return first.Sent == s.Steps[0].Sent && first.Sent != "" && other.Sent != "" && (hasSameRoute || !isSame) &&
		!first.OtherValue && other.OtherValue == (hasSameRoute && !isSame)
}

// check returns the rest of a sentence about a step that makes no sense. For the first step, previous is zero.
func (s Step) check(previous Step) error {
	isFirst := previous == Step{} || previous.Start == Setup
	switch {
	case s.Skip < 0 || time.Duration(s.Skip) > MaxSkipped:
		return fmt.Errorf("skips %v; want at most %s", time.Duration(s.Skip), source.Span(MaxSkipped))
	case s.Copies < 0 || s.Copies > maxCopies:
		return fmt.Errorf("has %d copies; want at most %d", s.Copies, maxCopies)
	case s.Skip > 0 && s != Step{Skip: s.Skip}:
		return errors.New("skips time, so it can have no other field")
	case s.Test != "" && (previous != Step{} || s != Step{Start: Setup, Test: s.Test, Sent: s.Sent}):
		return errors.New(`runs a test, so it has to be the first, and can have only "sent" and the start "setup"`)
	case s.Skip == 0 && s.Request == "" && s.Test == "":
		return errors.New("needs a request or a skip")
	}
	var fits bool
	switch s.Start {
	case Afterwards:
		fits = true
	case Setup:
		fits = isFirst
	case Overtaking:
		fits = !isFirst
	case Next, Together:
		fits = !isFirst && previous.Request != ""
	case Retry:
		fits = !isFirst && previous.Request == s.Request && previous.OtherValue == s.OtherValue
	default:
		return fmt.Errorf("starts %q; want %q, %q, %q, %q, %q or nothing", s.Start, Setup, Next, Retry, Overtaking, Together)
	}
	if !fits {
		return fmt.Errorf("starts %q, which is not possible in its place", s.Start)
	}
	return nil
}
