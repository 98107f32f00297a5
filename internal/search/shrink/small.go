package shrink

import (
	"math"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A reader still follows so many faults, nodes that they touch, and operations.
const enoughFaults, enoughNodes, enoughOps = 3, 3, 10

// Small reports whether a case is small enough to read.
func Small(c plan.Case) bool { return short(c) && Touched(c.Faults) <= enoughNodes }

// short reports whether a case has few faults and operations, however wide the faults are.
func short(c plan.Case) bool { return len(c.Faults) <= enoughFaults && len(c.Ops) <= enoughOps }

// isWide reports whether the faults of a run are too many, or touch too many nodes.
func (r *failing) isWide() bool {
	return len(r.byDistance()) > enoughFaults || Touched(r.Faults) > enoughNodes
}

// AllNodes stands for the number of all nodes of a world, which a plan does not give.
const AllNodes = math.MaxInt32

// Touched returns how many nodes some faults touch, or AllNodes. Settings and failpoints touch none.
func Touched(list []faults.Fault) int {
	var nodes []string
	for _, f := range list {
		switch {
		case !timed(&f):
		case touchesAll(&f):
			return AllNodes
		default:
			nodes = append(nodes, f.Victims()...)
		}
	}
	slices.Sort(nodes)
	return len(slices.Compact(nodes))
}

// touchesAll reports whether a fault reaches nodes that it does not name. A fault of the network touches both ends of
// each link, so the isolation of one node touches all others.
func touchesAll(f *faults.Fault) bool {
	victims := f.Victims()
	allLinks := f.Kind == "isolate" || f.Kind == "swizzle" || f.Spec().Layer == faults.Network && len(victims) < 2
	return allLinks || slices.Contains(victims, "*")
}
