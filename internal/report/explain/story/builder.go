package story

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/writers"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Known is what is known of a failure beyond its run.
type Known struct {
	Odds []Odds
	// Passing is the twin of the run, which is almost the same and passes. It may be nil.
	Passing *trace.Run
	// Unpreempted is the same run without its last preemption, if that passes. It is the twin if there are no faults.
	Unpreempted *trace.Run
	// Chain has the runs that lack one of the earlier faults each, and pass too. They are in the order of those faults.
	Chain []*trace.Run
	// Controls have all faults at other times, and pass.
	Controls []*trace.Run
	// Rescheduled says that the twin has the same plan and another schedule. StoppedAt is when the
	// twin was stopped, or 0 if its test has run to its end.
	Rescheduled bool
	StoppedAt   time.Duration
	// Without names one of the [Sections] that the story leaves out, so that its worth can be measured.
	Without string
}

// The room that a story has.
const (
	maxHeadline, maxMessage = 300, 20_000 // characters

	maxFaults     = 5
	maxOperations = 3 // that contradict each other
)

// A builder works out the story of one failure.
type builder struct {
	*action.History
	failed *trace.Event
	twin   *action.History // nil if there is none
	// fork is when the two runs part. Without a twin it is when the first fault begins.
	fork time.Duration
	// firstFault is when the first fault begins, or else the fork. What a program does until then is its usual work.
	firstFault time.Duration
	// last is when the harm is done: at the failure, or when the last of the operations returns that contradict each other.
	// The runs are compared until end, which is the same unless the twin ends sooner.
	last, end time.Duration

	chain []*link // nil unless the failure is known to need several faults

	// decided are the branches that the program has chosen, and unusual those that only this run has.
	decided, unusual []*trace.Branch
	errors           []*errorPath
	hasStuckWait     bool // some worker waits for ever
	// involved has the nodes that have a part in the fault or in the data that differs. It is nil if that is not known.
	involved map[string]bool
}

// Of builds the story of a run. It returns nil if the run did not fail.
func Of(run *trace.Run, known Known) *Story {
	failed := failureOf(run)
	if failed == nil {
		return nil
	}
	s := &Story{Test: run.Test, Seed: run.Seed, Again: run.Again, Message: run.Failure}
	s.Odds, s.Undecoded = known.Odds, run.Undecoded
	if s.Message == "" {
		if s.Message = failed.Attr("message").Text; failed.Subject != s.Message {
			s.Message = strings.TrimSuffix(failed.Subject+": "+s.Message, ": ")
		}
	}
	if run.Code != nil {
		s.Missing = run.Code.Missing
	}
	s.clients = clientNodes(run)
	s.Headline = short(headline(s.Message), maxHeadline)
	s.Message = short(s.NameClients(s.Message), maxMessage)
	t := newBuilder(action.Of(run), failed, known.Passing)
	t.chain = t.links(known)
	t.fillEvents(s, known)
	t.numberLinks(s)
	s.Events = append(s.Events, t.failure())
	s.Contradiction, s.Twin, s.Machines = t.describeContradiction(), t.describeTwin(s, known), t.machines(s.Events)
	if s.Count = len(run.Events); s.Count > 0 {
		s.Span, s.Marks = t.End, marks(run, s.Machines)
		t.countBetween(s.Events)
	}
	return s
}

func (t *builder) clock(at time.Duration) string { return clock(at, t.failed.At) }

// failureOf returns the event at which a run has failed, or nil. It makes one up if no check has failed, as in a deadlock.
func failureOf(run *trace.Run) *trace.Event {
	if failed := run.Failed(); failed != nil || run.Failure == "" {
		return failed
	}
	last := new(trace.Event) // goroutines without machines leave no events
	if n := len(run.Events); n > 0 {
		last = &run.Events[n-1]
	}
	failed := &trace.Event{Number: last.Number + 1, At: last.At, Kind: trace.PropertyFail, Subject: run.Failure}
	if run.Code != nil {
		failed.At = max(failed.At, run.Code.End)
	}
	return failed
}

func newBuilder(h *action.History, failed *trace.Event, passing *trace.Run) *builder {
	run := h.Run
	t := &builder{History: h, failed: failed, fork: failed.At, firstFault: failed.At, last: failed.At}
	if all := t.suspects(); len(all) > 0 && !slices.ContainsFunc(all, func(a *action.Action) bool { return a.Until == 0 }) {
		t.last = slices.MaxFunc(all, func(a, b *action.Action) int { return cmp.Compare(a.Until, b.Until) }).Until
	}
	if differsFromSerial(run) { // after that the test only waits, and the two runs do so for different times
		t.last = run.Scenario.Checked
	}
	t.end = t.last
	if faults := t.All(action.Fault); len(faults) > 0 {
		t.fork, t.firstFault = faults[0].At, faults[0].At
	}
	if passing != nil {
		t.twin, t.fork = action.Of(passing), min(forkOf(run, passing), failed.At)
		t.firstFault, t.end = min(t.firstFault, t.fork), min(t.end, t.twin.End)
		if passing.Code != nil {
			t.end = min(t.last, passing.Code.End)
		}
	}
	if run.Code != nil {
		t.compareBranches()
	}
	return t
}

// forkOf returns the time up to which two runs are the same, as far as their events and branches show.
func forkOf(run, twin *trace.Run) time.Duration {
	at := partingOf(run.Events, twin.Events, func(e trace.Event) (time.Duration, string) { return e.At, e.Node + e.Subject })
	if run.Code == nil || twin.Code == nil {
		return at
	}
	first := func(c *trace.Code) []trace.Branch {
		return slices.DeleteFunc(slices.Clone(c.Branches), func(b trace.Branch) bool { return b.Times == 0 })
	}
	return min(at, partingOf(first(run.Code), first(twin.Code), func(b trace.Branch) (time.Duration, string) { return b.At, b.Place }))
}

// partingOf returns the time of the first item that two lists don't share.
func partingOf[T any](these, those []T, of func(T) (at time.Duration, what string)) time.Duration {
	const never = 1<<63 - 1
	for i := range max(len(these), len(those)) {
		var at [2]time.Duration
		var what [2]string
		for n, list := range [][]T{these, those} {
			if at[n] = never; i < len(list) {
				at[n], what[n] = of(list[i])
			}
		}
		if at[0] != at[1] || what[0] != what[1] {
			return min(at[0], at[1])
		}
	}
	return never
}

// faults returns all of them if they are few, as after minimizing. Otherwise it returns those around the fork, since
// the first one that the twin lacks is needed. Without a twin it returns the last ones.
func (t *builder) faults() (events []Event) {
	all := slices.DeleteFunc(t.All(action.Fault), func(a *action.Action) bool { return a.Event > t.failed.Number })
	from := len(all) - maxFaults
	if needed := t.neededFault(); needed >= 0 {
		from = min(from, needed-maxFaults/2)
	}
	from = max(from, 0)
	for _, a := range all[from:min(len(all), from+maxFaults)] {
		events = append(events, t.eventOf(a))
	}
	return events
}

// neededFault returns the index of the first fault that the twin lacks, or -1.
func (t *builder) neededFault() int {
	if t.twin == nil {
		return -1
	}
	here, there := t.All(action.Fault), t.twin.All(action.Fault)
	return slices.IndexFunc(here, func(f *action.Action) bool {
		return len(here) > len(there) && !slices.ContainsFunc(there, func(o *action.Action) bool { return o.At == f.At && o.Verb == f.Verb })
	})
}

// describeTwin says what the counts of a story mean, or that it has had no run to compare with.
func (t *builder) describeTwin(s *Story, known Known) string {
	counted := slices.ContainsFunc(slices.Concat(s.Events, s.Code), func(e Event) bool { return e.Counts != nil })
	passes := "A similar run passes"
	switch faults := t.All(action.Fault); {
	case t.chain != nil:
		passes = "The same run passes if any one of the numbered faults is left out"
	case differsFromSerial(t.Run), !counted && (s.hasFinding() || len(t.suspects()) > 0):
		return ""
	case t.twin == nil:
		return "The evidence is thin: no passing run was found, so these lines only show what was new or came last."
	case !counted:
		return "The evidence is thin: comparing this run with a similar one that did not fail has singled out no step."
	case known.Passing == known.Unpreempted:
		passes = "The same run passes without its last preemption"
	case known.Rescheduled:
		passes = "The same run passes in another schedule"
	case t.neededFault() >= 0:
		which := "the fault at %s"
		if len(faults) > len(t.twin.All(action.Fault))+1 {
			which = "the faults from %s on"
		}
		at := clock(faults[t.neededFault()].At, t.failed.At)
		passes = fmt.Sprintf("The same run passes without "+which, at)
	}
	if known.StoppedAt > 0 {
		passes += ", at least until " + clock(known.StoppedAt, t.failed.At)
	}
	if t.chain != nil {
		return passes + "."
	}
	return passes + ". The counts compare this run with that one."
}

// hasFinding reports whether a story shows more than the differences from its twin.
func (s *Story) hasFinding() bool {
	hasSentence := s.Stuck != "" || s.Databases != nil || s.Data != nil
	return hasSentence || s.Followed != nil || s.Interleaving != nil
}

// suspects returns the operations that a checker has found in contradiction: the last ones, if there are many.
func (t *builder) suspects() []*action.Action {
	var calls []uint64
	for _, a := range t.Run.Attachments {
		var finding struct{ Suspects []uint64 }
		if a.Key == trace.AttachedFinding && a.Event <= t.failed.Number && json.Unmarshal(a.Data, &finding) == nil &&
			len(finding.Suspects) > 0 {
			calls = finding.Suspects
		}
	}
	all := slices.DeleteFunc(t.All(action.Operation), func(a *action.Action) bool { return !slices.Contains(calls, a.Event) })
	return all[max(0, len(all)-maxOperations):]
}

func (t *builder) contradiction() (events []Event) {
	all := t.suspects()
	for i, a := range all {
		events = append(events, t.eventOf(a))
		events[i].Wrong = i == len(all)-1
	}
	return events
}

// describeContradiction returns a sentence for two operations that have succeeded one after the other, and else "".
func (t *builder) describeContradiction() string {
	all := t.suspects()
	isUnsure := func(a *action.Action) bool { return a.Last == a.Event || a.Result != "" }
	if len(all) != 2 || all[0].Last > all[1].Event || slices.ContainsFunc(all, isUnsure) {
		return ""
	}
	first, second := t.eventOf(all[0]), t.eventOf(all[1])
	earlier, later := "had returned "+first.Result, "returned "+second.Result
	if first.Result == done {
		earlier = "had been acknowledged"
	}
	if second.Result == done {
		later = "succeeded"
	}
	return fmt.Sprintf("%s %s, although %s %s before it began.", second.Text, later, first.Text, earlier)
}

// lastWriters returns the writes of what the failing check has read, and then that read. For a checker, it is the read
// of its last operation.
func (t *builder) lastWriters() (events []Event) {
	node, before := cmp.Or(t.failed.Node, action.Tester), t.failed.Number
	if all := t.suspects(); len(all) > 0 {
		node, before = all[len(all)-1].From, all[len(all)-1].Last
	}
	for _, a := range writers.Last(t.History, t.twin, node, before) {
		events = append(events, t.eventOf(a))
	}
	return events
}

func (t *builder) failure() Event {
	f := t.failed
	message := f.Attr("message").Text
	text := short(headline(cmp.Or(message, f.Subject)), 2*maxWords)
	return Event{Kind: Failure, At: f.At, Node: f.Node, Text: text, Place: f.Place, Wrong: true, First: f.Number, Last: f.Number}
}

// inOrder sorts events by time. It keeps the first of those that stand for the same action, and shows as one what several
// nodes do to their disks at one moment.
func inOrder(all []Event) (events []Event) {
	for _, e := range all {
		alike := slices.IndexFunc(events, func(o Event) bool {
			return e.Kind == Disk && o.Line() == e.Line() && o.Node != e.Node && (o.At-e.At).Abs() < 100*together
		})
		switch {
		case slices.ContainsFunc(events, e.same):
		case alike < 0:
			events = append(events, e)
		case !slices.Contains(events[alike].Also, e.Node):
			events[alike].Also = append(events[alike].Also, e.Node)
		}
	}
	slices.SortStableFunc(events, func(a, b Event) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.First, b.First)) })
	return events
}

func (e Event) same(other Event) bool {
	if e.Kind == Process && e.Node != other.Node {
		return false
	}
	return e.At == other.At && e.First == other.First && e.Kind == other.Kind &&
		(!slices.Contains([]Kind{Process, Branch, Wait}, e.Kind) || e.Text == other.Text)
}

// countBetween notes in each event how many actions since the one before are not shown.
func (t *builder) countBetween(events []Event) {
	next := 0
	for _, a := range t.Actions {
		for next < len(events)-1 && events[next].First < a.Event {
			next++
		}
		if a.Event < events[next].First && hasOwnLine(a) {
			events[next].Between++
		}
	}
}
