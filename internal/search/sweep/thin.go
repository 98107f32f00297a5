package sweep

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
)

const (
	// costly is the usual cost of a world from which on operations are left out.
	costly = 100 * time.Millisecond
	// closeOperations is how many operations are kept right after a fault, where they may overtake
	// its call.
	closeOperations = 8
	// lastOperations is how many are kept at the end, where they see what the recovery has left.
	lastOperations = 4
)

// thinnable returns the operations of a world if it costs more than a limit, and otherwise nil.
func thinnable(o *pool.Outcome, limit time.Duration) []plan.Op {
	if o.Cost() > cmp.Or(limit, costly) {
		return o.Operations
	}
	return nil
}

// thin returns a case with few of the operations that come after a time. The operations of clients
// are most of what a world costs. The earlier ones all stay, since they lead to the call that gets
// the fault, and the later ones get rarer and rarer. If that would not save half of them, the case
// stays as it is.
func thin(c plan.Case, all []plan.Op, at time.Duration) plan.Case {
	before := slices.IndexFunc(all, func(op plan.Op) bool { return time.Duration(op.At) > at })
	if before < 0 {
		return c
	}
	kept, later := slices.Clone(all[:before]), all[before:]
	next := closeOperations
	for i, op := range later {
		if i < closeOperations || i == next || i >= len(later)-lastOperations {
			kept = append(kept, op)
		}
		if i == next {
			next += next / 2
		}
	}
	if 2*len(kept) > len(all) {
		return c
	}
	c.Chosen, c.Ops = true, kept
	c.SortOps()
	return c
}
