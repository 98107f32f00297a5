package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A failing case, and what is known of its run.
type failing struct {
	plan.Case
	Result
}

// withFaults returns the case with only those faults that are wanted, by their numbers.
func (r *failing) withFaults(wanted func(number int) bool) plan.Case {
	c := r.Clone()
	c.Faults = keep(c.Faults, wanted)
	return c
}

// withOps does the same for operations.
func (r *failing) withOps(wanted func(number int) bool) plan.Case {
	c := r.Clone()
	c.Ops = keep(c.Ops, wanted)
	return c
}

func keep[T any](all []T, wanted func(number int) bool) (some []T) {
	for i := range all {
		if wanted(i) {
			some = append(some, all[i])
		}
	}
	return some
}

// only returns the case with some faults. Unless there are none it keeps the settings too, which say what the disks are like.
func (r *failing) only(numbers ...int) plan.Case {
	return r.withFaults(func(i int) bool {
		return slices.Contains(numbers, i) || len(numbers) > 0 && r.isSetting(i)
	})
}

func (r *failing) isSetting(number int) bool { return r.Faults[number].Spec().Setting }

// timed reports whether a fault begins at some moment, as opposed to a setting or a failpoint.
func timed(f *faults.Fault) bool { return !f.Spec().Setting && f.Spec().Layer != faults.Point }

// began returns when a fault began, or Never. For one that no full run has had yet, that is a guess.
func (r *failing) began(number int) time.Duration {
	f := &r.Faults[number]
	if at, ok := r.Began[f.String()]; ok && timed(f) {
		return at
	}
	return f.When.At + f.When.Plus
}

// struck reports whether a fault has had a part in the run.
func (r *failing) struck(number int) bool { return r.began(number) != Never }

// inOrder sorts the numbers of some faults by when these began.
func (r *failing) inOrder(numbers []int) []int {
	return slices.SortedFunc(slices.Values(numbers), func(a, b int) int { return cmp.Compare(r.began(a), r.began(b)) })
}

// opAt returns when an operation is due.
func (r *failing) opAt(number int) time.Duration { return time.Duration(r.Ops[number].At) }

// ranked returns the numbers below n in the order of their keys.
func ranked[K cmp.Ordered](n int, key func(number int) K) []int {
	order, keys := make([]int, n), make([]K, n)
	for i := range order {
		order[i], keys[i] = i, key(i)
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(keys[a], keys[b]) })
	return order
}

// firstTime returns the earliest time at which the plan has a fault begin.
func (r *failing) firstTime() time.Duration {
	first := forEver
	for i := range r.Faults {
		if timed(&r.Faults[i]) {
			first = min(first, r.Faults[i].When.At)
		}
	}
	return first
}
