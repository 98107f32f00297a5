package search

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// No world can avoid a bug that needs no fault, so it goes past the failures of that bug. This file decides which
// failures those are.

func waiving(t pool.Task, w results.Waiver) pool.Task {
	t.Waived = append(slices.Clip(t.Waived), w)
	return t
}

func isWaived(t pool.Task, f *results.Failure) bool {
	return slices.ContainsFunc(t.Waived, func(w results.Waiver) bool { return w.Covers(f.Key, f.Message) })
}

// waiverFor returns what takes a bug that needs no fault out of a failing world, if the failure is that bug's.
func (b Bug) waiverFor(p pool.Pool, t pool.Task, o *pool.Outcome) (_ results.Waiver, ok bool) {
	f := o.Failure
	w := results.Waiver{Key: f.Key}
	switch {
	case isWaived(t, f): // the world can't go past it
		return w, false
	case len(o.Detail().Begun) > 0 && b.Steady != nil:
		w.Only = b.Steady(f.Key)
	}
	if w.Only != nil {
		return w, w.Covers(f.Key, f.Message)
	}
	return w, b.suffices(p, t, o, -1)
}

// steadyRuns is how many worlds have to agree on the messages of a bug.
const steadyRuns = 16

// SteadyMessages returns the digests of all messages of a bug that needs no fault, if they are the same in each world
// without faults. Any other message, such as one that names another value, is then evidence of a second bug. It returns
// nil if the messages vary by themselves. The key is the one that the failures of the file have today.
func SteadyMessages(p pool.Pool, file *plan.File, key uint64) (steady []uint64) {
	saved, _ := file.Plan.Case() // reading the file has checked it
	for i := range uint64(steadyRuns) {
		c := plan.Case{Seed: saved.Seed + i, Start: saved.Start, Given: true}
		messages := messagesIn(p, c, key)
		switch {
		case !slices.Contains(messages, results.Digest(file.Message)):
			return nil
		case steady != nil && !slices.Equal(messages, steady):
			return nil
		}
		steady = messages
	}
	return steady
}

// messagesIn returns the sorted digests of a world's messages with some key. The world goes past all of its failures.
func messagesIn(p pool.Pool, c plan.Case, key uint64) []uint64 {
	t := waiving(pool.Task{Case: c}, results.Waiver{Key: key})
	for range maxSubtracted {
		o := pool.Run(p, t)
		switch {
		case o == nil:
			return nil
		case o.Failure == nil, isWaived(t, o.Failure):
			return slices.Sorted(slices.Values(o.Waived[key]))
		}
		t = waiving(t, results.Waiver{Key: o.Failure.Key})
	}
	return nil
}
