package story

// This file finds the goroutines that no longer do their work, and says what they are doing instead: they wait for
// ever, they have ended, they repeat an error, or they poll in vain.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/report/explain/hang"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A stuckWorker is such a goroutine.
type stuckWorker struct {
	node, peer string // the peer refuses its requests, and may be empty
	sentence   string
	events     []Event
	// goroutines has its number if it waits or has ended, and the numbers of those that it waits for.
	goroutines []uint64
}

// stuckWorkers returns the few that a timeline shows. The first of them is also named above it.
func (t *builder) stuckWorkers(trail *follow.Trail) []stuckWorker {
	if t.Run.Code == nil {
		return nil
	}
	likely, other := t.waiting()
	all := slices.Concat(likely, t.ended(), t.repeating(), other)
	if all == nil {
		all = t.pollingInVain(trail)
	}
	return all[:min(len(all), maxGoroutines)]
}

// subject names a function on a node for a sentence.
func subject(function, node string) string {
	return strings.TrimSuffix(source.FuncName(function)+" on "+node, " on ")
}

// waiting returns the waits that never end. Those on the node that has failed come first, and then those in a request.
func (t *builder) waiting() (likely, other []stuckWorker) {
	c := t.Run.Code
	since := c.End - hang.Long
	if t.Run.Problem.Wrong == trace.Deadlock { // nothing would ever have ended these waits
		since = c.End
	}
	all := slices.DeleteFunc(hang.FindAll(c.Left, since), func(x hang.Hang) bool {
		return x.Chain[0].Supplied || !x.Certain && t.mayBeIdle(x.Chain[0])
	})
	all = preferring(all, func(x hang.Hang) bool { return t.isAsking(x.Chain[0]) })
	all = preferring(all, func(x hang.Hang) bool { return x.Chain[0].Node == t.failed.Node && t.failed.Node != "" })
	shown := make(map[string]bool)
	for _, x := range all {
		switch w := t.describeWait(x, shown); {
		case w.events == nil:
		case x.Certain, x.Chain[0].State == "chan send": // a sender is never merely idle
			likely = append(likely, w)
		default:
			other = append(other, w)
		}
	}
	return likely, other
}

// preferring moves the items that are wanted to the front.
func preferring[T any](all []T, wanted func(T) bool) []T {
	var first, rest []T
	for _, item := range all {
		if wanted(item) {
			first = append(first, item)
		} else {
			rest = append(rest, item)
		}
	}
	return append(first, rest...)
}

// mayBeIdle reports whether a long wait without a certain reason may be that of a goroutine with nothing to do.
func (t *builder) mayBeIdle(g *trace.Goroutine) bool {
	if s := g.Socket; s != nil && !s.Dialled && !s.Writes {
		return true // a server waits for its client's next request
	}
	switch {
	case t.twinWaitsLike(g):
		return true
	case g.Node == "": // only a call from the test into the program counts, since the test waits for its own goroutines
		return inTest(g.Frames[0].Place) || !inTest(g.Frames[len(g.Frames)-1].Place)
	case t.twin == nil || g.Since < t.fork-slow: // it may have handed on the very work that the fault has hit
		return true
	case g.Own().Place != "", g.State == "chan send":
		return false
	case g.Socket != nil:
		return !g.Socket.Asked && !g.Socket.Writes
	}
	return tasksOf(t.twinCode())[taskOf(g)] == 0 // the twin may have shut the library down
}

// twinWaitsLike reports whether a goroutine waits at the same line when the twin ends.
func (t *builder) twinWaitsLike(g *trace.Goroutine) bool {
	return len(g.Frames) > 0 && slices.ContainsFunc(t.twinCode().Left, func(o trace.Goroutine) bool {
		return len(o.Frames) > 0 && o.Frames[0].Place == g.Frames[0].Place && o.Own().Place == g.Own().Place
	})
}

// describeWait leaves out the waits at lines that are shown already.
func (t *builder) describeWait(x hang.Hang, shown map[string]bool) stuckWorker {
	first, end := x.Chain[0], x.Chain[len(x.Chain)-1]
	w := stuckWorker{node: first.Node}
	for _, g := range x.Chain {
		if g.Frames == nil {
			continue
		}
		e := t.stoppedAt(g)
		e.Text, e.Wrong = hang.Line(g), x.Certain
		if end.Frames == nil && g.Holder == 0 {
			e.Text = hang.Line(end) // the standard library waits for it
		}
		e.Text = source.FuncName(workOf(g).Func) + insideOf(g) + " " + e.Text
		if !shown[e.Where()] {
			w.events, w.goroutines = append(w.events, e), append(w.goroutines, g.Number)
		}
		shown[e.Where()] = true
	}
	at, since := workOf(first), t.clock(first.Since)
	w.sentence = fmt.Sprintf("%s has waited at %s since %s", subject(at.Func, first.Node), at.Place, since)
	switch {
	case x.Certain:
		w.sentence = "Stuck work: " + w.sentence + "."
	case t.twin != nil:
		w.sentence += ". Nothing waits there at the end of a similar run that passes."
	default:
		w.sentence += "."
	}
	return w
}

// insideOf names the call of the standard library in which a goroutine waits, unless its kind of wait says as much.
func insideOf(g *trace.Goroutine) string {
	if g.Inside == "" || strings.HasPrefix(g.Inside, "sync.") || strings.HasPrefix(g.Inside, "net.(*conn).") {
		return ""
	}
	return ", inside " + strings.NewReplacer("(*", "", ")", "").Replace(g.Inside) + ","
}

// workOf returns the call that says what a goroutine is doing: the user's innermost one outside of tests, or else the
// outermost one of a library.
func workOf(g *trace.Goroutine) trace.Frame {
	for i, f := range g.Frames {
		if f.Own && inTest(f.Place) && i > 0 {
			return g.Frames[i-1]
		} else if f.Own {
			return f
		}
	}
	frames := trace.WithoutLauncher(g.Frames)
	return frames[len(frames)-1]
}

// isAsking reports whether a goroutine waits in an operation or a request that never ends.
func (t *builder) isAsking(g *trace.Goroutine) bool {
	return slices.ContainsFunc(t.Actions, func(a *action.Action) bool {
		unanswered := a.ExpectsAnswer() && !a.HungUp && (a.Reply == nil || !a.Reply.Arrived())
		open := unanswered || a.Kind == action.Operation && a.Last == a.Event
		return open && (a.Goroutine == g.Number || a.From == g.Node && (a.At-g.Since).Abs() < slow)
	})
}

// A task is what the goroutines have in common that do the same work: their service, and their outermost function.
type task struct{ service, function string }

func taskOf(g *trace.Goroutine) task {
	return task{action.Service(g.Node), g.Frames[len(g.Frames)-1].Func}
}

func tasksOf(c *trace.Code) map[task]int {
	counts := make(map[task]int)
	for i := range c.Left {
		if g := &c.Left[i]; len(g.Frames) > 0 && !g.Supplied {
			counts[taskOf(g)]++
		}
	}
	return counts
}

// ended returns the goroutines that have ended after unusual branches, some time before the failure, so that nothing
// does their task any more. In the twin something still does.
func (t *builder) ended() (all []stuckWorker) {
	c, ends := t.Run.Code, t.All(action.Process)
	here, there, alive := tasksOf(c), tasksOf(t.twinCode()), map[uint64]bool{t.failed.Goroutine: true}
	for _, g := range c.Left {
		alive[g.Number] = true
	}
	for _, b := range slices.Backward(t.unusual) {
		withProcess := func(end *action.Action) bool { return end.From == b.Node && max(end.At, end.Until) >= b.At }
		onNode := b.Node != "" && len(b.Calls) > 0
		if !onNode || alive[b.Goroutine] || t.failed.At-b.At < slow {
			continue
		}
		k := task{action.Service(b.Node), b.Calls[len(b.Calls)-1]}
		if here[k] > 0 || there[k] == 0 || slices.ContainsFunc(ends, withProcess) {
			continue
		}
		here[k] = there[k]
		e := Event{Kind: Ended, Node: b.Node, Counts: &[2]int{1, 0}}
		for _, later := range c.Branches {
			if later.Goroutine == b.Goroutine {
				e.At, e.First, e.Last = later.At+1, later.Next, later.Next // just after its last branch
			}
		}
		e.Text = "the last goroutine that runs " + source.FuncName(k.function) + " ends"
		sentence := fmt.Sprintf("A goroutine of %s ended at %s, and none has replaced it. In the run that passes, it "+
			"is still at work.", subject(k.function, b.Node), t.clock(e.At))
		all = append(all, stuckWorker{
			node: b.Node, sentence: sentence, events: []Event{e}, goroutines: []uint64{b.Goroutine},
		})
	}
	return all
}

// fewestRepeats is how often something has to happen in a row to count as a loop.
const fewestRepeats = trace.RareTimes + 1

// repeating returns a worker that gets, handles or logs the same error again and again until the end. The twin has
// no such error.
func (t *builder) repeating() []stuckWorker {
	if t.twin == nil {
		return nil
	}
	var logging []stuckWorker
	for _, d := range t.subtract() {
		times := sameAsLast(d.own[0])
		if !d.isNew() || len(times) < fewestRepeats || hasCeased(times, t.last) || t.onlyChecks(times[0].From) {
			continue
		}
		a, e := times[0], t.eventOf(times[0])
		e.Counts = &[2]int{len(times), d.counts[1]}
		w := stuckWorker{node: a.From, peer: a.To, events: []Event{e}}
		often := fmt.Sprintf("%d times from %s until the test fails", len(times), t.clock(a.At))
		switch {
		case isRefused(a) && !isOfWorkload(a):
			w.sentence = fmt.Sprintf("%s keeps getting the same error from %s, %s: %s", a.From, a.To, often, e.Result)
			return []stuckWorker{w}
		case a.Kind == action.Log && logging == nil:
			w.sentence = fmt.Sprintf("%s keeps logging the same line, %s.", a.From, often)
			logging = []stuckWorker{w}
		}
	}
	for _, way := range slices.Backward(t.errors) { // an earlier error may only have set off the one that repeats
		first, times := way.origin, way.timesIn(t.Run.Code)
		repeats := way.isCertain() && t.goesOn(first, times) && t.goesOn(way.end(), times)
		if repeats && !t.onlyChecks(first.Node) && action.Service(first.Node) != workload {
			sentence := fmt.Sprintf("%s keeps running into the same error, %d times from %s until the test fails.",
				subject(way.end().Func, first.Node), times, t.clock(first.At))
			return []stuckWorker{{node: first.Node, sentence: sentence, events: []Event{t.describeError(way)}}}
		}
	}
	return logging
}

// sameAsLast returns the actions of a class that say what its last one says. One line of code may log many errors.
func sameAsLast(all []*action.Action) []*action.Action {
	return slices.DeleteFunc(slices.Clone(all), func(a *action.Action) bool {
		return a.Kind == action.Log && action.WithoutDigits(a.Text) != action.WithoutDigits(all[len(all)-1].Text)
	})
}

// onlyChecks reports whether a node is the test's own, or has been started after the fault to look at its effects.
func (t *builder) onlyChecks(node string) bool {
	return node == action.Tester || len(t.Up[node]) == 0 || t.Up[node][0][0] > t.fork
}

func isRefused(a *action.Action) bool {
	return a.Reply != nil && a.Reply.Decoded != nil && a.Reply.Decoded.Failed
}

// workload is the service of the clients that a test starts. They only suffer from a stuck worker.
const workload = "client"

// isOfWorkload reports whether such a client sends a request to one of the user's services. With other protocols, the
// client's own library may be what is tested.
func isOfWorkload(a *action.Action) bool {
	return action.Service(a.From) == workload && a.Speaks("http")
}

// goesOn reports whether a branch that was taken so many times is still being taken when the run fails.
func (t *builder) goesOn(first *trace.Branch, times int) bool {
	last := first.At
	for _, b := range t.Run.Code.Branches {
		if b.Place == first.Place {
			last = b.At
		}
	}
	return times >= fewestRepeats && last-first.At > hang.Long && t.last-last < (last-first.At)/2
}

// pollingInVain returns the worker that should have fetched a lost value, if it keeps asking and gets nothing although
// new work has arrived.
func (t *builder) pollingInVain(trail *follow.Trail) []stuckWorker {
	missed := missedStep(trail)
	if missed == nil || !missed.Answer {
		return nil
	}
	var polls []*action.Action // the last ones, which all get the same
	for _, a := range t.All(action.Message) {
		if a.Place != missed.Place || a.To != missed.From || a.Reply == nil || !a.Reply.Arrived() || a.Reply.Unread {
			continue
		}
		if polls != nil && textOf(a.Reply) != textOf(polls[0].Reply) {
			polls = nil
		}
		polls = append(polls, a)
	}
	if len(polls) < fewestRepeats || hasCeased(polls, t.last) {
		return nil
	}
	first, submitted := polls[0], trail.Steps[slices.IndexFunc(trail.Steps, isMessage)]
	isNewWork := func(a *action.Action) bool {
		isAlike := a.Place == submitted.Place && a.To == submitted.To && !a.OnlyReads()
		return isAlike && a.At > max(first.At, submitted.At)+slow && a.At < polls[len(polls)-1].At
	}
	if !slices.ContainsFunc(t.All(action.Message), isNewWork) {
		return nil
	}
	e := t.eventOf(first)
	e.Note = fmt.Sprintf("and the same %d more times", len(polls)-1)
	sentence := fmt.Sprintf("%s keeps asking %s for work. Since %s it has only got %q, although new work has arrived.",
		action.Service(first.From), first.To, t.clock(first.At), short(textOf(first.Reply), maxWords))
	return []stuckWorker{{node: first.From, sentence: sentence, events: []Event{e}}}
}

func isMessage(s follow.Step) bool { return s.Kind == follow.Message }

// missedStep returns the message that a lost value lacks, or nil.
func missedStep(trail *follow.Trail) *follow.Step {
	if trail == nil || !slices.ContainsFunc(trail.Steps, isMessage) {
		return nil
	}
	i := slices.IndexFunc(trail.Steps, func(s follow.Step) bool { return s.Kind == follow.Missing && s.To != "" })
	if i < 0 {
		return nil
	}
	return &trail.Steps[i]
}

// isQueued reports whether a value only waits in line for a stuck worker, which has never seen it. Its path would
// then lead away from the cause.
func isQueued(trail *follow.Trail, workers []stuckWorker) bool {
	missed := missedStep(trail)
	return missed != nil && slices.ContainsFunc(workers, func(w stuckWorker) bool {
		service := action.Service(w.node)
		hasSeen := func(s follow.Step) bool { return isMessage(s) && action.Service(s.To) == service }
		return service == action.Service(missed.To) && !slices.ContainsFunc(trail.Steps, hasSeen)
	})
}

// stoppedAt returns an event at the innermost call of a goroutine, with the lines that have led there. Those are the
// user's own, unless a library has started the goroutine, or waits in a call that comes straight from the test.
func (t *builder) stoppedAt(g *trace.Goroutine) Event {
	const maxOwn, maxOfLibrary = 2, 4
	callers := fromBothEnds(g.Frames[1:], maxOfLibrary)
	if own := g.Own().Place; own != "" && !inTest(own) {
		callers = slices.DeleteFunc(slices.Clone(g.Frames[1:]), func(f trace.Frame) bool { return !f.Own })
		callers = callers[:min(len(callers), maxOwn)]
	}
	var places []string
	for _, f := range callers {
		places = append(places, f.Place)
	}
	n := t.EventAt(g.Since + 1)
	e := Event{Kind: Wait, At: g.Since, Node: g.Node, Place: g.Frames[0].Place, First: n, Last: n}
	e.Caller = strings.Join(places, ", ")
	return e
}
