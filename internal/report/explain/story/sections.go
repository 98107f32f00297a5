package story

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/database"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// This file lists the sections of a timeline, and puts them together. Findings of workload.Serial have a timeline of
// their own, in serial.go.

// A layout says what a timeline is about. A section may belong to several.
type layout int

const (
	// ofValue follows a value that the failure names. The events of its sections stand beside that value's path.
	ofValue layout = 1 << iota
	// ofInvariant shows the transactions that broke an invariant of a database.
	ofInvariant
	// ofQueuedJob is for a value that merely waits in line behind a stuck worker.
	ofQueuedJob
	// ofDifferences is for all other failures, and shows what differs from the twin.
	ofDifferences
	// ofChain takes its place if the failure needs many faults, and shows what each of them has changed.
	ofChain

	anyLayout = ofValue | ofInvariant | ofQueuedJob | ofDifferences | ofChain
)

// A section adds one kind of evidence to a timeline.
type section struct {
	name   string
	in     layout
	events func(*draft) []Event
}

// eventSections show what the nodes did. If two of them have the same event, the earlier section describes it.
var eventSections = []section{
	{"chain", anyLayout, (*draft).chainEvents},
	{"faults", anyLayout &^ ofValue, (*draft).faults},
	{"triggering fault", ofValue, (*draft).triggeringFault},
	{"repeats of a value", ofValue, (*draft).repeatsOfValue},
	{"overtaken write", ofDifferences | ofChain, (*draft).overtaken},
	{"differences", ofQueuedJob | ofDifferences, (*draft).differences},
	{"closed connection", ofDifferences, (*draft).quietEnd},
	{"contradiction", ofDifferences | ofChain, (*draft).contradiction},
	{"data", anyLayout &^ ofInvariant, func(d *draft) []Event { return d.data }},
	{"last writers", ofDifferences | ofChain, (*draft).lastWriters},
	{"databases", anyLayout, func(d *draft) []Event { return d.evidence(d.account) }},
	{"upgrades", anyLayout, (*draft).upgrades},
	{"failovers", anyLayout, (*draft).handovers},
}

// codeSections show what the goroutines did around those events. Each may leave out what an earlier one has shown.
var codeSections = []section{
	{"assignments", anyLayout &^ (ofValue | ofChain), func(d *draft) []Event { return d.assignments(d.branches) }},
	{"branches", anyLayout &^ ofChain, func(d *draft) []Event { return d.branchEvents(d.branches) }},
	{"ignored error", anyLayout, (*draft).ignoredError},
	{"stuck workers", anyLayout, (*draft).waits},
}

// Sections returns the names that [Known.Without] accepts.
func Sections() (names []string) {
	for _, s := range slices.Concat(eventSections, codeSections) {
		names = append(names, s.name)
	}
	return names
}

// A draft is a timeline that is being put together. It has the results that several sections need.
type draft struct {
	*builder
	story  *Story
	known  Known
	layout layout

	account  *database.Account
	workers  []stuckWorker
	data     []Event
	branches []*trace.Branch // that the timeline has room for
	code     []Event         // of the code sections so far
}

// fillEvents chooses what the timeline is about, and fills it in.
func (t *builder) fillEvents(s *Story, known Known) {
	if !differsFromSerial(t.Run) {
		s.Followed = follow.Failure(t.History, t.twin)
	}
	d := &draft{builder: t, story: s, known: known}
	d.account = database.Explain(t.History, t.last, s.Followed.BlamesFailover())
	s.Databases = d.account.Sentences
	if d.account.Transactions != nil {
		s.Followed, d.layout = nil, ofInvariant
		d.addEvents()
		return
	}
	d.workers = t.stuckWorkers(s.Followed)
	t.hasStuckWait = slices.ContainsFunc(d.workers, func(w stuckWorker) bool { return w.events[0].Kind == Wait })
	if differsFromSerial(t.Run) {
		t.fillSerial(s, known, d.workers)
		return
	}
	d.chooseLayout()
	d.addEvents()
	if t.Run.Code != nil {
		d.addCode()
	}
}

// chooseLayout also compares the stored data, which shows which nodes are involved.
func (d *draft) chooseLayout() {
	s := d.story
	switch {
	case isQueued(s.Followed, d.workers):
		s.Followed, d.layout = nil, ofQueuedJob
	case s.Followed != nil:
		d.layout = ofValue
	case d.isLongChain():
		d.layout = ofChain
	default:
		d.layout = ofDifferences
	}
	d.data = d.dataEvents(s, d.workers)
}

func (d *draft) has(s section) bool { return s.in&d.layout != 0 && s.name != d.known.Without }

func (d *draft) addEvents() {
	var events []Event
	for _, s := range eventSections {
		if d.has(s) {
			events = append(events, s.events(d)...)
		}
	}
	events = inOrder(events)
	if d.layout != ofValue {
		isBranch := func(e Event) bool { return e.Kind == Branch }
		d.story.Code = flow.Filter(events, isBranch)
		d.story.Events = slices.DeleteFunc(events, isBranch)
		return
	}
	path := followed(d.story.Followed)
	d.story.Events = path
	d.story.Code = slices.DeleteFunc(events, func(e Event) bool { return slices.ContainsFunc(path, e.same) })
}

func (d *draft) addCode() {
	s := d.story
	s.Interleaving, d.code = d.interleaving(d.known, d.workers)
	if s.Interleaving == nil || !s.Interleaving.Race || d.hasFaults() { // otherwise the table says it all
		d.branches = d.chooseBranches(s, d.workers)
		for _, section := range codeSections {
			if d.has(section) {
				d.code = append(d.code, section.events(d)...)
				s.Events = withoutFoldedCalls(s.Events, d.code)
			}
		}
	}
	d.code = slices.DeleteFunc(d.code, func(e Event) bool { return slices.ContainsFunc(s.Code, e.same) })
	slices.SortStableFunc(d.code, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
	s.Code = merge(s.Code, d.code, func(e Event) (time.Duration, uint64) { return e.At, e.First })
}

// triggeringFault returns the first fault that the twin lacks.
func (d *draft) triggeringFault() []Event {
	if i := d.neededFault(); i >= 0 {
		return []Event{d.eventOf(d.All(action.Fault)[i])}
	}
	return nil
}

// repeatsOfValue returns the requests that were sent twice, unless the value was lost.
func (d *draft) repeatsOfValue() []Event {
	if d.story.Followed.Finding == follow.Lost {
		return nil
	}
	return d.repeats()
}

func (d *draft) ignoredError() []Event { return d.ignoredCall(slices.Concat(d.story.Events, d.code)) }

// waits returns what the stuck workers do instead of their work, and gives the story a sentence about the first one.
func (d *draft) waits() (events []Event) {
	s := d.story
	for _, w := range d.workers {
		if s.Interleaving != nil && w.node == "" {
			continue // the table has its wait
		}
		s.Stuck = cmp.Or(s.Stuck, w.sentence)
		for _, e := range w.events {
			if !slices.ContainsFunc(slices.Concat(s.Events, d.code, events), e.same) {
				events = append(events, e)
			}
		}
	}
	return events
}
