package worker

import (
	"time"

	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// A Config is what a worker is told when it starts.
type Config struct {
	// Answers is the file descriptor, or the handle, that answers are written to.
	Answers uintptr `json:"answers"`
	// Base is what seeds are derived from, together with the test's name.
	Base plan.Number `json:"base"`
	// Memory is Program.Memory, which also holds for the worker's copies of itself.
	Memory uint64 `json:"memory,omitempty"`
	// Scratch names a directory that the worker may make. It is removed when the worker has ended.
	Scratch string `json:"scratch,omitempty"`
	// Heard is a file with the requests that this process has read as another binary. Answered is how many
	// answers it has sent.
	Heard    string `json:"heard,omitempty"`
	Answered int    `json:"answered,omitempty"`
}

// A Request has one of its fields set.
type Request struct {
	Run    *Run    `json:"run,omitempty"`
	Replay *Replay `json:"replay,omitempty"`
	Keep   *Keep   `json:"keep,omitempty"`
	Verify *Verify `json:"verify,omitempty"`
	// Input answers Executed.Reads.
	Input *Input `json:"input,omitempty"`
	// Source asks for the checks and marked points in the source of the package under test.
	Source bool `json:"source,omitempty"`
	// Leave has the call of sim.Config.Test return.
	Leave bool `json:"leave,omitempty"`
	// End has the tests end in order, so that package testing writes what it writes at the end.
	End bool `json:"end,omitempty"`
	// Skip says that nobody wants to know any more what comes of a request for a Case, by its number
	// among those, from 1. It is answered all the same, sooner.
	Skip uint64 `json:"skip,omitempty"`
}

// Run asks for worlds. Each is answered by an Outcome.
type Run struct {
	// First, Stride and Count choose worlds by their seeds: those with the numbers First,
	// First+Stride and so on, Count of them.
	First  uint64 `json:"first,omitempty"`
	Stride uint64 `json:"stride,omitempty"`
	Count  uint64 `json:"count,omitempty"`
	// Mixed is that of search.Seeds.
	Mixed bool `json:"mixed,omitempty"`
	// Cases are worlds of which more is given than the seed. They are run instead, and answered
	// with their place in the list as their number.
	Cases []plan.Plan `json:"cases,omitempty"`
	// Case is one world as it stands, in place of Cases. If it fails the answer has a Detail.
	Case *plan.Case `json:"case,omitempty"`
	// Options apply to all of the worlds.
	Options
}

// Replay asks for one world to be run again. The answer holds a Verdict, a Report and an Outcome.
type Replay struct {
	// File is the absolute name of a failure file. If it is empty, Case is run.
	File string     `json:"file,omitempty"`
	Case *plan.Plan `json:"case,omitempty"`
	// Trace is the absolute name of a file for the events of the run, or empty: a page for a
	// browser if the name ends in .html, a compact trace for .trace, JSON lines otherwise.
	Trace string `json:"trace,omitempty"`
	// Step, if it is not 0, has the report show the world as it stands before that step, and
	// nothing is judged.
	Step uint64 `json:"step,omitempty"`
	// Verify runs the world twice. If the runs differ the verdict is Diverges.
	Verify bool `json:"verify,omitempty"`
	// Brief leaves the timeline out of the report. It takes several more runs.
	Brief bool `json:"brief,omitempty"`
	// Exec, if it is not nil, runs a command on a node instead. The answers hold Executed.
	Exec *Exec `json:"exec,omitempty"`
	// Programs asks only which programs the world needs in its test binary.
	Programs bool `json:"programs,omitempty"`
}

// A MainPackage is a program that a test runs by its path. It has the fields of link.Program.
type MainPackage struct {
	Path  string `json:"path"`
	Tags  string `json:"tags,omitempty"`
	Files string `json:"files,omitempty"`
}

// Keep asks for a failure to be minimized and written to files. The worker ends after the answer.
type Keep struct {
	Case plan.Plan `json:"case"`
	// Dir is a folder for the failure file, the trace and the page, and nothing else.
	Dir string `json:"dir"`
	// Work bounds the search for a smaller case, as -sim.shrinktime does.
	Work time.Duration `json:"work"`
	// Want, if it is not nil, fails its worlds even if the test accepts it.
	Want *results.Failure `json:"want,omitempty"`
	// Brief asks for the failure file alone, without the odds of its faults and its timeline.
	Brief bool `json:"brief,omitempty"`
	// Worlds is how many seeds were run to find the failure. 0 means that it is not known.
	Worlds int `json:"worlds,omitempty"`
	// Known has the causes of other bugs with its symptom, of which minimizing has to keep clear.
	Known []*plan.Cause `json:"known,omitempty"`
	// Swept says that a sweep has found the failure.
	Swept bool `json:"swept,omitempty"`
	// Workers is how many worlds run at a time. 0 means one.
	Workers int `json:"workers,omitempty"`
}

// An Answer is a Hello, or it says how far a request has come, or what came of it.
type Answer struct {
	Hello    *Hello    `json:"hello,omitempty"`
	Begun    bool      `json:"begun,omitempty"`    // the worlds of a Run begin
	Busy     bool      `json:"busy,omitempty"`     // it builds its binary again
	Forks    bool      `json:"forks,omitempty"`    // it takes snapshots, and so needs a moment to clean up
	Progress *Progress `json:"progress,omitempty"` // of a Keep, a Replay or a Verify
	Slow     string    `json:"slow,omitempty"`     // a line that says how far a slow world has come
	Warning  string    `json:"warning,omitempty"`  // for the user, whatever comes of the request

	// Outcome answers Run, together with Number, and Replay.
	results.Outcome
	Number uint64          `json:"number"` // of the world, as the request has it
	Detail *results.Detail `json:"detail,omitempty"`
	Trace  []byte          `json:"trace,omitempty"` // the events, as a compact trace

	// Verdict and Report answer Replay. The report is for people: nothing depends on its words.
	Verdict Verdict `json:"verdict,omitempty"`
	Report  string  `json:"report,omitempty"`
	// Inputs has what the process has read until its verdict, or is nil if that is not known.
	Inputs *inputs.Set `json:"inputs,omitempty"`
	// Fails is the plan that fails, if it is not the one that Replay was given.
	Fails *plan.Plan `json:"fails,omitempty"`

	Executed *Executed     `json:"executed,omitempty"` // answers Replay.Exec
	Programs []MainPackage `json:"programs,omitempty"` // answers Replay.Programs

	Kept     *Kept     `json:"kept,omitempty"`     // answers Keep
	Verified *Verified `json:"verified,omitempty"` // answers Verify
	Source   *Source   `json:"source,omitempty"`   // answers Source
	// Refused is why a request can't be carried out: a failure file of another test, say.
	Refused string `json:"refused,omitempty"`
	// Spent says that the process ends now: what it holds would disturb other worlds.
	Spent bool `json:"spent,omitempty"`

	// New and Plan are set only in failures that a guided campaign of release aeab153 has stored on a
	// NATS server: the code and states that the world was first to reach, and its faults.
	New  []uint64   `json:"new,omitempty"`
	Plan *plan.Plan `json:"plan,omitempty"`
}

// A Hello says which call of sim.Config.Test was reached.
type Hello struct {
	Test string `json:"test"` // with the names of subtests
	Call int    `json:"call"` // in that test, from 1
	// Planted and Expect are those of sim.Config.
	Planted bool   `json:"planted,omitempty"`
	Expect  string `json:"expect,omitempty"`
	// Known is how many findings the test's baseline has.
	Known int `json:"known,omitempty"`
}

// A Verdict is what came of replaying a failure.
type Verdict string

const (
	// Passes means that the failure no longer occurs.
	Passes Verdict = "passes"
	// Unclear means that it has not occurred, which may be chance.
	Unclear Verdict = "unclear"
	// Misfit means that it has not occurred, and that the program has no use for a part of the file.
	Misfit Verdict = "misfit"
	// Same means that it occurs, at the recorded step and virtual time. If nothing is recorded, any
	// failure is the same.
	Same Verdict = "same"
	// Changed means that the same property fails at the same place, in another run: the program has
	// changed.
	Changed Verdict = "changed"
	// Different means that the world fails in another way.
	Different Verdict = "different"
	// Diverges means that two runs of the world differ.
	Diverges Verdict = "diverges"
)

// Fails reports whether the failure is still there.
func (v Verdict) Fails() bool { return v == Same || v == Changed || v == Diverges }

// Progress is how far a Keep, a Replay or a Verify has come.
type Progress struct {
	// Stage says what is being done, such as "recording the events".
	Stage string `json:"stage,omitempty"`

	Runs int `json:"runs"` // of the world
	// Faults and Operations are those of the smallest failure that a Keep has found.
	Faults     int `json:"faults,omitempty"`
	Operations int `json:"operations,omitempty"`
	// Of is how many runs a Verify has in all, and Failed how many have failed.
	Of     int `json:"of,omitempty"`
	Failed int `json:"failed,omitempty"`
	// Done is the part of the work that is done, from 0 to 1.
	Done float64 `json:"done"`
}

// Kept says what was written to the folder of a Keep.
type Kept struct {
	// Repeats says whether the failure occurred again in the same way in this process. If not,
	// nothing is kept.
	Repeats bool `json:"repeats"`
	// Accepted is the file by which the test accepts the failure, now that its cause is known. If it
	// is not empty, nothing is kept.
	Accepted string `json:"accepted,omitempty"`
	// File, Trace and Page are names without the folder.
	File  string `json:"file,omitempty"`
	Trace string `json:"trace,omitempty"`
	Page  string `json:"page,omitempty"`
	// Report describes the failure for people.
	Report string `json:"report,omitempty"`
	// Trouble is why a file is missing.
	Trouble string `json:"trouble,omitempty"`
	// Minimizing and Explaining are how long it took to minimize the failure, and to explain it.
	Minimizing time.Duration `json:"minimizing,omitempty"`
	Explaining time.Duration `json:"explaining,omitempty"`
}

// Source lists what the source of the package under test, and of what it imports of its module,
// holds.
type Source struct {
	Checks []Mark `json:"checks,omitempty"` // calls of package prop
	Points []Mark `json:"points,omitempty"` // calls of prop.Mutate, by their names for -sim.mutate
}

// A Mark is a place in the source.
type Mark struct {
	Kind  string `json:"kind,omitempty"`
	Name  string `json:"name"`
	Where string `json:"where"` // file and line, in the module
}
