package samebug

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// A Failure has what failures are compared by.
type Failure struct {
	Check
	Site    plan.Site
	Message string
	// Signature is what [Signature] has made of the message. The files of earlier releases have none,
	// and neither has a failure that was seen from outside of its world.
	Signature []string
	// Anomalies are copied from [results.Failure].
	Anomalies []plan.Anomaly
	// Cause is nil if the failure needs no fault, or has not been minimized.
	Cause *plan.Cause
	// Fate is nil unless the run was recorded.
	Fate *Fate
}

// broader returns the check with the property of which its own is a mild case; see [results.Broader].
func (c Check) broader() Check {
	c.Property = results.Broader(c.Property)
	return c
}

// A Check is the part of a symptom that is the same in all failures of a bug. It has no line, so it
// survives edits.
type Check struct {
	Property, Func, Assertion, Inside, Wrong string
	Stuck                                    bool
	// Own says that the program itself has ended, by a panic or an error, and no check has failed.
	Own bool
}

// Of returns the failure of a world, or nil if it has none.
func Of(f *results.Failure) *Failure {
	if f == nil {
		return nil
	}
	at := f.Site
	if f.Waits != nil && at.Func == "" {
		at = *f.Waits
	}
	own := f.Ended == plan.ByPanic || f.Node != "" && f.Property == "" && at.Func == ""
	return &Failure{
		Check: Check{f.Property, at.Declared(), at.Assertion, at.Inside, f.Wrong, f.Stuck, own},
		Site:  f.Site, Message: f.Message, Signature: f.SignatureLines(), Anomalies: f.Anomalies,
	}
}

// In returns the failure of a file.
func In(f *plan.File) *Failure { return Of(results.FailureIn(f)).With(f.Cause) }

// With returns a copy of the failure that has a cause.
func (f Failure) With(cause *plan.Cause) *Failure {
	f.Cause = cause
	return &f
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

// contradicts reports whether a smaller run fails by another bug: its value has another fate, or the
// service that had lost the value is stuck instead. Either fate may be nil.
func (f *Fate) contradicts(small *Fate) bool {
	if f == nil || small == nil {
		return false
	}
	isNew := func(line string) bool { return !slices.Contains(f.Waits[f.Holder], line) }
	switch {
	case f.Holder != "" && slices.ContainsFunc(small.Waits[f.Holder], isNew):
		return true
	case f.Finding == "", small.Finding == "" && len(small.Reached) == 0:
		return false
	case small.Finding != "" && small.Finding != f.Finding:
		return true
	case f.Holder == "":
		return false
	case small.Holder != "":
		return small.Holder != f.Holder || small.Acknowledged != f.Acknowledged
	}
	return !slices.Contains(small.Reached, f.Holder)
}
