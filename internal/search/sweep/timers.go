package sweep

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// LongTimers is given the case of a failure that a sweep has found. If its fault makes a call hang,
// it runs the baseline of that sweep, and returns the timers that no stall outlasts.
//
// A timer that joins these after an edit may hide the failure without fixing it.
func LongTimers(p pool.Pool, found plan.Case) []faults.LongTimer {
	if found.Scenario != nil { // its baseline heals early, and so says nothing of how long a stall can be
		return nil
	}
	if !slices.ContainsFunc(found.Faults, func(f faults.Fault) bool { return f.Sweepable() && f.Hangs() }) {
		return nil
	}
	o := runBaseline(p, plan.Case{Seed: found.Seed})
	if o == nil || o.Sweep == nil {
		return nil
	}
	return o.Sweep.LongTimers
}
