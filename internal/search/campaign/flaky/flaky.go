package flaky

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A Verdict says what is known of a test.
type Verdict string

const (
	// Steady means that the test has passed in all worlds, which simulated all that it did.
	Steady Verdict = "steady"
	// Skipped means that the test skips itself.
	Skipped Verdict = "skipped"
	// Flaky means that the order in which goroutines run decides whether the test passes.
	Flaky Verdict = "flaky"
	// Late means that the test fails in worlds in which a goroutine is late, as on a busy machine,
	// and in no others.
	Late Verdict = "late"
	// Dependent means that the test passes after the tests before it, and fails alone.
	Dependent Verdict = "dependent"
	// Broken means that the test fails in all worlds, and outside of them.
	Broken Verdict = "broken"
	// Failing means that a test with servers fails in all worlds. Nobody knows how it fares outside of them.
	Failing Verdict = "failing"
	// Unfit means that worlds can't judge the test: it does something that they don't simulate, or it
	// fares otherwise in all of them than under go test.
	Unfit Verdict = "unfit"
)

// A Result is what came of a test.
type Result struct {
	Package string  `json:"package"`
	Test    string  `json:"test"`
	Verdict Verdict `json:"verdict"`
	// Calm says that the test passes, or is skipped, in a world in which goroutines run in the order
	// in which they became ready, and work takes no time.
	Calm   bool `json:"calm"`
	Worlds int  `json:"worlds"`
	Failed int  `json:"failed,omitempty"`
	// Message is the first thing that went wrong, and Site where.
	Message string    `json:"message,omitempty"`
	Site    plan.Site `json:"site,omitzero"`
	// Why is the reason why a test is skipped or unfit.
	Why string `json:"why,omitempty"`
	// Turn tells what a failing world does first that a similar one does not which passes.
	Turn string `json:"turn,omitempty"`
	// File, Trace and Page are what was kept of the smallest failure.
	File  string `json:"file,omitempty"`
	Trace string `json:"trace,omitempty"`
	Page  string `json:"page,omitempty"`
	// Integration says which servers its worlds have, and Differences how those differ from what it has asked for.
	Integration *plan.Integration `json:"integration,omitempty"`
	Differences []string          `json:"differences,omitempty"`
	// Unreached has the servers, and Unset the variables, that a test has looked for in vain. They are given only
	// if it passes in no world, or fails just where it asks for a server.
	Unreached []string `json:"unreached,omitempty"`
	Unset     []string `json:"unset,omitempty"`
	// Refused says that its servers can't start.
	Refused bool `json:"refused,omitempty"`
	// Took is the real time of a world on average.
	Took time.Duration `json:"took"`
}

// Kept reports whether the test has the verdict in worlds that it has outside of them: in the calm
// one, or in all. An unfit test has none.
func (r *Result) Kept() bool {
	return r.Verdict != Unfit && (r.Calm || r.Verdict != Flaky && r.Verdict != Late)
}

// A Judge says how tests of one package are judged.
type Judge struct {
	Package *campaign.Package
	// Runs is how many worlds each test has, and Limit how much real time for all but the first of them.
	Runs  int
	Limit time.Duration
	// Patience is how much real time one world may take.
	Patience time.Duration
	// Seed determines the seeds of the worlds, together with the test's name.
	Seed uint64
	// Work is how much is put into minimizing a failure; see -sim.shrinktime.
	Work time.Duration
	// Out is the folder for failures.
	Out string
	// Run is the pattern of the tests that are judged, as for go test -run.
	Run string
	// GoTest returns the command go test for the package, with more flags.
	GoTest func(ctx context.Context, flags ...string) *exec.Cmd

	// Servers are those that a test gets if it asks for any.
	Servers Servers

	native native
	survey survey
	others struct {
		sync.Once
		tests []string // see othersOnlyInWorlds
	}
}

// enough is how many worlds tell how often a test fails.
const enough = 50

// fifo is the plan of the worlds in which goroutines run in the order in which they became ready.
var fifo = plan.Plan{Schedule: "fifo"}

// Test judges a test by its worlds. The result is final after [Judge.Confirm].
func (w *Worker) Test(ctx context.Context, test string) *Result {
	r := &Result{Package: w.Package.Path, Test: test}
	w.tell("running the first world")
	need := w.needOf(ctx, test)
	w.use(need.servers)
	if w.uncontrolled, w.differences = "", nil; w.servers != nil {
		r.Integration = &w.servers.Integration
		defer func() { r.Differences = w.differences }()
	}
	usual := w.worlds(ctx, test, false, w.Runs, nil)
	calm := w.worlds(ctx, test, true, 1, &fifo)
	r.Calm = calm.count == 1 && calm.failed == 0
	// What some worlds can't simulate is no excuse if the others disagree among themselves.
	proven := usual.firstSimulated != nil && usual.passedSimulated > 0
	if proven {
		usual.first = usual.firstSimulated
	}
	var failing worker.Keep
	if usual.first != nil {
		failing.Case.Seed, failing.Worlds = usual.first.Seed, int(usual.first.Number)+1
	} else if calm.failed > 0 && usual.err == nil {
		// No real machine works in no time, but one may well have this schedule.
		if ordered := w.worlds(ctx, test, false, 1, &fifo); ordered.failed > 0 {
			usual.add(ordered.first)
			failing.Case = fifo
		}
	}
	lacks := w.noteLacks(ctx, r, need, usual, calm)
	r.Worlds, r.Failed, r.Took = usual.count, usual.failed, usual.took()
	if first := cmp.Or(usual.first, calm.first); first != nil {
		r.Message, r.Site = strings.TrimPrefix(first.Failure.Property+": "+first.Failure.Message, ": "), first.Failure.Site
	}
	switch {
	case ctx.Err() != nil:
		r.Verdict, r.Why = Unfit, "interrupted"
	case usual.err != nil:
		r.Verdict, r.Why, r.Refused = Unfit, usual.err.Error(), errors.As(usual.err, new(worker.Refusal))
	case usual.differs != "":
		r.Verdict, r.Why = Unfit, "two runs of one seed differ: "+usual.differs
	case usual.failed == 0 && usual.skips == usual.count && lacks && slices.ContainsFunc(r.Unset, isSet):
		r.Verdict, r.Why = Unfit, "it skips itself in all worlds for lack of a variable that your shell has"
	case usual.failed == 0 && usual.skips == usual.count:
		r.Verdict, r.Why = Skipped, usual.skipped
	case usual.failed == 0:
		r.Verdict = Steady
	case usual.failed < usual.count && len(usual.fatal()) > 0:
		r.Verdict, r.Why, r.Unreached = Unfit, "it fails only in the worlds in which it asks for a server", usual.fatal()
	case usual.failed < usual.count || r.Calm:
		r.Verdict = w.kind(ctx, test, usual, r.Calm)
		if proven {
			w.uncontrolled = ""
		}
		if w.uncontrolled == "" {
			w.keep(ctx, test, failing, r)
		}
	case w.servers != nil && !lacks:
		r.Verdict, r.Why = w.afterOthers(ctx, test)
	case w.staysInWorlds(ctx, test):
		r.Verdict, r.Why = Unfit, cmp.Or(w.uncontrolled,
			"it may fail only for lack of a server or a variable, and go test does not run such a test")
	default:
		w.tell("running it outside of worlds")
		r.Verdict, r.Why = w.outside(ctx, test)
		r.Why = cmp.Or(r.Why, w.uncontrolled, usual.first.Failure.Message)
		return r // go test has had the last word
	}
	if w.uncontrolled != "" && r.Verdict != Unfit {
		r.Verdict, r.Why = Unfit, w.uncontrolled
	}
	return r
}

// noteLacks adds to a result what the test has looked for in vain, unless it has passed in some world. It
// reports whether that may be why the test does not pass.
func (w *Worker) noteLacks(ctx context.Context, r *Result, n *need, usual, calm *tally) bool {
	unreached := union(slices.Clone(usual.unreached), calm.unreached)
	if unreached != nil {
		w.survey.later.Store(r.Test, true)
	}
	if usual.count == 0 || usual.failed+usual.skips < usual.count || calm.passed() {
		return false
	}
	unset, matter := n.unset, n.depends
	if w.servers == nil {
		unreached = union(unreached, n.unreached) // its probes may have had more variables
	} else if len(usual.unset)+len(usual.optional) > 0 { // its probes have ended before it had its servers
		unset, matter = w.tryVariables(ctx, r.Test, w.once(ctx, r.Test))
	}
	r.Unreached, r.Unset = unreached, unset
	return matter || unreached != nil
}

// kind tells whether failures need late goroutines.
func (w *Worker) kind(ctx context.Context, test string, usual *tally, calm bool) Verdict {
	if !calm || w.servers != nil { // real servers always take their time, so a race with them needs no busy machine
		return Flaky
	}
	if w.worlds(ctx, test, true, max(w.Runs, usual.count), nil).failed > 0 {
		return Flaky
	}
	return Late
}

// program returns the test binary.
func (w *Worker) program() worker.Program {
	p := w.Package.Program()
	p.Integration = w.servers
	p.Memory, p.Cores, p.Config = campaign.DefaultMemory, 1, worker.Config{Base: plan.Number(w.Seed)}
	return p
}

// keep minimizes a failure, and leaves its files in the folder for them.
func (w *Worker) keep(ctx context.Context, test string, failing worker.Keep, r *Result) {
	if w.Out == "" {
		return
	}
	dir := filepath.Join(w.Out, filepath.FromSlash(w.Package.Path), test)
	dir, err := filepath.Abs(dir)
	if err == nil {
		err = os.MkdirAll(dir, 0o777)
	}
	if err != nil {
		r.Why = err.Error()
		return
	}
	program := w.program()
	failing.Dir, failing.Work = dir, w.Work
	q := worker.Request{Keep: &failing}
	answer, err := program.Ask(ctx, test, q, func(at worker.Progress) { w.tell(campaign.Describe(&q, at)) })
	if err == nil && !answer.Kept.Repeats {
		err = errors.New("a second run of the seed did not fail in the same way")
	}
	if err == nil && answer.Kept.Trouble != "" {
		err = errors.New(answer.Kept.Trouble)
	}
	if err != nil {
		r.Why = "the failure can't be saved: " + err.Error()
		return
	}
	k := answer.Kept
	r.File, r.Trace, r.Page = filepath.Join(dir, k.File), filepath.Join(dir, k.Trace), filepath.Join(dir, k.Page)
	if f, err := migrate.ReadFailure(r.File); err == nil {
		r.Turn, r.Message, r.Site = f.Turn, f.Message, f.Site
	}
}
