package follow

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/detect"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/paths"
)

// A rank says how much a step matters. A short report leaves out the steps of the lowest ranks.
type rank int

const (
	serverFile rank = iota // A server writes to its own files.
	polling                // The step is a read, or its result.
	minor                  // The user's program writes to a file, or does bookkeeping.
	ordinary
	decisive // The finding rests on the step.
)

// newTrail turns a path and its finding, which may be nil, into a trail. It shows the given faults in any case.
func newTrail(run *detect.Run, p *paths.Path, f *detect.Finding, faults []*action.Action) *Trail {
	f = cmp.Or(f, new(detect.Finding))
	t := &Trail{
		Value:      p.Name,
		Finding:    f.Kind,
		Summary:    cmp.Or(f.Summary, plainSummary(p)),
		Similar:    len(p.Similar),
		Steps:      pathSteps(run, p, f),
		OutOfSight: f.OutOfSight,
		Rows:       rowsOf(p.Changes(run.Logs), p.Pattern, f.Change),
		Unread:     unreadLogs(run.History.Run),
		inFailover: f.InFailover,
	}
	for _, it := range p.Items {
		if alias := p.Alias(it); alias != "" && !slices.Contains(t.Names, alias) {
			t.Names = append(t.Names, alias)
		}
	}
	faults = flow.Filter(faults, func(a *action.Action) bool { return !slices.Contains(f.Faults, a) })
	for _, a := range slices.Concat(f.Faults, faults) {
		t.Steps = append(t.Steps, faultStep(a))
	}
	if f.Change != nil {
		t.Steps = append(t.Steps, changeStep(run.History, f.Change, p.Pattern))
	}
	slices.SortStableFunc(t.Steps, func(a, b Step) int { return cmp.Compare(a.Event, b.Event) })
	if f.Missing != nil {
		// The missing step comes after all the evidence, but before the reads that look for the value in vain.
		at := len(t.Steps)
		for at > 1 && t.Steps[at-1].rank == polling {
			at--
		}
		t.Steps = slices.Insert(t.Steps, at, missingStep(f.Missing, t.Steps[at-1]))
	}
	return t
}

// plainSummary returns the summary of a trail without a finding.
func plainSummary(p *paths.Path) string {
	if len(p.Mentions) == 0 {
		return p.Name + " is in no message, file or log line of this run."
	}
	nodes := make(map[string]bool)
	for _, it := range p.Mentions {
		nodes[it.From] = true
		if it.IsMessage() && it.Arrived() {
			nodes[it.To] = true
		}
	}
	return fmt.Sprintf("%s was seen on %s.", p.Name, source.Count(len(nodes), "node"))
}

// delayed is how long a response may travel before its step gets the time of its arrival, when its receiver acts on it.
const delayed = 20 * time.Millisecond

// pathSteps returns the steps for the items of a path and of its finding. A request and its response are one step.
func pathSteps(run *detect.Run, p *paths.Path, f *detect.Finding) []Step {
	carries, related, wrong := setOf(p.Mentions, f.Embedded), setOf(f.Related), setOf(f.Wrong)
	ranks := adjustedRanks(p, f.Holder)
	list := stepList{steps: []Step{}, alike: make(map[likeness][]int)}
	for _, it := range flow.Merge(p.Mentions, f.Embedded, f.Related, acksOf(run, p)) {
		if carries[it.Request] && !wrong[it] {
			continue
		}
		note := f.Notes[it]
		s := itemStep(it, cmp.Or(note.Value, p.PatternIn(it)), run.Logs)
		s.Result = withNote(s.Result, note.Text)
		s.Related = !carries[it]
		s.Wrong = wrong[it] || f.Kind == Lost && it.UndoneAt > 0
		if it.IsResponse && it.ArrivedAt-it.At > delayed {
			s.At, s.Event = it.ArrivedAt, it.Arrival
		}
		if related[it] || related[it.Response] || s.Wrong {
			s.rank = decisive
		} else if adjusted, ok := ranks[it]; ok {
			s.rank = adjusted
		}
		list.add(it, s)
	}
	if len(list.steps) > 0 {
		list.steps[0].rank = decisive // A reader always needs to know where the value came from.
	}
	return list.steps
}

func setOf(lists ...[]*flow.Item) map[*flow.Item]bool {
	set := make(map[*flow.Item]bool)
	for _, it := range slices.Concat(lists...) {
		set[it] = true
	}
	return set
}

// acksOf returns the acknowledgements of a value's deliveries. They name only a position, so they are not on the path.
func acksOf(run *detect.Run, p *paths.Path) (acks []*flow.Item) {
	for _, delivery := range flow.Filter(p.Items, (*flow.Item).Delivers) {
		if ack := run.AckOf(delivery, p.PatternIn(delivery)); ack != nil {
			acks = append(acks, ack)
		}
	}
	return acks
}

// adjustedRanks returns the items that matter more, or less, than their kind suggests. A read matters if it brings the
// value to a node that passes it on. Log lines and bookkeeping matter little until a lost value reaches its last node.
func adjustedRanks(p *paths.Path, holder string) map[*flow.Item]rank {
	ranks, broughtTo := make(map[*flow.Item]rank), make(map[string]*flow.Item)
	incidental := func(it *flow.Item) bool { return it.Kind == action.Log || p.Alias(it) != "" && p.IsBookkeeping(it) }
	beforeHolder := holder != ""
	for _, it := range p.Items {
		beforeHolder = beforeHolder && it.To != holder && it.From != holder
		switch {
		case it.ForCheck || it.OnlyReads():
		case it.IsResponse && broughtTo[it.To] == nil && it.Arrived():
			broughtTo[it.To] = it
		case beforeHolder && incidental(it):
			ranks[it] = minor
		case it.Writes() && broughtTo[it.From] != nil:
			ranks[broughtTo[it.From]] = ordinary
		}
	}
	return ranks
}

// shownAlike is how many identical writes get a step of their own. Identical reads share a single step.
const shownAlike = 3

// A stepList collects steps, and folds those that repeat.
type stepList struct {
	steps []Step
	alike map[likeness][]int
}

type likeness struct {
	hop                    flow.Hop
	from, to, text, result string
}

func (l *stepList) add(it *flow.Item, s Step) {
	key, limit := likeness{it.Hop(), it.From, it.To, s.Text, s.Result}, shownAlike
	if s.rank <= polling {
		limit = 1
		if s.Kind == File || it.IsResponse { // Their data changes with the other values that they hold.
			key.text, key.result = "", ""
		}
	}
	earlier := l.alike[key]
	if len(earlier) < limit || s.rank == decisive {
		l.alike[key] = append(earlier, len(l.steps))
		l.steps = append(l.steps, s)
		return
	}
	folded := &l.steps[earlier[len(earlier)-1]]
	folded.Times = max(folded.Times, 1) + 1
	folded.Until = it.At
	if s.Kind == File && folded.Text != s.Text { // The count must not suggest that the same data was written again.
		folded.Text = "writes to " + path.Base(it.File)
	}
}
