// Package detect judges the path of a value: was the value lost, duplicated or overwritten, and where? Without clear
// evidence it claims nothing.
//
// Most detectors compare the path with a baseline, which is the paths of similar values. A minimized failure often has
// no other values left, and then the baseline is the same value in the twin.
//
// To add a detector, write a function that reads a subject and returns a [Finding] or nil, and add it to the table
// detectors. Its tests belong in package follow, where they can check the text that a user would read.
package detect

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/paths"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// detectors are tried in order, and the first finding wins.
var detectors = []struct {
	// unless is the statement of a check that rules the detector out, since a duplicate can't explain a missing value.
	unless trace.Wrong
	find   func(*subject) *Finding
}{
	// A lost update can look like a missing value or like an extra one, so it comes before both.
	{find: lostUpdate},

	// These prove that a server has dropped the value. They come before the comparisons of paths, which would only
	// blame the next reader. A crash is the last of them, because it is often a part of the other three.
	{unless: trace.Doubled, find: lostInFailover},
	{unless: trace.Doubled, find: lostCommit},
	{unless: trace.Doubled, find: truncatedRecord},
	{unless: trace.Doubled, find: lostInCrash},

	// These explain a hop that the value did not take. The first doubts that the hop is missing at all, and the last
	// accepts any gap for which the others have found no reason.
	{unless: trace.Doubled, find: outOfSight},
	{unless: trace.Doubled, find: refusedWrite},
	{unless: trace.Doubled, find: lateCommit},
	{unless: trace.Doubled, find: missingHop},

	// Retries are often harmless, so a duplicate counts only if nothing is lost.
	{unless: trace.Missing, find: duplicate},
}

// A Run is a recorded run with all that the detectors need to know about it.
type Run struct {
	*flow.Run
	Logs  *changes.Index
	Paths *paths.Finder
}

// Read prepares a history for judging its values.
func Read(h *action.History) *Run {
	run := flow.Read(h)
	return &Run{Run: run, Logs: changes.Read(run), Paths: paths.NewFinder(run)}
}

// Compare judges a path by the similar values of the same run. It returns nil if it finds nothing.
func (r *Run) Compare(p *paths.Path) *Finding { return r.judge(p, r.statedOf(p), similarValues(p)) }

// Explain is like Compare, but resorts to other baselines if the run has too few similar values. The twin may be nil.
func (r *Run) Explain(p *paths.Path, twin *action.History) *Finding {
	const enoughSimilar = 3 // Fewer values may all have met the same fault.
	f, stated := r.Compare(p), r.statedOf(p)
	switch {
	case twin == nil || len(p.Items) == 0:
	case f == nil && len(p.Similar) < enoughSimilar:
		f = r.judge(p, stated, r.valueInTwin(p, twin))
	case f != nil && f.Tentative:
		// A harmless retry must not hide that the value gets further in the twin.
		loss := r.judge(p, trace.Missing, similarValues(p))
		if loss == nil {
			loss = r.judge(p, trace.Missing, r.valueInTwin(p, twin))
		}
		if loss != nil && loss.Kind == Lost {
			return loss
		}
	}
	if f == nil && len(p.Similar) == 0 && stated == trace.Doubled {
		return duplicate(r.newSubject(p, stated, eachHopOnce(p)))
	}
	return f
}

// statedOf returns what the failure of the run states about a value, or "".
func (r *Run) statedOf(p *paths.Path) trace.Wrong {
	if problem := r.History.Run.Problem; slices.Contains(problem.Values, p.Name) {
		return problem.Wrong
	}
	return ""
}

func (r *Run) judge(p *paths.Path, stated trace.Wrong, b baseline) *Finding {
	if len(p.Items) == 0 {
		return nil
	}
	s := r.newSubject(p, stated, b)
	for _, d := range detectors {
		if stated != "" && stated == d.unless {
			continue
		}
		if f := d.find(s); f != nil {
			return cmp.Or(hiddenChange(s, *f), f)
		}
	}
	return hiddenChange(s, Finding{})
}

// A subject is what a detector looks at. Detectors don't change it.
type subject struct {
	*paths.Path
	run      *Run
	baseline baseline
	// blamed says that the failure is about this value, and stated is what it says is wrong with it, if anything.
	blamed bool
	stated trace.Wrong
	// taken has the items of the path that took effect.
	taken map[flow.Hop][]*flow.Item
	// gap is the first hop that the value should have taken and did not, or nil.
	gap *gap
}

func (r *Run) newSubject(p *paths.Path, stated trace.Wrong, b baseline) *subject {
	s := &subject{Path: p, run: r, baseline: b, stated: stated, taken: make(map[flow.Hop][]*flow.Item)}
	s.blamed = p.Pattern.In(r.Headline) || slices.Contains(r.History.Run.Problem.Values, p.Name)
	for _, it := range p.Items {
		if hop := it.Hop(); it.TookEffect() && !slices.ContainsFunc(s.taken[hop], it.Retries) {
			s.taken[hop] = append(s.taken[hop], it)
		}
	}
	s.gap = s.overdueGap()
	return s
}
