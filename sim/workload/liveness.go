package workload

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// This file checks that each kind of operation works again after healing.
//
// The verdict belongs to one world, but it never rests on the operations that clients have drawn: a storm may defeat
// all of them, and minimizing may drop all of them. It rests on further operations, which are made after healing and
// repeated for as long as the system may take to recover.

// A kind is a kind of operation, such as the writes of a Register.
type kind struct {
	name string
	// successes returns how many have succeeded in this world, and when the last one did.
	successes func() (n int, last time.Duration)
	// attempts returns all of them, in the order of their calls. It may be nil unless they are writes.
	attempts func() []attempt
}

// kindOf returns the kind of those operations of a history that match.
func kindOf[In, Out any](name string, h *checker.History[In, Out], matches func(In, Out) bool) kind {
	successes := func() (n int, last time.Duration) {
		for _, op := range h.Operations() {
			if op.Outcome == checker.OutcomeOK && matches(op.In, op.Out) {
				n, last = n+1, max(last, when(op.Return))
			}
		}
		return n, last
	}
	attempts := func() (all []attempt) {
		for _, op := range h.Operations() {
			if matches(op.In, op.Out) {
				all = append(all, attempt{op.Client, keyOf(op.In), op.Outcome == checker.OutcomeOK})
			}
		}
		return all
	}
	return kind{name, successes, attempts}
}

// kindOfCall is kindOf for the calls that have the name as their kind.
func kindOfCall[Out any](name string, h *checker.History[call, Out]) kind {
	return kindOf(name, h, func(in call, _ Out) bool { return in.kind == name })
}

// A stepError is an error of a function that makes several kinds of operation. It says which of them has failed.
type stepError struct {
	error
	kind kind
}

// blame marks an error as one of this kind of operation. It returns nil for nil.
func (k kind) blame(err error) error {
	if err == nil {
		return nil
	}
	return stepError{err, k}
}

// insist repeats a write until it succeeds, and reports whether it did so in time. One server is enough for now unless
// the System says otherwise; see insistWhereTheyWorked.
func (r *run[C]) insist(k kind, f func(*client[C]) error) bool {
	if !r.insistOnce(k, f) {
		return false
	}
	if !slices.ContainsFunc(r.finalWrites, func(known finalWrite[C]) bool { return known.kind.name == k.name }) {
		r.finalWrites = append(r.finalWrites, finalWrite[C]{k, f})
	}
	return !r.WritesEverywhere || r.insistEverywhere(k, r.Recovery, f)
}

// useWantedValues repeats the final writes until they have used as many values as the search asks for, which is
// usually none. Then it inspects the data again.
func (r *run[C]) useWantedValues(endings []ending[C]) {
	var used int64
	kernel.Aside(func() { used = r.values.Load() })
	wanted := control.OfWorld(r.w).UsedValues(used)
	if wanted <= used || r.hasFailed() {
		return
	}
	for ; used < wanted; used = r.values.Load() {
		for _, write := range r.finalWrites {
			if !r.insistOnce(write.kind, write.send) {
				return
			}
		}
		if r.values.Load() == used { // these writes take no values
			return
		}
	}
	for _, e := range endings {
		e.inspect()
	}
	r.verdict.report(r.w)
}

// insistOnce calls f through one server after the other until it succeeds, and reports whether it did so in time.
func (r *run[C]) insistOnce(k kind, f func(*client[C]) error) bool {
	return r.retry(k, r.Recovery, func(errs *errorCounts) bool { return r.anywhere(errs, f) })
}

// insistEverywhere calls f until it has succeeded through each server, and reports whether it did so in time.
func (r *run[C]) insistEverywhere(k kind, within time.Duration, f func(*client[C]) error) bool {
	for _, server := range r.Servers {
		if errs, ok := r.repeat(within, func(errs *errorCounts) bool {
			err := r.through(server, f)
			if err != nil {
				errs.add(server, err.Error())
			}
			return err == nil
		}); !ok {
			r.verdict.giveUpOn(server, k, within, errs)
			return false
		}
	}
	return true
}

// anywhere calls f through each server until it succeeds. It begins with the server that succeeded last.
func (r *run[C]) anywhere(errs *errorCounts, f func(*client[C]) error) bool {
	for range r.Servers {
		server := r.Servers[r.writable]
		err := r.through(server, f)
		if err == nil {
			return true
		}
		errs.add(server, err.Error())
		r.writable = (r.writable + 1) % len(r.Servers)
	}
	return false
}

// retry repeats an attempt until it succeeds. If the time runs out first, it notes a violation and returns false.
func (r *run[C]) retry(k kind, within time.Duration, attempt func(*errorCounts) bool) bool {
	errs, ok := r.repeat(within, attempt)
	if !ok {
		r.verdict.giveUp(k, within, errs)
	}
	return ok
}

// repeat is retry without a verdict. It returns the errors that the attempts have counted.
func (r *run[C]) repeat(within time.Duration, attempt func(*errorCounts) bool) (errs errorCounts, ok bool) {
	deadline := r.w.Elapsed() + within
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		last := r.w.Elapsed() >= deadline
		if ok = attempt(&errs); ok || last {
			return errs, ok
		}
		time.Sleep(min(pause, deadline-r.w.Elapsed()))
	}
}

// giveUp notes that a kind of operation does not work after healing. There are two properties so that minimizing,
// which keeps the property, can't turn a system that has stopped working into one that seems never to have worked.
func (v *verdict) giveUp(k kind, waited time.Duration, errs errorCounts) {
	property := noRecovery
	if n, _ := k.successes(); n == 0 {
		property = neverSucceeded
	}
	v.notLive(property, k.stillFails("", waited, errs))
}

// giveUpOn notes that a kind of operation does not work through one server. That is "no recovery" even if it has never
// worked, because the server may have been down since the storm began.
func (v *verdict) giveUpOn(server string, k kind, waited time.Duration, errs errorCounts) {
	v.notLive(noRecovery, k.stillFails(" through "+server, waited, errs))
}

// stillFails returns the message for a kind of operation that does not work after healing.
func (k kind) stillFails(where string, waited time.Duration, errs errorCounts) string {
	after := source.Minutes(waited) + " after the faults ended"
	switch n, last := k.successes(); {
	case n > 0:
		return fmt.Sprintf("a final %s%s still fails %s, although %d succeeded in this world, most recently at %v; %v",
			k.name, where, after, n, last, errs)
	case where != "":
		return fmt.Sprintf("no %s succeeded in this world, and it still fails%s %s; %v", k.name, where, after, errs)
	}
	return fmt.Sprintf("no %s succeeded in this world, even %s; %v", k.name, after, errs)
}

// errorCounts count errors in the order of their first occurrence. Errors that differ only in numbers, such as ports
// and the names of values, count as one.
type errorCounts []errorCount

type errorCount struct {
	shape, text, server string // the last two are of the first occurrence
	n                   int
}

// numbers matches a number, with the dots that may pad a value.
var numbers = regexp.MustCompile(`\d+\.*`)

func (e *errorCounts) add(server, text string) {
	shape := numbers.ReplaceAllString(text, "#")
	if i := slices.IndexFunc(*e, func(c errorCount) bool { return c.shape == shape }); i >= 0 {
		(*e)[i].n++
		return
	}
	*e = append(*e, errorCount{shape, text, server, 1})
}

// String gives the most common error last, where minimizing looks for the cause of a failure. It gives the runner-up
// too: if two followers say "not the leader", the error of the leader is the one that matters.
func (e errorCounts) String() string {
	if len(e) == 0 {
		return "there was no error"
	}
	sorted, all := slices.Clone(e), 0
	slices.SortStableFunc(sorted, func(a, b errorCount) int { return b.n - a.n })
	for _, c := range sorted {
		all += c.n
	}
	text := fmt.Sprintf("the most common error (%d of %d) is: %s", sorted[0].n, all, sorted[0].text)
	if len(sorted) > 1 {
		text = fmt.Sprintf("%s says %q, and %s", sorted[1].server, sorted[1].text, text)
	}
	return text
}
