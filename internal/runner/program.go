package runner

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/worker"
)

// A Program runs worlds of one test in this process, one at a time.
type Program interface {
	// Run runs the world of a case.
	Run(c plan.Case, how How) *Outcome
	// Simplify looks for simpler values in place of those that a failing case has drawn. It asks
	// fails about each case that it tries, and holds alone while no world may run.
	Simplify(c plan.Case, alone sync.Locker, fails func(plan.Case) bool)
	// Show describes the world of a case as it stands before a step.
	Show(c plan.Case, step uint64) (string, error)
	// Turn tells what the failing world of a case does first that the most similar of others that
	// pass does not.
	Turn(c plan.Case, others []plan.Case) string
	// Debug runs the world of a case with places for a debugger's breakpoints at a step.
	Debug(c plan.Case, step uint64) *Outcome
}

// How says how a world is run. The zero How is that of worlds that are only judged.
type How struct {
	// Record keeps all events, for Outcome.Trace. That may move the schedule hash.
	Record bool
	// Within fails a world with faults that the storms of the test could not have drawn.
	Within bool
	// Check looks whether the program could have drawn the values and the faults that it is given.
	Check bool
	// Meet notes which events the faults meet, for Outcome.Met.
	Meet bool
	// Exact has work take no time, as with sim.Config.ExactTime.
	Exact bool
	// Steps, if it is not nil, is filled with the steps of the world. Compare, if it is not nil,
	// ends the world at the first step that differs.
	Steps, Compare *kernel.Record
	// MaxSteps, if it is not 0, ends the world in place of the test's own limit.
	MaxSteps uint64
	// Stop, if it is not nil, ends the world soon after it was set. Its outcome says nothing then.
	Stop *atomic.Bool
}

// An Outcome is what came of a world, here or in a worker.
type Outcome struct {
	worker.Outcome
	// Case is what the world was given.
	Case plan.Case
	// Detail returns what reports say beyond the outcome. A world that passed has only its Case.
	Detail func() *worker.Detail
	// Trace returns the events of a world that was run with How.Record.
	Trace func(trace.Meta) *trace.Run
	// Stack prints a goroutine of the world. It is nil if the world was run by a worker.
	Stack func(kernel.Stack) string
	// Served says that somebody outside has served the world; see kernel.Result.
	Served bool
	// Said is what the worker has printed that ran this world alone.
	Said string
	// States identifies the results of the functions of sim.World.State, in this process only.
	States map[uint64]bool
}

// A Config says how many worlds a test has, and where they run. See sim.Config for its fields.
type Config struct {
	Runs     int
	Seed     uint64
	Parallel int
	Fresh    bool
	Planted  bool
	// Cold says that nothing which outlives a world can move the schedule of another.
	Cold bool
}

// sameFailure reports whether two worlds failed by the same property, found at the same place.
func sameFailure(a, b *worker.Failure) bool {
	return a != nil && b != nil && a.Property == b.Property &&
		a.Site.Func == b.Site.Func && a.Site.Line == b.Site.Line
}

// sameRun reports whether two runs of a case went the same way and failed in it.
func sameRun(a, b *Outcome) bool {
	f, g := a.Failure, b.Failure
	if f == nil || g == nil || f.Property != g.Property {
		return false
	}
	return f.Machine || f.Step == g.Step && f.At == g.At && a.Schedule == b.Schedule
}

const (
	stepCost  = 1500 * time.Nanosecond
	worldCost = 200 * time.Microsecond
	startCost = 20 * time.Millisecond // of a process
)

// cost returns how much work a run was. It is counted and not measured, so that a search ends at the
// same place on every machine.
func (test Test) cost(o *Outcome) int64 {
	c := int64(worldCost) + int64(o.Steps)*int64(stepCost)
	if test.Fresh {
		c += int64(startCost)
	}
	return c
}
