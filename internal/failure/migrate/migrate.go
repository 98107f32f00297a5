// Package migrate reads the failures that any release has stored, and gives them today's form. So no other code has
// to ask how old a file is. What a release did not store stays unknown, such as a signature or the paths of a cause.
//
// The files themselves stay as they are.
package migrate

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// ReadFailure reads a failure file that the user has named. An error says what is wrong with it, or wraps the error
// of package os.
func ReadFailure(name string) (*plan.File, error) {
	data, err := outside.ReadFile(name, plan.MaxFile)
	return named(name, data, err)
}

// ReadFailureIn is ReadFailure for a file that was found in a folder.
func ReadFailureIn(given *outside.Folders, name string) (*plan.File, error) {
	data, err := given.ReadFile(name, plan.MaxFile)
	return named(name, data, err)
}

// named decodes what was read from a file, and adds its name to an error.
func named(name string, data []byte, err error) (*plan.File, error) {
	if err != nil {
		return nil, err
	}
	f, err := DecodeFailure(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return f, nil
}

// DecodeFailure reads the contents of a failure file.
func DecodeFailure(data []byte) (*plan.File, error) {
	f, err := plan.Decode(data)
	if err != nil {
		return nil, err
	}
	if saysNoEnd(f) {
		ReadEnding(f)
	}
	if f.Signature == nil && looksSwept(f) {
		f.Swept = true
	}
	if f.Plan.Start.IsZero() && hasOnlyPowerFailure(f) { // all later files have a start
		for i, a := range f.Anomalies {
			f.Anomalies[i].PowerFailure = a.PowerFailure || a.Kind == results.LostEffect
		}
	}
	f.Message, f.Signature = Message(f.Property, f.Message, f.Signature)
	if hasWordsForValue(f) {
		f.Signature = append(f.Signature, samebug.WrongValue)
	}
	if f.Original != nil {
		f.Original.Message, _ = Message(f.Property, f.Original.Message, nil)
	}
	return f, nil
}

// aboutValues are the properties of workloads whose signatures had the words of their messages, up to release 6243aa2f.
var aboutValues = []string{
	"lost write", "phantom value", "replicas differ",
	"offset reused", "read skips a record", "wrong order",
	"token goes back", "token reused", "two holders",
	"negative balance", "wrong balance", "wrong total",
	"progress overtakes an event", "revision goes back", "revision reused", "write applied twice",
	"watch begins too early", "watch goes back", "watch misses a delete", "watch misses an event",
}

// hasWordsForValue reports whether a failure may be of such a property. Its words have to stay, since a check of the
// user's may have the same name.
func hasWordsForValue(f *plan.File) bool {
	if !slices.Contains(aboutValues, f.Property) || f.Wrong != "" {
		return false
	}
	return len(f.Signature) == 1 && f.Signature[0] != samebug.WrongValue
}

// hasOnlyPowerFailure reports whether that is the one fault of a failure. Sweeps and the minimizer
// prefer a kill, so the failure needs more than that. Files up to release 6243aa2f don't say so in
// their anomalies.
func hasOnlyPowerFailure(f *plan.File) bool {
	c, _ := f.Plan.Case() // a plan that makes no sense has no faults
	return len(c.Faults) == 1 && c.Faults[0].Kind == "crash"
}

// looksSwept reports whether a sweep has found a failure of release 29d296cd, whose files don't say so. No count of
// seeds has led to such a failure, and it had only one or two faults, both at calls.
func looksSwept(f *plan.File) bool {
	c, _ := f.FirstPlan().Case() // a plan that makes no sense has no faults
	switch {
	case f.Cause == nil, f.Rate(plan.Seeds).Of > 0:
		return false
	case len(c.Faults) == 0, len(c.Faults) > 2:
		return false
	}
	return !slices.ContainsFunc(c.Faults, func(one faults.Fault) bool { return one.When.Edge == 0 })
}
