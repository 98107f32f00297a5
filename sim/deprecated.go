package sim

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/faults"
)

// Values for the fields of a [Config].
//
// Deprecated: Leave the field 0. MaxSteps then allows more steps than DefaultMaxSteps.
const (
	DefaultRuns      = defaultRuns
	DefaultMaxSteps  = 20_000_000
	DefaultMaxStill  = defaultMaxStill
	DefaultMaxMemory = defaultMaxMemory
	DefaultWatchdog  = defaultWatchdog
)

// ParseFault returns the fault that a line of a [Plan] describes. It prints as such a line.
//
// Deprecated: Use Plan{text}. [World.Inject] reports its errors.
func ParseFault(text string) (interface {
	Fault
	fmt.Stringer
}, error) {
	f, err := faults.Parse(text)
	if err != nil {
		return nil, err
	}
	return parsedFault{f}, nil
}

type parsedFault struct{ line faults.Fault }

func (f parsedFault) String() string { return f.line.String() }

func (f parsedFault) inject(_ *World, call *injection) error {
	call.lines = append(call.lines, f.line.Clone())
	return nil
}

// FaultKinds returns the names of all kinds of faults: of processes, the network, disks, clocks,
// services and failpoints, in this order.
//
// Deprecated: The page https://github.com/terrella-go/terrella/blob/main/docs/faults.md lists them.
func FaultKinds() []string {
	var names []string
	for _, k := range faults.Kinds() {
		names = append(names, k.Name)
	}
	return names
}

// Zone returns the role of nodes that fail together, such as those of a rack. A fault that targets
// it reaches them all.
//
// Deprecated: Name all victims in a [Plan], as in "crash a b at 1s".
func Zone(name string, nodes ...*Node) Role {
	return Role{name: name, zone: true, holds: func(n *Node) bool { return slices.Contains(nodes, n) }}
}

// Named returns the role with another name.
//
// Deprecated: Give the name to [Where].
func (r Role) Named(name string) Role {
	r.name = name
	return r
}

// And returns the budget that allows only what both allow, such as a minority of each of two replica
// sets.
//
// Deprecated: Inject a [Storm] for each set of nodes, each with its own budget.
func (b Budget) And(other Budget) Budget { return Budget{b.limit.And(other.limit)} }

// State has digest called whenever all goroutines wait, before time passes. It may read without
// locks, and must not block. With terrella fuzz --guide, a world is varied further if digest
// returns a number that it returned in no earlier world.
//
// Deprecated: Use [Node.Expose] to see a state in recorded runs, and prop.Sometimes to learn whether
// worlds reach it.
func (w *World) State(digest func() uint64) {
	w.mu.Lock()
	w.idle.digests = append(w.idle.digests, digest)
	if w.idle.reached == nil {
		w.idle.reached = make(map[uint64]bool)
	}
	w.mu.Unlock()
	w.watchIdle()
}

// maxStates limits the results of State that one world keeps.
const maxStates = 1 << 14

// sampleState keeps the result of the ith function of State. It does so in every run, so that a
// world is the same with and without a guided campaign.
func (w *World) sampleState(i int, digest func() uint64) {
	w.guard("the function of World.State", func() {
		if state := digest(); len(w.idle.reached) < maxStates {
			w.idle.reached[state+uint64(i)*0x9e3779b97f4a7c15] = true // far apart for different functions
		}
	})
}

// debugStep is written by frozen and alive, or the compiler would drop their calls.
//
//lint:ignore U1000 Only debuggers read it.
var debugStep uint64

// frozen is where a debugger stops to see a world that stands before the step of -sim.debug.
//
// Deprecated: Break at breakpoint, as terrella replay --debug does.
//
//go:noinline
func frozen(step uint64) { debugStep = step }

// alive is where a debugger stops in the goroutine of the first event from that step on.
//
// Deprecated: Break at breakpoint.
//
//go:noinline
func alive(step uint64) { debugStep = step }
