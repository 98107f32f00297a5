package serial

import (
	"time"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A History is what a world has recorded so far.
type History struct {
	Seed     uint64
	Scenario *Scenario `json:"-"`
	Began    time.Time
	Calls    []Call
	Ending   Ending
	// Readings has the latest reading of a world that looks right. Otherwise it has the first reading that has stayed
	// wrong, and all after it.
	Readings []Reading
	// Earliest has the first reading after the steps, from before the time for recovery. It may be nil. In a
	// relay, it is from between the two steps.
	Earliest state.Changes
	// EarliestAt is when Earliest was read.
	EarliestAt time.Time
	// ShortLived is what the readings have left out. Only the questions for a verdict have it.
	ShortLived compare.WordLog `json:",omitzero"`
	// Faults counts all that have begun. Work has an entry for each time that the stores were read.
	Faults int
	Work   []Work
	// Interruptions counts the faults which do more than let one request overtake another.
	Interruptions int
	// Deadlocked is a server that has broken a deadlock, or "". It is only set if [Workload.MayBeDueToDeadlock] holds.
	Deadlocked string
	// LostLogin says that the client was logged out, unlike in the references, and could not log in again.
	LostLogin bool
	// Results has the results of the GET requests at the very end, if a verdict has asked for them.
	Results state.Changes
	// Queried has the words that programs have sent to servers for the GET requests during a deploy, in lower case.
	Queried []string `json:",omitempty"`
	// Retry is nil unless a client has sent its failed request again in the very end.
	Retry *Retry
}

// A Reading is what the stores and the GET requests have shown at one time.
type Reading struct {
	// Stage is the one of the references with which it is compared.
	Stage   Stage
	At      time.Time
	Changes state.Changes
	// Err is not nil if the data could not be read.
	Err error
}

// Work says how many calls the programs have made between the first fault and some time.
type Work struct {
	Until time.Time
	Calls int
}

// A Retry is a repeated call, with the reading after it.
type Retry struct {
	Call    Call
	Changes state.Changes
}

// A Call is a request that a world has sent.
type Call struct {
	Input
	Response
	// Step is its index in the scenario. It is beyond the steps for a final request.
	Step int
}

// A Response is what a client has learnt of a request.
type Response struct {
	Outcome Outcome
	// Text is the status or the error, for people.
	Text string
	Body string `json:",omitempty"`
	// Status is the HTTP status, or 0.
	Status int `json:",omitempty"`
	// Cookies has a line such as "sid=7" for each that an accepted request has set. Only their tokens are checked.
	Cookies string `json:",omitempty"`
	// Redirect is zero unless the request was a write that has led to another page.
	Redirect Redirect `json:",omitzero"`
	// LoggedOut says that the request was refused with 401 or 403, or by a redirect to the login.
	LoggedOut bool `json:",omitempty"`
	// Unlike says that its status is one of success, but its body is not; see [Scenario.Interpret].
	Unlike bool `json:",omitempty"`
	// IsDeferred says that its status is 202, unlike that of the successes. It promises the effect, but not their body.
	IsDeferred bool `json:",omitempty"`
	// Sent and Done enclose the call.
	Sent, Done time.Time
}

// A Redirect is the response of a form. The body and the status of the call come from the next page.
type Redirect struct {
	// To is the path and the query of that page, with a star for each id.
	To string
	// ToLogin says that the client has logged in there, and LacksPage that the page has not come.
	ToLogin, LacksPage bool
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

// IsOpen reports whether the client can't tell if the request has taken effect.
func (o Outcome) IsOpen() bool { return o == Unknown || o == Conflict }
