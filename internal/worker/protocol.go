package worker

import (
	"regexp"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/explain/wording"
	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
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
	// Guided asks for Answer.Reached and Answer.Excluded.
	Guided bool `json:"guided,omitempty"`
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
	// Suspects has the report look for suspect lines, as -sim.suspects does.
	Suspects bool `json:"suspects,omitempty"`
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
	Want *Failure `json:"want,omitempty"`
	// Brief asks for the failure file alone, without the odds of its faults and the line to blame.
	Brief bool `json:"brief,omitempty"`
	// NoSuspects leaves out only the search for that line, which compiles the program again.
	NoSuspects bool `json:"no_suspects,omitempty"`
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
	Outcome
	Number uint64  `json:"number"` // of the world, as the request has it
	Detail *Detail `json:"detail,omitempty"`
	Trace  []byte  `json:"trace,omitempty"` // the events, as a compact trace

	// Reached and Excluded answer Run.Guided. Excluded says that the test does not allow the given
	// faults, so the outcome means nothing.
	Reached  *Reached `json:"reached,omitempty"`
	Excluded bool     `json:"excluded,omitempty"`

	// Verdict and Report answer Replay. The report is for people: nothing depends on its words.
	Verdict Verdict `json:"verdict,omitempty"`
	Report  string  `json:"report,omitempty"`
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

// An Outcome is what came of one world.
type Outcome struct {
	Seed     plan.Number   `json:"seed"`
	Steps    uint64        `json:"steps"`
	Elapsed  time.Duration `json:"elapsed"`  // virtual
	Schedule plan.Number   `json:"schedule"` // hash of all scheduling decisions
	Events   plan.Number   `json:"events"`   // hash of all events
	// Processes is how many the nodes have started.
	Processes int `json:"processes,omitempty"`
	// RealCalls and RealStarts count the system calls of real programs, and how often one was started.
	RealCalls  uint64 `json:"real_calls,omitempty"`
	RealStarts uint64 `json:"real_starts,omitempty"`
	// CPU says which nodes and checks have used it.
	CPU CPU `json:"cpu,omitzero"`
	// Strategy names the way in which goroutines were scheduled.
	Strategy string `json:"strategy,omitempty"`
	// Failure is nil if the world passed.
	Failure *Failure `json:"failure,omitempty"`
	// Divergence says where two runs of the world differ. It is empty if they do not, or there was
	// one run.
	Divergence string `json:"divergence,omitempty"`
	// Checks are the calls of package prop that the world reached.
	Checks []Check `json:"checks,omitempty"`
	// Recoveries are the properties that came true again after a storm.
	Recoveries []Recovery `json:"recoveries,omitempty"`
	// Weakened counts, by the names of -sim.mutate, how often the world broke a promise of the
	// platform, and how often it reached a marked point.
	Weakened map[string]uint64 `json:"weakened,omitempty"`
	// Seen says how often the program came to each point that Options.Points asks for.
	Seen []byte `json:"seen,omitempty"`
	// Most is how often it came to the point that it was at most often.
	Most uint32 `json:"most,omitempty"`
	// Writers are the lines of the program that write to disks, if Options.Points is not 0.
	Writers []string `json:"writers,omitempty"`
	// Obeyed is how many processes have ended when they were told to.
	Obeyed int `json:"obeyed,omitempty"`
	// Answered is how many operations of histories returned an answer.
	Answered int `json:"answered,omitempty"`
	// Judged is how often histories were judged.
	Judged int `json:"judged,omitempty"`
	// Clients says what else clients have got done.
	Clients Clients `json:"clients,omitzero"`
	// Requests say what came of the requests and jobs of workloads.
	Requests Requests `json:"requests,omitzero"`
	// Actions say what came of the actions of a workload's operator.
	Actions Actions `json:"actions,omitempty"`
	// Kinds say the same of each kind of operation in its histories.
	Kinds Actions `json:"kinds,omitempty"`
	// Services are the parts of the world's stack, if its test's function has returned.
	Services []Service `json:"services,omitempty"`
	// Accepted are the kinds of failures that the world accepts. Halted says that one has ended it.
	Accepted []Accepted `json:"accepted,omitempty"`
	Halted   bool       `json:"halted,omitempty"`
	// Excused are the exits that faults of disks have explained.
	Excused Excused `json:"excused,omitempty"`
	// Faults counts, by kind, those that have struck.
	Faults map[string]int `json:"faults,omitempty"`
	// Sites are those that storms have aimed at, or could have.
	Sites []faults.Site `json:"sites,omitempty"`
	// Sweep and Operations answer Options.ListCallSites. The operations are in the order of their times, and have no values.
	Sweep      *faults.Sweep `json:"sweep,omitempty"`
	Operations []plan.Op     `json:"operations,omitempty"`
	// Sleeps answer Options.ListSleeps.
	Sleeps []faults.Sleep `json:"sleeps,omitempty"`
	// Held answers Options.LongHold.
	Held *faults.Held `json:"held,omitempty"`
	// Turns answer Options.ListTurns.
	Turns []plan.Turn `json:"turns,omitempty"`
	// Window and Hits answer the options that have these names.
	Window *faults.Window `json:"window,omitempty"`
	Hits   []faults.Hit   `json:"hits,omitempty"`
	// Serial is nil unless the test uses workload.Serial.
	Serial *Serial `json:"serial,omitempty"`
	// Stormy says that the test has a storm, so that a sweep has faults to try.
	Stormy bool `json:"stormy,omitempty"`
	// Handlers answer Options.Cover.
	Handlers []Handlers `json:"handlers,omitempty"`
	// Skipped is why the world ended by Skip; it is empty if it did not.
	Skipped string `json:"skipped,omitempty"`
	// Uncontrolled is the first thing that the program did and that the world could not simulate, such
	// as a call of C. It is empty if there was none.
	Uncontrolled string `json:"uncontrolled,omitempty"`
	// Escaped says that the world has reached beyond itself: it has shared the variables of a helper package,
	// changed a real file, or waited for something outside. So it matters in which process it runs.
	Escaped bool `json:"escaped,omitempty"`
	// BranchDiffered says that the world took another course from a snapshot. This outcome is from the start.
	BranchDiffered bool `json:"branchDiffered,omitempty"`
	// Servers says which ones an existing test has asked for.
	Servers Servers `json:"servers,omitzero"`
	// Unused is what the world was given and had no use for, such as a fault of a node that it has
	// not. Redrawn are given values that the program could not have drawn, so others were. Both hold
	// sentences for people.
	Unused  []string `json:"unused,omitempty"`
	Redrawn []string `json:"redrawn,omitempty"`
	// Installation has the real programs of a world that failed, or for which Options.Check is set.
	Installation *plan.Installation `json:"installation,omitempty"`
	// Fit is set if Options.Check is.
	Fit Fit `json:"fit,omitzero"`
	// Met are the events that the last faults before the failure have met, if Options.RecordTriggers is set.
	Met []plan.Met `json:"met,omitempty"`
}

// Handlers are the branches of one file that handle errors, in the functions that a world has run.
// Each is given by the line of its if, else or case.
type Handlers struct {
	File   string `json:"file"`
	Ran    []int  `json:"ran,omitempty"`
	Missed []int  `json:"missed,omitempty"`
}

// A Fit tells how the faults of a world go with its test.
type Fit struct {
	// Exceeded says that the faults were more than the test's storms allow, or that an operation
	// was due after its client had been told to end.
	Exceeded bool `json:"exceeded,omitempty"`
	// Scripted says that the test names faults itself, in a sim.Plan.
	Scripted bool `json:"scripted,omitempty"`
	// Missed counts the given faults that wait for an event, and that never began.
	Missed int `json:"missed,omitempty"`
	// Points are the fault points that the world has come to.
	Points []string `json:"points,omitempty"`
}

// A Failure is how a world failed.
type Failure struct {
	Property string        `json:"property"`
	Message  string        `json:"message"`
	Site     plan.Site     `json:"site"`
	Ended    plan.Ended    `json:"ended,omitempty"`
	Waits    *plan.Site    `json:"waits,omitempty"`
	Node     string        `json:"node,omitempty"`
	Step     uint64        `json:"step"`
	At       time.Duration `json:"at"` // virtual
	// Stuck says that a property did not come true while a goroutine of a node hung.
	Stuck bool `json:"stuck,omitempty"`
	// Machine says that the step depends on the machine: the world reached a limit of real time or
	// memory.
	Machine bool `json:"machine,omitempty"`
	// Refusal is what Refused reports.
	Refusal bool `json:"refusal,omitempty"`
	// Wrong is what the check has stated as data, such as "lost". It is empty if the check has only a message.
	Wrong string `json:"wrong,omitempty"`
	// Signature has the lines of a failure file's signature.
	Signature string `json:"signature,omitempty"`
	// Anomalies say what went wrong in a world of workload.Serial, as far as the test does not know that already. They
	// are nil for the test's own checks, and in other tests.
	Anomalies []plan.Anomaly `json:"anomalies,omitempty"`
}

// SignatureLines returns the signature as a failure file has it, or nil if there is none.
func (f *Failure) SignatureLines() []string {
	if f.Signature == "" {
		return nil
	}
	return strings.Split(f.Signature, "\n")
}

// Refused reports whether the program was stopped for something that worlds don't have, such as
// functions written in C. It is no bug of the program, then.
func (f *Failure) Refused() bool { return f.Refusal }

// Expected reports whether this is the failure of a planted bug, given the test's sim.Config.Expect.
func (f *Failure) Expected(pattern string) bool {
	matches, _ := regexp.MatchString(pattern, f.Title()) // package sim has checked the pattern
	matchesReport, _ := regexp.MatchString(pattern, f.Reworded().Title())
	matchesBroader, _ := regexp.MatchString(pattern, f.Broader().Title())
	return (matches || matchesReport || matchesBroader) && !f.Refused()
}

// Broader returns a copy of the failure with the property of which its own is a mild case; see [Broader].
func (f *Failure) Broader() *Failure {
	broader := *f
	broader.Property = Broader(f.Property)
	return &broader
}

// Reworded returns a copy of the failure that has the message as a report prints it. The copy must not be stored.
func (f *Failure) Reworded() *Failure {
	shown := *f
	shown.Message = wording.Of(f.Property, f.Message)
	return &shown
}

// Title says in one line what failed.
func (f *Failure) Title() string {
	text, _, _ := strings.Cut(strings.TrimSpace(strings.TrimPrefix(f.Property+": "+f.Message, ": ")), "\n")
	return text
}

// A Recovery is how long after a storm a property came true.
type Recovery struct {
	Name string        `json:"name"`
	Took time.Duration `json:"took"`
}

// A Detail is what reports say of a world beyond its outcome.
type Detail struct {
	// Case is the world's case with all that was drawn written out: the faults, and the operations
	// of clients up to the failure.
	Case plan.Case `json:"case"`
	// Begun has the indexes of its faults that have begun, in that order. One that waits for a call may begin much
	// later than its place in the plan says. Began has their times.
	Begun []int           `json:"begun,omitempty"`
	Began []time.Duration `json:"began,omitempty"`
	// Calm is when the test healed the world for good, or 0.
	Calm time.Duration `json:"calm,omitempty"`
	// Calls are those of the nodes, if the run was recorded and Options.RecordTriggers is set.
	Calls []faults.Calls `json:"calls,omitempty"`
	// Before tells in sentences what happened before the failure, and Story the failure too.
	Before string `json:"before,omitempty"`
	Story  string `json:"story,omitempty"`
	// Stack is that of the goroutine that panicked.
	Stack string `json:"stack,omitempty"`
	// Log is what World.Log was given, by virtual time.
	Log []string `json:"log,omitempty"`
}

// A Check is a call of package prop. Reached counts how often a world came to it, and Held how often
// its condition was true.
type Check struct {
	Kind    string `json:"kind"`
	Name    string `json:"name"`
	Reached uint64 `json:"reached"`
	Held    uint64 `json:"held"`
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
	// Minimizing and Explaining are how long it took to minimize the failure, and to look for the
	// line that is to blame.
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
