package search

import (
	"slices"

	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// maxDeciding is how often Decide runs a world again.
const maxDeciding = 8

// Decide follows up a storm whose history the checker could not decide. Each fault leaves timeouts, and those make a
// wrong history hard to refute. So the world runs again with parts of its storm, and goes on with the parts that stay
// undecided. Decide returns the first run that fails, or else o. A correct system fails none of them.
func Decide(p pool.Pool, t pool.Task, o *pool.Outcome) *pool.Outcome {
	switch {
	case o.Undecided == "", o.Failure != nil, o.Divergence != "":
		return o
	case t.Given: // it may be a trial of a smaller plan, whose outcome has to be its own
		return o
	}
	var settings, storm []faults.Fault
	for _, f := range o.Detail().Case.Faults {
		if f.Spec().Setting {
			settings = append(settings, f)
		} else {
			storm = append(storm, f)
		}
	}
	t = unobserved(t)
	t.Given = true
	parts := partsOf(storm)
	for runs := 0; runs < min(len(parts), maxDeciding); runs++ {
		t.Faults = slices.Concat(settings, parts[runs])
		again := pool.Run(p, t)
		switch {
		case again == nil:
			return o
		case again.Failure != nil:
			return again
		case again.Undecided != "":
			parts = append(parts, partsOf(parts[runs])...)
		}
	}
	return o
}

// partsOf returns the second, the middle and the first half of some faults. A late mistake is the hardest to refute.
func partsOf(all []faults.Fault) [][]faults.Fault {
	half, quarter := len(all)/2, len(all)/4
	if half == 0 {
		return nil
	}
	return [][]faults.Fault{all[half:], all[quarter : quarter+half], all[:half]}
}
