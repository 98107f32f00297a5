package follow

import (
	"slices"

	"github.com/terrella-go/terrella/internal/explain/action"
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
		}
		if ack := q.acknowledgement(q.sure); ack != nil {
			f.acknowledged = true
		}
		return f
	}
	if q := r.overwrittenByWord(); q != nil {
		return &Fate{finding: q.finding}
	}
	return nil
}

// Contradicts reports whether a smaller failure must be another bug. A small run has few values to compare, so it may
// have no finding. That is no contradiction, as long as its value comes as far.
func (f *Fate) Contradicts(small *Fate) bool {
	switch {
	case f == nil || small == nil || f.finding == "":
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

// Holds reports whether a node is a replica of the service that had the value last.
func (f *Fate) Holds(node string) bool {
	return f != nil && f.Holder != "" && action.Service(node) == f.Holder
}
