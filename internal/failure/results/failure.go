package results

import (
	"regexp"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// A Failure is how a world failed. It keeps this form from the world to the report, and only files have another.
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
	// Misuse says that the test has used Terrella wrongly.
	Misuse bool `json:"misuse,omitempty"`
	// Wrong is what the check has stated as data, such as "lost". It is empty if the check has only a message.
	Wrong string `json:"wrong,omitempty"`
	// Harmed has the values that the check has stated to be lost or doubled. A failure file does not keep them.
	Harmed Values `json:"harmed,omitempty"`
	// Signature is what samebug.Signature has made of the message. It is nil if the failure was seen from outside of
	// its world, or if its file has none.
	Signature Lines `json:"signature,omitempty"`
	// Key tells it from the other failures of its world; see [Waiver].
	Key uint64 `json:"key,omitempty"`
	// Anomalies say what went wrong in a world of workload.Serial, as far as the test does not know that already. They
	// are empty for the test's own checks, and in other tests.
	Anomalies []plan.Anomaly `json:"anomalies,omitempty"`

	// Cause is nil if the failure needs no fault, or has not been minimized.
	Cause *plan.Cause `json:"-"`
	// Fate is nil unless the run was recorded.
	Fate *Fate `json:"-"`
}

// Lines are stored as one text.
type Lines []string

// MarshalText implements [encoding.TextMarshaler].
func (l Lines) MarshalText() ([]byte, error) { return []byte(strings.Join(l, "\n")), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (l *Lines) UnmarshalText(text []byte) error {
	*l = strings.Split(string(text), "\n")
	return nil
}

// With returns a copy of the failure that has a cause.
func (f Failure) With(cause *plan.Cause) *Failure {
	f.Cause = cause
	return &f
}

// A Symptom is the part of a failure that is the same in all failures of a bug. It has no line, so it survives edits.
type Symptom struct {
	Property, Func, Assertion, Inside, Wrong string
	Stuck, Own                               bool
}

// Symptom returns the check that has failed, and how.
func (f *Failure) Symptom() Symptom {
	at := f.Place()
	return Symptom{f.Property, at.Declared(), at.Assertion, at.Inside, f.Wrong, f.Stuck, f.Own()}
}

// Place returns the site of the failure, or else the place at which a goroutine waits in its deadlock.
func (f *Failure) Place() plan.Site {
	if f.Waits != nil && f.Site.Func == "" {
		return *f.Waits
	}
	return f.Site
}

// Own reports whether the program itself has ended, by a panic or an error, and no check has failed.
func (f *Failure) Own() bool {
	return f.Ended == plan.ByPanic || f.Node != "" && f.Property == "" && f.Place().Func == ""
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

// A Fate is what became of the value that a failure names. It tells apart two bugs that break one check
// in the same words, such as an order that is never published and one that is dropped after its delivery.
type Fate struct {
	// Finding is what went wrong with the value. A small run may have too few values to tell.
	Finding string
	// Holder is the service that had a lost value last, and Acknowledged says that it had confirmed it.
	Holder       string
	Acknowledged bool
	// Reached has the services that got the value. It is empty if the run has not carried it.
	Reached []string
	// Waits has, for each service, the lines at which its goroutines have waited for long at the end.
	Waits map[string][]string
}
