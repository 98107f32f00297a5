// Package departure finds where a run of workload.Serial has left a run without faults.
//
// Both runs are read as lists of steps, which are the statements, calls and writes of the user's programs. They are
// compared by what each line of code has done how often, since their times and ids differ. There are three ways to
// part:
//
//   - In a race, one request reads data that another changes before the first has written.
//   - After a fault, a write of the other run does not take effect.
//   - After a fault, a write takes effect more often than in the other run.
package departure

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Departure has the steps at which two runs part. Each of them may be nil.
type Departure struct {
	// Steps are the steps that the failing run took for its scenario, without the steps of pollers.
	Steps []*Step

	// Read is the one that has lost a race. Overtaking is the other request's write, and Late is the reader's own.
	// A write with a subquery is both Read and Late. Instead is the same read in the run that passes, if it has another
	// result there.
	Read, Overtaking, Late, Instead *Step

	// Missing has the writes that take effect only in the run that passes, in order. Attempt is the first of them as
	// the failing run has tried it. Last is the last write that has taken effect before.
	Missing       []*Step
	Attempt, Last *Step

	// Extra is the first write too many, and Original is the one that it repeats.
	Extra, Original *Step
}

// Of compares a run with one that passes, which may be nil. Interrupted says that a process has ended or a call has
// failed, so that a race is not the likely cause.
func Of(run, passing *action.History, interrupted bool) *Departure {
	rows := run.Run.Problem.Rows
	own := stepsOf(run, rows)
	var theirs []*Step
	if passing != nil {
		theirs = stepsOf(passing, rows)
	}
	cite(slices.Concat(own, theirs))
	own = during(own, run.Run.Scenario, true)
	if passing != nil {
		theirs = during(theirs, passing.Run.Scenario, run.Run.Scenario.Final > 0)
	}
	if rows != nil { // in a burst, all steps are frequent
		isRoutine := routine(own, theirs)
		own, theirs = slices.DeleteFunc(own, isRoutine), slices.DeleteFunc(theirs, isRoutine)
	}
	d := &Departure{Steps: own}
	if !interrupted {
		d.findRace(theirs)
	}
	if d.Read == nil && passing != nil {
		d.findMissing(theirs, run.All(action.Fault))
		d.findExtra(theirs)
	}
	return d
}

// during returns the steps of a scenario. The steps of the final request count only if the caller asks for them.
func during(steps []*Step, times *trace.Scenario, withFinal bool) []*Step {
	return flow.Filter(steps, func(s *Step) bool {
		isAfter := func(t time.Duration) bool { return t > 0 && s.At >= t }
		return times != nil && s.At >= times.Began && !isAfter(times.Retried) && (withFinal || !isAfter(times.Final))
	})
}

// routine returns a function that recognises the steps of pollers and heartbeats. Such steps recur in either run,
// spread over time and with the same kind of response.
func routine(own, theirs []*Step) func(*Step) bool {
	const minTimes = 4
	type shape struct {
		kind
		response string
	}
	shapeOf := func(s *Step) shape {
		if s.Response == nil {
			return shape{kind: s.kind()}
		}
		return shape{s.kind(), s.Response.Text}
	}
	recurringIn := func(steps []*Step) map[shape]bool {
		recurs := make(map[shape]bool)
		times := make(map[shape][]time.Duration)
		for _, s := range steps {
			at := times[shapeOf(s)]
			if len(at) == 0 || s.At-at[len(at)-1] > flow.Slow/10 {
				times[shapeOf(s)] = append(at, s.At)
				recurs[shapeOf(s)] = recurs[shapeOf(s)] || len(at)+1 >= minTimes
			}
		}
		return recurs
	}
	inOwn, inTheirs := recurringIn(own), recurringIn(theirs)
	isFrequent := func(s *Step) bool {
		switch {
		case !s.differs, !s.Applied:
			return inOwn[shapeOf(s)] || inTheirs[shapeOf(s)]
		case s.IsSQL(): // it is known to have changed a table that differs
			return false
		}
		// Of any other write, only the server is known, and a script of Redis may change nothing at all. If it recurs
		// in both runs, their numbers of such steps show only how long each has lasted.
		return inOwn[shapeOf(s)] && inTheirs[shapeOf(s)]
	}
	needed := make(map[*flow.Transaction]bool)
	for _, s := range slices.Concat(own, theirs) {
		needed[s.Transaction] = needed[s.Transaction] || !s.EndsTransaction() && !isFrequent(s)
	}
	return func(s *Step) bool {
		if s.IsRequest() && s.EndsTransaction() {
			return !needed[s.Transaction]
		}
		return isFrequent(s)
	}
}

func applied(steps []*Step) []*Step {
	return flow.Filter(steps, func(s *Step) bool { return s.Applied })
}

// surplus returns the steps that one list has more often than another. Of each kind, it returns the last steps.
func surplus(these, those []*Step) (more []*Step) {
	counts := make(map[kind]int)
	for _, s := range those {
		counts[s.kind()]++
	}
	for _, s := range these {
		if counts[s.kind()]--; counts[s.kind()] < 0 {
			more = append(more, s)
		}
	}
	return more
}

func isDiffering(s *Step) bool { return s.differs }

// findMissing notes the writes that only the other run has. They are no cause unless one of them is to data that
// differs, as far as that is known of any write.
func (d *Departure) findMissing(theirs []*Step, faults []*action.Action) {
	d.Missing = surplus(applied(theirs), applied(d.Steps))
	if d.Missing == nil || slices.ContainsFunc(theirs, isDiffering) && !slices.ContainsFunc(d.Missing, isDiffering) {
		d.Missing = nil
		return
	}
	first := d.Missing[0]
	d.Attempt = d.attemptAt(first)
	until := trace.None
	if d.Attempt != nil {
		until = d.Attempt.Event
	}
	// What follows the fault, such as a retry or a compensation, is no part of the sequence that it has interrupted.
	before := applied(theirs[:slices.Index(theirs, first)])
	for _, s := range applied(d.Steps) {
		isOfSequence := slices.ContainsFunc(before, func(other *Step) bool { return other.kind() == s.kind() })
		isEarly := faults == nil || s.Event < faults[len(faults)-1].Event
		if s.Event < until && isOfSequence && (isEarly || d.Last == nil || s.kind() == before[len(before)-1].kind()) {
			d.Last = s
		}
	}
}

// attemptAt returns the step by which the failing run has tried a missing write in vain, or nil.
func (d *Departure) attemptAt(missing *Step) *Step {
	return find(d.Steps, func(s *Step) bool { return s.kind() == missing.kind() && !s.Applied && !s.ChangedNothing() })
}

// WasTried reports whether the failing run has sent one of the missing writes.
func (d *Departure) WasTried(missing *Step) bool { return d.attemptAt(missing) != nil }

// findExtra notes the first write that the failing run has too often. Writes to data that differs go first.
func (d *Departure) findExtra(theirs []*Step) {
	extra := surplus(applied(d.Steps), applied(theirs))
	d.Extra = find(extra, isDiffering)
	if d.Extra == nil && d.Missing == nil && !slices.ContainsFunc(d.Steps, isDiffering) && extra != nil {
		d.Extra = extra[0]
	}
	for _, s := range applied(d.Steps) {
		if d.Extra != nil && s.Index < d.Extra.Index && s.kind() == d.Extra.kind() {
			d.Original = s
		}
	}
}

// findRace notes the read that has lost a race. It prefers one that is known to have had a wrong result, then one of
// data that differs in the end, and then the one that is closest to where the race began.
func (d *Departure) findRace(theirs []*Step) {
	const maxSteps = 2000 // since each pair is tried
	steps := d.Steps[:min(len(d.Steps), maxSteps)]
	writes, best := applied(steps), -1
	for _, read := range steps {
		instead := otherResult(read, steps, theirs)
		for _, other := range writes {
			if other == read || !read.reads(other) || visibleAt(other) <= read.At || sameActor(read, other) {
				continue
			}
			isLate := func(s *Step) bool {
				isOwn := sameActor(read, s) || read.Actor() == 0 || s.Actor() == 0
				return isOwn && s != other && s.Index >= read.Index && committedAt(s) > committedAt(other)
			}
			isToSameKey := func(s *Step) bool { return s.Speaks("redis") && s.sharesKey(read) && isLate(s) }
			late := find(writes, isLate)
			if late != nil && late.Speaks("redis") {
				late = cmp.Or(find(writes, isToSameKey), late)
			}
			isCertain := late != nil && (sameActor(read, late) && !sameActor(late, other) || instead != nil)
			score := 0
			if instead != nil || late == read && read.differs {
				score += 2
			}
			if other.differs {
				score++
			}
			if isCertain && (score > best || score == best && d.isCloser(read, other, late)) {
				d.Read, d.Overtaking, d.Late, d.Instead, best = read, other, late, instead, score
			}
		}
	}
}

// isCloser reports whether a read was overtaken sooner than the present one. If both were at once, it prefers the last
// before the reader's write: a request checks who its user is before it checks what it may do.
func (d *Departure) isCloser(read, overtaking, late *Step) bool {
	if at, present := committedAt(overtaking), committedAt(d.Overtaking); at != present {
		return at < present
	}
	return late == d.Late && read != d.Read && read != late
}

// visibleAt returns when others could first see a write.
func visibleAt(s *Step) time.Duration {
	if !s.IsRequest() {
		return s.At
	}
	return s.VisibleAt()
}

// committedAt puts writes in order. The responses to two COMMITs don't, since a server releases its locks before it
// responds.
func committedAt(s *Step) time.Duration {
	if s.Ending != nil {
		return s.Ending.At
	}
	return visibleAt(s)
}

func sameActor(a, b *Step) bool { return a.Actor() != 0 && a.Actor() == b.Actor() }

// varying matches the times and ids that differ between any two runs.
var varying = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ][\d:.+Z-]+|[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}`)

// WithoutTimesAndIDs returns what is left of a result to compare it with a result of another run.
func WithoutTimesAndIDs(text string) string { return varying.ReplaceAllString(text, "") }

// otherResult returns a read of the other run that is like a given one, but has a result that no such read of the
// failing run has. It returns nil unless the given result is more frequent in the failing run.
func otherResult(read *Step, own, theirs []*Step) *Step {
	stable := func(s *Step) string { return WithoutTimesAndIDs(s.result()) }
	isAlike := func(s *Step) bool { return s.Response != nil && s.Hop() == read.Hop() && s.kind() == read.kind() }
	theirs = flow.Filter(theirs, isAlike)
	if theirs == nil || read.Response == nil {
		return nil
	}
	counts := make(map[string]int)
	for _, s := range flow.Filter(own, isAlike) {
		counts[stable(s)]++
	}
	for _, s := range theirs {
		counts[stable(s)]--
	}
	if counts[stable(read)] <= 0 {
		return nil
	}
	return find(theirs, func(s *Step) bool { return counts[stable(s)] < 0 })
}

func find(steps []*Step, wanted func(*Step) bool) *Step {
	if i := slices.IndexFunc(steps, wanted); i >= 0 {
		return steps[i]
	}
	return nil
}

// Cited returns the steps of the failing run that the departure names.
func (d *Departure) Cited() []*Step {
	all := []*Step{d.Read, d.Overtaking, d.Late, d.Last, d.Attempt, d.Original, d.Extra}
	return slices.DeleteFunc(all, func(s *Step) bool { return s == nil })
}

// Line returns the one line of the program that a reader should see first, or "".
func (d *Departure) Line() string {
	var missing *Step
	if d.Missing != nil {
		missing = d.Missing[0]
	}
	if s := cmp.Or(d.Read, missing, d.Extra); s != nil {
		return s.Line
	}
	return ""
}
