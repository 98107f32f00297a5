package worker

import (
	"encoding/json"
	"sync/atomic"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Options say how a world is run, in this process or in a worker. With the zero value a world is
// only judged.
type Options struct {
	// Verify runs the world twice, and compares the runs.
	Verify bool `json:"verify,omitempty"`
	// Brief says that nobody needs the Detail of a failure.
	Brief bool `json:"brief,omitempty"`
	// Record keeps all events, for a trace.
	Record bool `json:"record,omitempty"`
	// Focus, if it is not 0, has a recorded twin keep the same part of its journal as the failing run;
	// see trace.Journal.
	Focus uint64 `json:"focus,omitempty"`
	// ListTurns asks for up to so many Outcome.Turns, of a case with preemptions.
	ListTurns int `json:"listTurns,omitempty"`
	// ListSleeps asks for Outcome.Sleeps.
	ListSleeps bool `json:"listSleeps,omitempty"`
	// LongHold, if it is not nil, delays a goroutine, and asks for Outcome.Held.
	LongHold *faults.LongHold `json:"longHold,omitempty"`
	// EnforceLimits fails a world with faults that the storms of the test could not have drawn.
	EnforceLimits bool `json:"enforceLimits,omitempty"`
	// Check looks whether the program could have drawn the values and the faults that it is given.
	Check bool `json:"check,omitempty"`
	// RecordTriggers notes which events the faults meet, for Outcome.Met. Together with Record it
	// also notes the calls, for Detail.Calls.
	RecordTriggers bool `json:"recordTriggers,omitempty"`
	// ListCallSites, if it is not nil, asks for Outcome.Sweep.
	ListCallSites *Survey `json:"listCallSites,omitempty"`
	// Window, if it is not empty, is the line of a fault that is to do nothing. It asks for
	// Outcome.Window.
	Window string `json:"window,omitempty"`
	// Hits, if it is not empty, is a class of faults. It asks for Outcome.Hits and Outcome.Branches.
	Hits string `json:"hits,omitempty"`
	// Unaccept has the failures of accepted files fail the world.
	Unaccept bool `json:"unaccept,omitempty"`
	// Withheld are the lines of faults that are left out, whether they are drawn or given.
	Withheld []string `json:"withheld,omitempty"`
	// Waived are failures that the world goes past, as if its test accepted them by their names.
	Waived []results.Waiver `json:"waived,omitempty"`
	// FewestValues has a workload go on with its final writes until it has used so many values.
	FewestValues int64 `json:"fewestValues,omitempty"`
	// Cover asks for Outcome.Handlers. It has no effect together with Record.
	Cover bool `json:"cover,omitempty"`
	// OnlyOwnData leaves out the findings that the references of workload.Serial have by themselves. Those would keep a
	// world without faults from passing.
	OnlyOwnData bool `json:"onlyOwnData,omitempty"`
	// Endings, if it is not nil, lets a world of workload.Serial leave out its ending.
	Endings *Endings `json:"endings,omitempty"`
	// NotesBasis asks for Outcome.Basis.
	NotesBasis bool `json:"notesBasis,omitempty"`
	// Exact has work take no time, as sim.Config.ExactTime does.
	Exact bool `json:"exact,omitempty"`
	// MaxSteps, if it is not 0, lowers the test's own limit.
	MaxSteps uint64 `json:"maxSteps,omitempty"`

	// SharesBeginning says that the search has more cases with this seed, which differ only in their faults,
	// operations or scenarios. So the world may continue from a snapshot.
	SharesBeginning bool `json:"sharesBeginning,omitempty"`
	// References is the directory in which the processes of a test share the references of
	// workload.Serial, or "".
	References string `json:"references,omitempty"`
	// Reference, if it is not nil, is the serial.Script that the world follows. Only a branch gets such a task.
	Reference json.RawMessage `json:"reference,omitempty"`

	// The remaining options work only within a process.

	// WarmUp says that the run only fills the caches of its process. A test with scenarios then takes
	// its first one, without faults.
	WarmUp bool `json:"-"`
	// QuietSweep says that the world is to be quiet if its test has scenarios, as the worlds of their sweep will be.
	QuietSweep bool `json:"-"`
	// Steps, if it is not nil, is filled with the steps of the world.
	Steps *kernel.Record `json:"-"`
	// Compare, if it is not nil, ends the world at the first step that differs.
	Compare *kernel.Record `json:"-"`
	// Stop, if it is not nil, ends the world soon after it is set. The outcome then means nothing.
	Stop *atomic.Bool `json:"-"`
}

// Endings says which endings have been passed by worlds that begin like one.
type Endings struct {
	// Passed has their keys; see results.Serial.Ending.
	Passed []uint64 `json:"passed,omitempty"`
	// Routine is that of the faults.Sweep of those worlds.
	Routine []string `json:"routine,omitempty"`
}

// A Survey asks which faults can happen at the calls of a world.
type Survey struct {
	// Known are the IDs of the sites that are left out.
	Known []uint64 `json:"known,omitempty"`
	// OnlyRequest leaves out the faults of the sites, since those of faults.Sweep.OfRequest are enough.
	OnlyRequest bool `json:"only_request,omitempty"`
	// Operations asks for Outcome.Operations.
	Operations bool `json:"operations,omitempty"`
}
