package pipeline

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

const ifSameBug = "If it is the same bug, update the baseline, or accept the new file too."

// compareWithAccepted looks for the accepted file that covers a minimized failure with some cause. A world
// can't always tell that by itself, as when a fault falls into the window just after an unrelated call.
func (p *Pipeline) compareWithAccepted(r Result, cause *plan.Cause) Location {
	at, smallest := Location{Cause: cause}, r.Smallest()
	at.notes = beyondLimits(smallest)
	if p.AcceptsNothing || smallest.SpoilsProcess() || cause == nil {
		return at
	}
	if r.Confirmation.replaced { // the run that found the failure may have had another bug than its replay
		return at
	}
	first, found := r.First.Failure, smallest.Failure.With(cause)
	var notesOnClass, otherNotes []string
	// Only the first run is sure to list the files, since minimizing may have run without them.
	for name, known := range accept.Failures(r.First) {
		if known.Cause == nil { // minimizing has looked whether the failure needs a fault
			continue
		}
		if accept.IsExceeded(r.First, name) { // the same cause does not make up for other values
			continue
		}
		// Minimizing may have slipped from another bug to the accepted one, so the first run has to fit too.
		if samebug.Covers(known, found) && samebug.CoversSymptom(known, first) && r.trigger(cause) >= 0 {
			if p.hasTelltales(r, name) {
				return Location{Cause: cause, AcceptedBy: name}
			}
			notesOnClass = append(notesOnClass, fmt.Sprintf("The test accepts %s, whose failure runs code that this one "+
				"does not.\n%s", outside.Line(name), ifSameBug))
			continue
		}
		switch note := outside.Lines(whyNotAccepted(name, known, first, found)); {
		case note == "":
		case known.Cause.Class == cause.Class:
			notesOnClass = append(notesOnClass, note)
		default:
			otherNotes = append(otherNotes, note)
		}
	}
	// One bug may have many files. A single one says enough, and one with this class of fault says the most.
	if notes := slices.Concat(notesOnClass, otherNotes); len(notes) > 0 {
		at.notes = append(at.notes, notes[0])
	}
	return at
}

// hasTelltales reports whether a minimized failure takes all branches that the failure of an accepted file needs.
func (p *Pipeline) hasTelltales(r Result, file string) bool {
	telltales := accept.Telltales(r.First, file)
	if len(telltales) == 0 {
		return true
	}
	how := worker.Options{Unaccept: true, Hits: faults.AllClasses}
	return p.Host.Run(pool.Task{Case: r.Smallest().Case, Options: how}).HasTaken(telltales)
}

// beyondLimits names the entries of the baseline that would cover the failure of a world, but for its values.
func beyondLimits(o *pool.Outcome) (notes []string) {
	for _, a := range o.Accepted {
		if a.Exceeded && a.IsLimited {
			notes = append(notes, fmt.Sprintf("The baseline lists %s, which has this symptom.\n"+
				"But this world names more or other values, so it may have a second bug. If not, update the baseline.",
				outside.Line(a.Name)))
		}
	}
	return notes
}

// whyNotAccepted says how a failure differs from that of an accepted file, if they have much in common.
// The failure is given as it was first found, and as it was minimized.
func whyNotAccepted(name string, known, first, found *results.Failure) string {
	differs := func(how string, accepted, here any) string {
		return fmt.Sprintf("The test accepts %s, which has %s.\n    accepted: %s\n    here:     %s\n%s",
			name, how, accepted, here, ifSameBug)
	}
	oneLine := func(f *results.Failure) string { return strings.Join(strings.Fields(f.Message), " ") }
	symptom, cause := samebug.CoversSymptom(known, found), samebug.Covers(known, known.With(found.Cause))
	switch {
	case symptom && cause:
		return fmt.Sprintf("Minimizing has led to the failure of %s, which the test accepts. But the world had "+
			"first failed with other faults or another message, so it may have a second bug:\n    %.300s\n"+
			"To see that run, add -sim.shrinktime=0.", name, oneLine(first))
	case symptom && known.Cause.String() == found.Cause.String():
		return differs("this symptom but other faults or sites", known.Cause.Details(), found.Cause.Details())
	case symptom:
		return differs("this symptom but another cause", known.Cause, found.Cause)
	case cause:
		return differs("this cause but another check or message",
			fmt.Sprintf("%.300s", oneLine(known)), fmt.Sprintf("%.300s", oneLine(found)))
	}
	return ""
}

// beforeSlip checks that minimizing has not moved the fault of another bug into an accepted window. It runs
// the triggering fault as it first was, without the others of its class. If that fails by another bug, it
// returns that run and its cause.
func (v *investigation) beforeSlip(r Result, accepted *plan.Cause) (*pool.Outcome, *plan.Cause) {
	c, all := r.First.Case, r.start().Faults
	trigger := all[r.trigger(accepted)]
	c.Given = true
	c.Faults = slices.DeleteFunc(slices.Clone(all), func(f faults.Fault) bool {
		return f.String() != trigger.String() && !f.Spec().Setting && !slices.Contains(accepted.With, f.Class())
	})
	o := v.Host.Run(pool.Task{Case: c})
	cause := v.causeOf(r, o)
	if !samebug.Apart(v.want.With(cause), v.want.With(accepted)) {
		return nil, nil
	}
	return o, cause
}

// withoutTrigger returns the case of the first run of an accepted failure, without its triggering fault.
func (r *Result) withoutTrigger() plan.Case {
	c, i := r.First.Case, r.trigger(r.Location.Cause)
	c.Given = true
	c.Faults = slices.Delete(slices.Clone(r.start().Faults), i, i+1)
	return c
}
