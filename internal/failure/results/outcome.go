package results

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// An Outcome is what came of one world.
type Outcome struct {
	Seed     plan.Number   `json:"seed"`
	Steps    uint64        `json:"steps"`
	Elapsed  time.Duration `json:"elapsed"`  // virtual
	Schedule plan.Number   `json:"schedule"` // hash of all scheduling decisions
	Events   plan.Number   `json:"events"`   // hash of all events
	// Computed is roughly how many operations the Go code of the program has computed.
	Computed uint64 `json:"computed,omitempty"`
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
	// Obeyed is how many processes have ended when they were told to.
	Obeyed int `json:"obeyed,omitempty"`
	// Answered is how many operations of histories returned an answer.
	Answered int `json:"answered,omitempty"`
	// Judged is how often histories were judged.
	Judged int `json:"judged,omitempty"`
	// Undecided is the text of the first verdict that was left open, because the checker ran out of steps.
	Undecided string `json:"undecided,omitempty"`
	// CheckerSteps is how many steps all verdicts have taken.
	CheckerSteps int64 `json:"checkerSteps,omitempty"`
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
	// Fakes say what programs have asked of the world's outside services.
	Fakes Fakes `json:"fakes,omitempty"`
	// Accepted are the kinds of failures that the world accepts. Halted says that one has ended it.
	Accepted []Accepted `json:"accepted,omitempty"`
	Halted   bool       `json:"halted,omitempty"`
	// Waived has the values of the failures that the world has gone past, by the keys of their waivers.
	Waived map[uint64]Values `json:"waived,omitempty"`
	// UsedValues is how many values its workload has written, or tried to. It is zero unless that has come to its end.
	UsedValues int64 `json:"usedValues,omitempty"`
	// Excused are the exits that a faulty disk or a server that was not up has explained.
	Excused Excused `json:"excused,omitempty"`
	// Faults counts the injected faults by their kinds.
	Faults map[string]int `json:"faults,omitempty"`
	// Sites are the call sites that storms have targeted, or could have.
	Sites []faults.Site `json:"sites,omitempty"`
	// Sweep and Operations answer Options.ListCallSites. The operations are in the order of their times, and have no
	// values.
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
	// Branches has the sorted lines of the branches that the user's code has taken. It comes with Hits, unless the run
	// is recorded.
	Branches []string `json:"branches,omitempty"`
	// Serial is nil unless the test uses workload.Serial.
	Serial *Serial `json:"serial,omitempty"`
	// Basis answers Options.NotesBasis. It is nil if more than that has decided the outcome.
	Basis *Basis `json:"basis,omitempty"`
	// Stormy says that the test has a storm, so that a sweep has faults to try.
	Stormy bool `json:"stormy,omitempty"`
	// HasVersions says that a storm names versions to upgrade to.
	HasVersions bool `json:"hasVersions,omitempty"`
	// Handlers and Milestones answer Options.Cover.
	Handlers   []Handlers `json:"handlers,omitempty"`
	Milestones Milestones `json:"milestones,omitempty"`
	// Skipped is why the world ended by Skip; it is empty if it did not.
	Skipped string `json:"skipped,omitempty"`
	// Uncontrolled is the first thing that the program did and that the world could not simulate, such
	// as a call of C. It is empty if there was none.
	Uncontrolled string `json:"uncontrolled,omitempty"`
	// Escaped says that the world has reached beyond itself: it has shared the variables of a helper package,
	// changed a real file, or waited for something outside. So it matters in which process it runs.
	Escaped bool `json:"escaped,omitempty"`
	// FromSnapshot says that the world has run only in a copy of its process.
	FromSnapshot bool `json:"fromSnapshot,omitempty"`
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

// A Basis is all that has decided a world, apart from its task.
type Basis struct {
	// Functions are those that it has entered, as a kernel.Functions.
	Functions []byte `json:"functions"`
	// Inputs has the files and variables that its process has read.
	Inputs inputs.Set `json:"inputs,omitzero"`
	// Transcript has what the world has learnt from its references.
	Transcript json.RawMessage `json:"transcript,omitempty"`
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
	// Calls has the nodes' calls, if the run was recorded and Options.RecordTriggers is set.
	Calls []faults.Calls `json:"calls,omitempty"`
	// Before tells in sentences what happened before the failure, and Story the failure too.
	Before string `json:"before,omitempty"`
	Story  string `json:"story,omitempty"`
	// Stack is the stack of the goroutine that panicked.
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

// HasTaken reports whether some lines are all among [Outcome.Branches].
func (o *Outcome) HasTaken(branches []string) bool {
	return !slices.ContainsFunc(branches, func(line string) bool { return !slices.Contains(o.Branches, line) })
}
