// Package samebug decides whether two failures are the same.
//
// It knows two things of a failure. Its symptom is what was seen to go wrong, and is known at once. Its
// cause is the triggering fault at its call sites, and is known once the failure is minimized.
//
// No rule is always right, so there are three questions. Each leans to the side on which a mistake
// does less harm:
//
//   - [Reproduces] compares two runs of one binary, while a failure is minimized and measured.
//   - [Recurs] compares a saved failure with a run after an edit. In doubt it says yes, so that no fix
//     is believed too early.
//   - [Covers] compares a known failure with a new one, in order to accept it or to leave it out of a
//     report. In doubt it says no, so that no bug hides behind another.
//
// The rest of the package is made of these. group.go sorts failures into bugs, and known.go recognises
// a known bug in a world that has not been minimized. The findings of workload.Serial need no cause (anomaly.go).
package samebug

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Reproduces reports whether b shows the failure a again, in the same binary. It has to fail at the same
// line, but its message may be shorter or name other things. Either failure may be nil.
func Reproduces(a, b *results.Failure) bool {
	switch {
	case a == nil || b == nil:
		return false
	case a.Property != b.Property, a.Wrong != b.Wrong, a.Stuck != b.Stuck:
		return false
	case a.Site.Func != b.Site.Func, a.Site.Line != b.Site.Line:
		return false
	case contradicts(a.Fate, b.Fate):
		return false
	case haveAnomalies(a, b) && !slices.ContainsFunc(b.Anomalies, sawSameAs(a.Anomalies[0])):
		return false
	case a.Wrong == string(trace.Differs):
		return len(a.Signature) == 0 || slices.Contains(b.Signature, a.Signature[0])
	case a.Wrong != "":
		return true
	case slices.Contains(a.Signature, WrongValue):
		return slices.Contains(b.Signature, WrongValue)
	case !multiline(a.Message):
		return similar(a.Message, b.Message) || slices.Equal(Signature(a.Message), Signature(b.Message))
	case len(a.Signature) == 0 || len(b.Signature) == 0: // no check has failed, as in a data race
		return true
	}
	return hasSimilar(a.Signature, b.Signature[0])
}

// SharesDetail reports whether two failures have a line in common below the first line of their messages, or have no
// such lines to compare. "The audit fails" is about another bug if it lists a letter than if it lists a payment.
func SharesDetail(a, b *results.Failure) bool {
	lines, others := Signature(a.Message), Signature(b.Message)
	if a.Wrong != "" || haveAnomalies(a, b) || len(lines) < 2 || len(others) < 2 {
		return true
	}
	return slices.ContainsFunc(lines[1:], func(line string) bool { return slices.Contains(others, line) })
}

// Recurs reports whether b, which may be nil, is a saved failure. An edit may rename a function, move
// lines or reword a message, so one of them that stays is enough.
func Recurs(saved, b *results.Failure) bool {
	if b == nil || saved.Property != b.Property && saved.Property != results.Broader(b.Property) {
		return false
	}
	switch was := saved.Site; {
	case haveAnomalies(saved, b) && !related(saved.Anomalies, b.Anomalies):
		return false
	case saved.Property != "", was.Func == "":
		return true
	case was.Declared() == b.Site.Declared(), was.Declared() == b.Site.Former().Declared():
		return true
	case was.File != "" && was.File == b.Site.File && was.Line == b.Site.Line:
		return true
	}
	return saved.Message != "" && shareWords(source.FirstLine(saved.Message), source.FirstLine(b.Message))
}

// Covers reports whether a minimized failure shows nothing that a known one does not: it has the known
// symptom, and the known cause.
func Covers(known, b *results.Failure) bool {
	if !CoversSymptom(known, b) {
		return false
	}
	if haveAnomalies(known, b) {
		return true
	}
	for _, cause := range known.Cause.Forms() {
		if b.Cause != nil && coversCause(cause, b.Cause) {
			return true
		}
	}
	return known.Cause == nil && b.Cause == nil
}

// CoversSymptom is the half of [Covers] that needs no minimizing. The same check has to fail, and each
// line of its signature has to be known. The failure b may be nil.
func CoversSymptom(known, b *results.Failure) bool {
	switch {
	case haveAnomalies(known, b):
		return Subtract(b.Anomalies, known.Anomalies) == nil
	case b == nil || known.Symptom() != b.Symptom() && known.Symptom() != b.Broader().Symptom():
		return false
	case len(known.Signature) == 0 || len(b.Signature) == 0:
		return coversWithoutSignature(known, b)
	}
	coversAnyCaller := !slices.ContainsFunc(known.Signature, namesCaller)
	return !slices.ContainsFunc(b.Signature, func(line string) bool {
		return !slices.Contains(known.Signature, line) && !(coversAnyCaller && namesCaller(line))
	})
}

// CalledFrom begins the line of a signature that names the user's function below a panic in a library.
const CalledFrom = "(called from) "

func namesCaller(line string) bool { return strings.HasPrefix(line, CalledFrom) }

// FailSameCheck reports whether b has the symptom of a known failure, or another one that the same line reports in the
// same first words. The checker calls one illegal history a stale read, and the next a lost write.
func FailSameCheck(known, b *results.Failure) bool {
	switch {
	case CoversSymptom(known, b):
		return true
	case len(known.Signature) == 0 || len(b.Signature) == 0:
		return false
	}
	return known.Site == b.Site && known.Signature[0] == b.Signature[0]
}

// StuckWork is the name by which a test accepts the failures that a hanging goroutine explains.
const StuckWork = "stuck work"

// NameCovers is [Covers] for a name that a test has given to sim.World.Accept. Only the first line of a
// message counts, since the others hold stacks and histories in which a name may occur by chance.
func NameCovers(name string, f *results.Failure) bool {
	return nameMatches(name, f) || nameMatches(name, f.Broader())
}

func nameMatches(name string, f *results.Failure) bool {
	switch {
	case name == StuckWork && f.Stuck:
		return f.Wrong != string(trace.Doubled) // work that is stuck does nothing twice
	case name == f.Property, strings.Contains(source.FirstLine(f.Message), name):
		return true
	}
	return len(name) > len(f.Property) && strings.HasPrefix(f.Title(), name)
}
