package pool

import (
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Task is a world that is to be run.
type Task struct {
	plan.Case
	worker.Options
}

// An Outcome is what came of a world, here or in a worker.
type Outcome struct {
	results.Outcome
	// Case is what the world was given.
	Case plan.Case
	// Detail returns what reports say beyond the outcome. A world that passed has only its Case.
	Detail func() *results.Detail
	// Trace returns the events of a world that was run with Options.Record.
	Trace func(trace.Meta) *trace.Run
	// Stack prints a goroutine of the world. It is nil if the world was run by a worker.
	Stack func(kernel.Stack) string
	// Served says that somebody outside has served the world; see kernel.Result.
	Served bool
	// Asked and Wrote are those of kernel.Result. Shared has the helper packages
	// whose variables the world has shared with earlier ones. None of them comes from a worker.
	Asked, Wrote bool
	Shared       []string
	// Calls has the first system calls of real programs, and Sends the first writes to the network, if the
	// world was run with Options.Steps.
	Calls []Call
	Sends []Send
	// InReferences is the real time of the references that workload.Serial has run for it, in this process.
	InReferences time.Duration
	// Effort is its Cost, or the CPU time that it has taken in this process if that is more. It depends on the
	// machine, so it may decide where worlds run, but not which.
	Effort time.Duration
	// Said is what the worker has printed that ran this world alone.
	Said string
	// IsReused says that an earlier run of the test has run the world.
	IsReused bool
	// Died says that the process has ended before the world did.
	Died bool
}

// Escape says how a world of this process has reached beyond itself. It returns "" unless the world has escaped.
func (o *Outcome) Escape() string {
	switch {
	case o.Served:
		return "a world has waited for something outside of it"
	case o.Wrote:
		return "a world has changed a real file, or started a real program"
	case len(o.Shared) > 0:
		return "the worlds share the variables of " + strings.Join(o.Shared, ", ")
	}
	return ""
}

// A Call is a system call of a real program.
type Call struct {
	Node, Program, Name string
	Result              int64
	Hash                uint64 // of the thread, the call, its data and its result
	Step                uint64
	At                  time.Duration
	Generated           bool // a program on its node has generated code before
}

// A Send is a write to a socket whose data goes to a host.
type Send struct {
	From, To string
	Size     int
	Hash     uint32 // of the data
	Place    string // in the program; empty if it is not known
	Step     uint64
	At       time.Duration
}

// DataRace is the property of worlds in which the race detector has found one. It reports each data
// race once in a process.
const DataRace = "data race"

// SpoilsProcess reports whether the world has failed in a way that makes the later worlds of its process
// worthless. Such a failure ends a search, and can't be accepted.
func (o *Outcome) SpoilsProcess() bool {
	f := o.Failure
	return f != nil && (f.Machine || f.Refused() || f.Property == DataRace)
}

// A Likeness says how much two runs of one case have in common.
type Likeness int

const (
	Different Likeness = iota
	// SameSchedule means that only the events differ, as they do if a message holds an address.
	SameSchedule
	Identical
)

// Compare compares two runs of one case. If real time or memory has ended both, it doesn't matter where.
func Compare(a, b *Outcome) Likeness {
	if f, g := a.Failure, b.Failure; f != nil && g != nil {
		switch {
		case f.Property != g.Property:
			return Different
		case f.Machine && g.Machine:
			return Identical
		case f.Step != g.Step, f.At != g.At:
			return Different
		}
	}
	switch {
	case a.Schedule != b.Schedule, a.Steps != b.Steps:
		return Different
	case a.Events != b.Events:
		return SameSchedule
	}
	return Identical
}

// RepeatedBy reports whether another run, which may be nil, has failed just as this one.
func (o *Outcome) RepeatedBy(other *Outcome) bool {
	return other != nil && other.Failure != nil && other.Seed == o.Seed && Compare(o, other) != Different
}
