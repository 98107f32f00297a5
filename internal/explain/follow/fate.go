package follow

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/explain/hang"
	"github.com/terrella-go/terrella/internal/trace"
)

// Two bugs may break one check in the same words. An order that is never published and one that is dropped after its
// delivery are both "not shipped". What tells them apart is the path of the value.

// A Fate is what became of the value that a failure names, as far as that is the same in all runs of one bug.
type Fate struct {
	finding Finding
	// Holder is the service that had a lost value last, without the number of its replica. It may be empty.
	Holder       string
	acknowledged bool     // the holder had confirmed the value
	reached      []string // the services that got it
	waits        []string // the lines at which goroutines of the holder have waited for long
	// Path has the messages and writes that have carried the value, and the requests that have fetched it, in order. The
	// test's own reads are not among them.
	Path []*action.Action
}

// FateOf returns the fate of the first value of a run's failure that the run has carried, or nil.
func FateOf(run *trace.Run) *Fate {
	r := read(action.Of(run))
	for _, value := range r.values() {
		q := r.follow(value)
		if len(q.path) == 0 {
			continue
		}
		f := &Fate{finding: q.finding}
		if q.finding == Lost && q.holder != "" {
			f.Holder = action.Service(q.holder)
		}
		for _, c := range q.path {
			if c.kind == Message && c.Arrived() && !c.checks {
				f.reached = append(f.reached, action.Service(c.To), action.Service(c.From))
			}
			if c.kind == Log || c.checks {
				continue
			}
			if c.request != nil && !slices.Contains(f.Path, c.request.Action) {
				f.Path = append(f.Path, c.request.Action)
			}
			f.Path = append(f.Path, c.Action)
		}
		slices.SortStableFunc(f.Path, func(a, b *action.Action) int { return cmp.Compare(a.At, b.At) })
		f.acknowledged, f.waits = q.acknowledgement(q.sure) != nil, f.waitsIn(run)
		return f
	}
	if q := r.overwrittenByWord(); q != nil {
		return &Fate{finding: q.finding}
	}
	return nil
}

// Contradicts reports whether a smaller run fails by another bug: its value has another fate, or the service that had
// lost the value is stuck instead. A small run has few values to compare, so it may have no finding. That is no
// contradiction, as long as its value comes as far.
func (f *Fate) Contradicts(run *trace.Run, small *Fate) bool {
	switch {
	case f == nil:
		return false
	case slices.ContainsFunc(f.waitsIn(run), func(place string) bool { return !slices.Contains(f.waits, place) }):
		return true
	case small == nil || f.finding == "":
		return false
	case small.finding != "" && small.finding != f.finding:
		return true
	case f.Holder == "":
		return false
	case small.Holder != "":
		return small.Holder != f.Holder || small.acknowledged != f.acknowledged
	}
	return !slices.Contains(small.reached, f.Holder)
}

// waitsIn returns the lines at which goroutines of the holder have waited for long when a run ends.
func (f *Fate) waitsIn(run *trace.Run) (places []string) {
	if run.Code == nil || f.Holder == "" {
		return nil
	}
	for _, h := range hang.Find(run.Code.Left, run.Code.End-hang.Long) {
		if g := h.Chain[0]; action.Service(g.Node) == f.Holder {
			places = append(places, g.Own().Place)
		}
	}
	return places
}
