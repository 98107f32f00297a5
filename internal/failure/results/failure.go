package results

import (
	"regexp"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// A Failure is how a world failed.
type Failure struct {
	Property string        `json:"property"`
	Message  string        `json:"message"`
	Site     plan.Site     `json:"site"`
	Ended    plan.Ended    `json:"ended,omitempty"`
	Waits    *plan.Site    `json:"waits,omitempty"`
	Node     string        `json:"node,omitempty"`
	Step     uint64        `json:"step"`
	At       time.Duration `json:"at"` // virtual
	// Stuck says that a property did not come true while a goroutine of a node hung.
	Stuck bool `json:"stuck,omitempty"`
	// Machine says that the step depends on the machine: the world reached a limit of real time or
	// memory.
	Machine bool `json:"machine,omitempty"`
	// Refusal is what Refused reports.
	Refusal bool `json:"refusal,omitempty"`
	// Wrong is what the check has stated as data, such as "lost". It is empty if the check has only a message.
	Wrong string `json:"wrong,omitempty"`
	// Signature has the lines of a failure file's signature.
	Signature string `json:"signature,omitempty"`
	// Anomalies say what went wrong in a world of workload.Serial, as far as the test does not know that already. They
	// are empty for the test's own checks, and in other tests.
	Anomalies []plan.Anomaly `json:"anomalies,omitempty"`
}

// SignatureLines returns the signature as a failure file has it, or nil if there is none.
func (f *Failure) SignatureLines() []string {
	if f.Signature == "" {
		return nil
	}
	return strings.Split(f.Signature, "\n")
}

// Refused reports whether the program was stopped for something that worlds don't have, such as
// functions written in C. It is no bug of the program, then.
func (f *Failure) Refused() bool { return f.Refusal }

// Expected reports whether this is the failure of a planted bug, given the test's sim.Config.Expect.
func (f *Failure) Expected(pattern string) bool {
	matches, _ := regexp.MatchString(pattern, f.Title()) // package sim has checked the pattern
	matchesBroader, _ := regexp.MatchString(pattern, f.Broader().Title())
	return (matches || matchesBroader) && !f.Refused()
}

// Broader returns a copy of the failure with the property of which its own is a mild case; see [Broader].
func (f *Failure) Broader() *Failure {
	broader := *f
	broader.Property = Broader(f.Property)
	return &broader
}

// Title says in one line what failed.
func (f *Failure) Title() string {
	text, _, _ := strings.Cut(strings.TrimSpace(strings.TrimPrefix(f.Property+": "+f.Message, ": ")), "\n")
	return text
}
