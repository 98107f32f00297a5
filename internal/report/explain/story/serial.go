package story

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/departure"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// The story of a finding of workload.Serial says where the run has left one without faults, and shows the steps of the
// user's programs around that place. Package departure finds both.

const (
	maxSteps    = 12
	maxRequests = 4 // of clients
	maxMissing  = 2
	maxBranches = 4
)

// differsFromSerial reports whether a run has such a failure.
func differsFromSerial(run *trace.Run) bool {
	return run.Scenario != nil && (len(run.Problem.Rows) > 0 || run.Problem.Lead != "")
}

// fillSerial fills in such a story.
func (t *builder) fillSerial(s *Story, known Known, workers []stuckWorker) {
	d := departure.Of(t.History, t.twin, t.wasInterrupted())
	s.Lead, s.Rows, s.Place = t.Run.Problem.Lead, t.Run.Problem.Rows, d.Line()
	s.Departure = slices.Concat(t.describeRace(d), t.describeMissing(d), t.describeExtra(d))
	faults := slices.Concat(t.faults(), t.exits())
	steps := t.stepEvents(t.chooseSteps(d, faults), d)
	s.Events = inOrder(slices.Concat(t.clientRequests(d), t.upgrades(), faults, steps, t.missingWrites(d)))
	if t.Run.Code == nil {
		return
	}
	if d.Read == nil && !slices.ContainsFunc(d.Steps, (*departure.Step).IsSQL) { // the store may be in the process
		s.Interleaving, s.Code = t.interleaving(known, workers)
	}
	if d.Read == nil && t.twin != nil {
		branches := t.inTurns(t.foldErrors(t.unusual))
		s.Code = append(s.Code, t.branchEvents(branches[:min(len(branches), maxBranches)])...)
		isInLibrary := func(e Event) bool { return !t.isOwn(e.ignoredAt) }
		s.Code = append(s.Code, slices.DeleteFunc(t.ignoredCall(s.Code), isInLibrary)...)
		s.Departure = append(s.Departure, t.describeHandler(d)...)
	}
	for _, w := range workers {
		s.Stuck = cmp.Or(s.Stuck, w.sentence)
		s.Code = append(s.Code, w.events...)
	}
	for i := range s.Code {
		s.Code[i].Counts = nil
	}
	s.Code = inOrder(s.Code)
}

// name returns a step with its line, as in "INSERT orders (store.go:31, from api.go:12)".
func name(s *departure.Step) string {
	text := s.Verb
	switch {
	case s.Kind == action.Write:
		text = "a write to " + s.File
	case s.Decoded == nil:
		text = "a message to " + s.To
	case !s.IsSQL():
		text += " to " + s.To
	}
	if where := (&Event{Place: s.Line, Caller: s.Caller}).Where(); where != "" {
		text += " (" + where + ")"
	}
	return text
}

func (t *builder) describeRace(d *departure.Departure) []string {
	if d.Read == nil {
		return nil
	}
	if d.Read == d.Late {
		return []string{fmt.Sprintf("The write %s has a subquery, which did not see the other side's %s.",
			name(d.Read), name(d.Overtaking))}
	}
	read := fmt.Sprintf("The read %s returned %s.", name(d.Read), t.resultOf(d.Read, d.Instead))
	if d.Instead != nil {
		read += fmt.Sprintf(" One at a time, it returns %s.", t.resultOf(d.Instead, d.Read))
	}
	effect := "took effect"
	if d.Overtaking.NeedsCommit() { // it may have been sent before the read
		effect = "was committed"
	}
	return []string{read, fmt.Sprintf("Then the other side's %s %s, and only after that the reader's own %s.",
		name(d.Overtaking), effect, name(d.Late))}
}

// resultOf returns what a read of either run has returned. Of a wide row, it keeps the columns that differ in the end,
// and those that differ in another read, which may be nil.
func (t *builder) resultOf(read, other *departure.Step) string {
	var columns []string
	for _, row := range t.Run.Problem.Rows {
		columns = append(columns, row.Columns...)
	}
	if read.Reply == nil {
		return noAnswer
	}
	text := cmp.Or(output(textOf(read.Reply)), done)
	if other != nil && other.Reply != nil {
		columns = append(columns, changedColumns(text, output(textOf(other.Reply)))...)
	}
	return shortRow(text, columns)
}

func (t *builder) describeMissing(d *departure.Departure) []string {
	if d.Missing == nil {
		return nil
	}
	fate := "It was never sent"
	switch a := d.Attempt; {
	case a == nil:
	case a.Lost():
		fate = "It was lost in the crash"
	case a.Failed():
		fate = "It got " + t.eventOf(a.Action).Result
	case a.Arrived() && a.NeedsCommit():
		fate = "It was not committed"
	default:
		fate = "It did not arrive"
	}
	missing := fmt.Sprintf("%s. %s.", name(d.Missing[0]), fate)
	if d.Last == nil {
		return []string{"The first write that did not take effect was " + missing}
	}
	return []string{
		"The last write that took effect was " + name(d.Last) + ".",
		"The first that did not was " + missing,
	}
}

func (t *builder) describeExtra(d *departure.Departure) []string {
	switch {
	case d.Extra == nil:
		return nil
	case d.Original == nil:
		return []string{fmt.Sprintf("Only this run made the write %s, at %s.", name(d.Extra), t.clock(d.Extra.At))}
	}
	text := fmt.Sprintf("The write %s took effect at %s, and again at %s.",
		name(d.Extra), t.clock(d.Original.At), t.clock(d.Extra.At))
	if final := d.Original.Final(); final.IsRequest() && !final.Confirmed() {
		text += " The first response never reached " + d.Original.From + "."
	}
	return []string{text}
}

// describeHandler says what the program did about the first error that its own code saw, or that it was ended first.
func (t *builder) describeHandler(d *departure.Departure) []string {
	step := cmp.Or(d.Attempt, d.Original, d.Last)
	for _, p := range t.errors {
		if p.isCertain() && (step == nil || p.origin.At >= step.At) {
			e := t.describeError(p)
			return []string{fmt.Sprintf("At %s, %s.", e.Place, e.Text)}
		}
	}
	for _, exit := range t.All(action.Process) {
		if step != nil && exit.From == step.From && exit.At >= step.At && exit.At <= t.last {
			return []string{fmt.Sprintf("The process of %s ended at %s.", exit.From, t.clock(exit.At))}
		}
	}
	return nil
}

// exits returns the ends of processes that no fault stands for.
func (t *builder) exits() (events []Event) {
	for _, a := range t.All(action.Process) {
		isItsFault := func(f *action.Action) bool {
			return slices.Contains(f.Nodes, a.From) && (a.At-f.At).Abs() < together
		}
		inTime := t.firstFault <= a.At && a.At <= t.last
		if inTime && !slices.ContainsFunc(t.All(action.Fault), isItsFault) && len(events) < maxFaults {
			events = append(events, t.eventOf(a))
		}
	}
	return events
}

// chooseSteps returns the steps that a departure names, and the steps that are closest to them and to some faults.
// Writes count as closer than reads.
func (t *builder) chooseSteps(d *departure.Departure, faults []Event) []*departure.Step {
	var anchors []int // indexes of steps
	for _, s := range d.Cited() {
		anchors = append(anchors, slices.Index(d.Steps, s))
	}
	byEvent := func(s *departure.Step, event uint64) int { return cmp.Compare(s.Event, event) }
	for _, f := range faults {
		i, _ := slices.BinarySearchFunc(d.Steps, f.First, byEvent)
		anchors = append(anchors, i)
	}
	distances := make(map[*departure.Step]int)
	for i, s := range d.Steps {
		distances[s] = math.MaxInt32
		for _, anchor := range anchors {
			distances[s] = min(distances[s], max(i-anchor, anchor-i))
		}
		if !s.Changes {
			distances[s] *= 2
		}
	}
	chosen := flow.Filter(d.Steps, func(s *departure.Step) bool { return distances[s] == 0 || t.isRelevant(s, d) })
	slices.SortStableFunc(chosen, func(a, b *departure.Step) int { return distances[a] - distances[b] })
	return chosen[:min(len(chosen), maxSteps)]
}

// isRelevant leaves out the reads for the test's own checks. Of a burst, it keeps the two requests that race.
func (t *builder) isRelevant(s *departure.Step, d *departure.Departure) bool {
	if t.Run.Problem.Rows == nil && d.Read != nil {
		return s.Actor() != 0 && (s.Actor() == d.Read.Actor() || s.Actor() == d.Overtaking.Actor())
	}
	return s.Changes || s.At < t.Run.Scenario.Checked || s.IsRequest() && s.EndsTransaction()
}

// stepEvents returns some steps as events. It names their goroutines if those of one node take turns.
func (t *builder) stepEvents(steps []*departure.Step, d *departure.Departure) (events []Event) {
	slices.SortFunc(steps, func(a, b *departure.Step) int { return a.Index - b.Index })
	var turns []uint64
	for _, s := range steps {
		if s.Actor() != 0 && s.From == steps[0].From {
			turns = append(turns, s.Actor())
		}
	}
	takeTurns := d.Read != nil || len(slices.Compact(turns)) > 2
	for _, s := range steps {
		e := t.eventOf(s.Action)
		e.Place = s.Line
		if slices.Contains(d.Cited(), s) {
			e.Caller = s.Caller
		}
		e.Wrong = e.Wrong || s == d.Read || s == d.Extra || s == d.Attempt
		if takeTurns && s.Actor() != 0 {
			e.Goroutine = fmt.Sprint("goroutine ", s.Actor())
		}
		if s.Changes && !s.Applied && s.NeedsCommit() && s.Confirmed() && !s.ChangedNothing() {
			e.Result += ", not committed"
		}
		events = append(events, e)
	}
	return events
}

// missingWrites returns the first writes that only the twin has sent. They stand where they should have followed.
func (t *builder) missingWrites(d *departure.Departure) (events []Event) {
	after := Event{At: t.fork, First: t.EventAt(t.fork)}
	if faults := t.faults(); faults != nil {
		after = faults[len(faults)-1]
	}
	for _, s := range []*departure.Step{d.Last, d.Attempt} {
		if s != nil && s.Event > after.First {
			after = t.eventOf(s.Action)
		}
	}
	for i, s := range d.Missing[:min(len(d.Missing), maxMissing)] {
		if d.WasTried(s) {
			continue
		}
		e := eventOf(s.Action, t.twin.End)
		events = append(events, Event{
			Kind: Missing, At: after.At, Node: e.Node, Peer: e.Peer, Text: onlyInTwin + e.Text, Label: e.Label,
			Place: s.Line, First: after.First + uint64(i), Last: after.First,
		})
	}
	return events
}

// clientRequests returns the requests of the scenario, and the last GET request whose result differs. Each response is
// an event of its own, so that the program's steps stand between a request and its response.
func (t *builder) clientRequests(d *departure.Departure) (events []Event) {
	times := t.Run.Scenario
	var requests []*action.Action
	var check *action.Action
	for _, a := range t.All(action.Message) {
		switch {
		case !isRequest(a) || !departure.IsClient(a.From) || a.From == action.Tester:
		case a.At < times.Began || times.Retried > 0 && a.At >= times.Retried:
		case a.At < times.Checked || !a.OnlyReads():
			requests = append(requests, a)
		case t.readsFirstRow(a):
			check = a
		}
	}
	if t.Run.Problem.Rows == nil && d.Read != nil { // which of a burst's requests have raced is not known
		return nil
	}
	for _, a := range append(requests[:min(len(requests), maxRequests)], check) {
		if a != nil {
			events = append(events, t.withResponse(a)...)
		}
	}
	return events
}

// readsFirstRow reports whether a GET request is the one whose result differs.
func (t *builder) readsFirstRow(a *action.Action) bool {
	if t.Run.Problem.Rows == nil {
		return false
	}
	route := t.Run.Problem.Rows[0].Table
	if i := strings.IndexAny(route, "$#"); i >= 0 { // a placeholder, or the number that tells two requests apart
		return strings.HasPrefix(a.Text, strings.TrimSpace(route[:i]))
	}
	return a.Text == route
}

// withResponse returns a request as one event, and its response as another if that has arrived.
func (t *builder) withResponse(a *action.Action) []Event {
	request := t.eventOf(a)
	if request.Until == 0 {
		return []Event{request}
	}
	response := Event{
		Kind: Response, At: a.Reply.At, Node: a.To, Peer: a.From, Text: "responds to " + a.From + ": " + request.Result,
		First: a.Reply.Event, Last: request.Last,
	}
	request.Result, request.Until, request.Last = "", 0, request.First
	return []Event{request, response}
}

// isOwn reports whether a line is known to be the user's, because it has led to some action.
func (t *builder) isOwn(line string) bool {
	return slices.ContainsFunc(t.Actions, func(a *action.Action) bool { return slices.Contains(a.Callers, line) })
}

// isInDriver reports whether a branch is in a library, and has no error that the user's code throws away.
func (t *builder) isInDriver(b *trace.Branch) bool {
	return !b.Own && (b.Ignored == nil || !t.isOwn(b.Ignored.Place))
}

// wasInterrupted reports whether a process has ended or a call has failed since the first fault. The rest of a deploy
// does not count.
func (t *builder) wasInterrupted() bool {
	last := t.last
	if i := slices.IndexFunc(t.Run.Upgrades, func(u trace.Upgrade) bool { return u.At > t.firstFault }); i >= 0 {
		last = min(last, t.Run.Upgrades[i].At-1)
	}
	return slices.ContainsFunc(t.Actions, func(a *action.Action) bool {
		isError := a.Kind == action.Error && !departure.IsClient(a.From)
		return t.hasFaults() && (a.Kind == action.Process || isError) && t.firstFault <= a.At && a.At <= last
	})
}
