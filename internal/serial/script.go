package serial

import (
	"fmt"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Request is one that the test lists. Others know it by its index.
type Request struct {
	// Name is unique. Route is the same for requests that differ only in their data.
	Name, Route string
	// Reads says that it changes nothing, and Keyed that it has an idempotency key.
	Reads, Keyed bool
	// Varies says that it has a placeholder for a new value.
	Varies bool
	// Needs are the earlier requests whose responses it uses, directly or not, in order.
	Needs []int
}

// A Step is a request with a value. Equal steps send the same bytes.
type Step struct {
	Request int
	Use     Use
}

// A Use says what a request is sent for. Each has its own value.
type Use int

const (
	Main       Use = iota
	Rival          // the same request with another value, at the same time
	Final          // after healing
	MainSetup      // for the sake of its response, which Main and Rival use
	FinalSetup     // likewise for Final
)

// Value returns what the placeholders of a step stand for, if the test lists so many requests.
func (s Step) Value(requests int) string {
	return fmt.Sprint("value-", int(s.Use)*requests+s.Request+1)
}

// A Script is a run without faults, in which each request comes after the response to the one before.
type Script struct {
	// Setup has the requests whose responses the steps need.
	Setup []int
	// Steps come before the state is first read, and Later after that.
	Steps, Later []Step
	// Settle is how long the work of a request takes at most.
	Settle time.Duration
	// Hurried says that the steps don't wait for that between them.
	Hurried bool
	Ending  Ending
	// Variation chooses the seed, the time and the numbers of sequences.
	Variation int
	// Seed, unless it is 0, takes the place of the variation's own.
	Seed uint64
}

// Key is the same for scripts that are the same run.
func (s Script) Key() string { return fmt.Sprint(s) }

// An Ending says what follows the first reading of the state.
type Ending int

const (
	// Brief is the ending of a run that looks right: the final request, and then hours in a few leaps.
	Brief Ending = iota
	// Patient is the ending of a run that looks wrong. It has no final request, which could cover that
	// up, and the system gets more time to run.
	Patient
	// Both is Brief and then Patient, for a run that looks wrong only in the end.
	Both
)

// A Stage is a moment at which the state is read.
type Stage int

const (
	AfterSteps   Stage = iota
	AfterFinal         // unless the ending is Patient
	AfterMinutes       // if it is
	AfterHours
	stages
)

// A Reference is what a script has led to.
type Reference struct {
	// Responses are those to Steps and Later.
	Responses []Response
	States    [stages]state.State
	// Again was read right after the state AfterMinutes, and shows what reading changes. It may be nil.
	Again state.State
	// Unread has a noun phrase for each store that could not be read.
	Unread []string
	// Waited is how long the system was given after the steps.
	Waited time.Duration
}

// A Response is what a client has learnt of a request.
type Response struct {
	Outcome Outcome
	// Text is the status or the error, for people.
	Text string
	Body string `json:",omitempty"`
	// LoggedOut says that the request was refused with 401 or 403.
	LoggedOut bool `json:",omitempty"`
}

// An Outcome says what a response promises.
type Outcome int

const (
	Unknown  Outcome = iota // the request may take effect, or not
	Conflict                // likewise, but the server is working: it has responded with 409
	Accepted
	Refused
	Unsent
)

// A Call is a step that a scenario has taken.
type Call struct {
	Step
	Response
}
