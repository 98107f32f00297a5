package follow

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/detect"
	"github.com/terrella-go/terrella/internal/report/explain/paths"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Value follows a value through a run. A word before a number, as in "order 18", says what the number stands for.
func Value(recorded *trace.Run, value string) *Trail {
	run := detect.Read(action.Of(recorded))
	p := run.Paths.Find(value)
	return newTrail(run, p, run.Explain(p, nil), nil)
}

// Failure follows the value that a run's failure is about, and returns a trail that is short enough for a report. It
// returns nil unless the trail explains something. The twin is a similar run that passes, and may be nil.
func Failure(h, twin *action.History) *Trail {
	fromChecker := func(a trace.Attachment) bool { return a.Key == trace.AttachedFinding }
	if slices.ContainsFunc(h.Run.Attachments, fromChecker) {
		return nil // A checker knows better which operations matter.
	}
	run := detect.Read(h)
	if t := namedTrail(run, twin); t != nil {
		return t
	}
	p, f := run.LostUpdateByWord()
	if f == nil {
		return nil
	}
	t, _ := newTrail(run, p, f, nil).shortened()
	return t
}

// namedPath returns the path of the first value that a failure names, or nil. Later values are often those that the
// check has found instead.
func namedPath(run *detect.Run) *paths.Path {
	for p := range run.Paths.OfFailure() {
		return p
	}
	return nil
}

// fewFaults is how many faults a run may have for a report to show them all, since so few are likely to matter.
const fewFaults = 3

func namedTrail(run *detect.Run, twin *action.History) *Trail {
	p := namedPath(run)
	if p == nil {
		return nil
	}
	f := run.Explain(p, twin)
	if !worthShowing(p, f) {
		return nil
	}
	var faults []*action.Action
	if len(run.Faults) <= fewFaults {
		faults = run.Faults
	}
	t, complete := newTrail(run, p, f, faults).shortened()
	if f == nil && !complete {
		return nil
	}
	if f != nil && f.Tentative && twin == nil {
		t.Summary += " The check does not say whether it was duplicated or lost, as sim.Doubled or sim.Lost would."
	}
	return t
}

// worthShowing reports whether a trail says more than the general timeline of a failure. A number may stand for many
// things, so it needs a strong finding. A name needs no finding if it passes through several services.
func worthShowing(p *paths.Path, f *detect.Finding) bool {
	if p.Pattern.Number {
		proven := f != nil && (f.Kind == Overwritten || f.Change != nil)
		return proven || f != nil && len(p.Similar) >= 2
	}
	type link struct{ a, b string }
	links := make(map[link]bool)
	for _, it := range p.Items {
		if hop := it.Hop(); it.Decoded != nil && hop.From != hop.To && !it.OnlyReads() {
			links[link{min(hop.From, hop.To), max(hop.From, hop.To)}] = true
		}
	}
	return f != nil || len(links) >= 3 && len(p.Similar) > 0
}

// A report shows fewSteps steps of a trail with a finding, unless the finding rests on more. It never exceeds maxSteps.
const fewSteps, maxSteps = 10, 14

// shortened returns a trail without the steps that have a low rank and are far from what went wrong. It also reports
// whether all messages that change something are still there.
func (t *Trail) shortened() (short *Trail, complete bool) {
	var order []int
	for i, s := range t.Steps {
		if s.rank != serverFile {
			order = append(order, i)
		}
	}
	wrong := max(0, slices.IndexFunc(t.Steps, func(s Step) bool { return s.Wrong }))
	distance := func(i int) int {
		if i == 0 || t.Steps[i].Wrong {
			return 0
		}
		return max(i-wrong, wrong-i)
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(t.Steps[b].rank, t.Steps[a].rank), distance(a)-distance(b))
	})
	n := min(len(order), maxSteps)
	for t.Finding != "" && n > fewSteps && t.Steps[order[n-1]].rank != decisive {
		n--
	}
	result := *t
	result.Steps, result.Omitted = nil, len(t.Steps)-n
	for _, i := range slices.Sorted(slices.Values(order[:n])) {
		result.Steps = append(result.Steps, t.Steps[i])
	}
	return &result, n == len(order) || t.Steps[order[n]].rank < ordinary
}
