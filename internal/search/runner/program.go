package runner

import (
	"runtime"
	"sync"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/branches"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A Program runs worlds of one test in this process, one at a time.
type Program interface {
	branches.Program
	// Run runs the world of a case.
	Run(c plan.Case, how worker.Options) *pool.Outcome
	// Confirms reports whether the references of a case still answer as in the transcript of a results.Basis.
	Confirms(c plan.Case, transcript []byte) bool
	// Want has a failure fail the worlds from now on, also if they accept its kind.
	Want(f *results.Failure)
	// Simplify looks for simpler values in place of those that a failing case has drawn. It asks
	// fails about each case that it tries, and holds alone while no world may run.
	Simplify(c plan.Case, alone sync.Locker, fails func(plan.Case) bool)
	// Show describes the world of a case as it stands before a step.
	Show(c plan.Case, step uint64) (string, error)
	// Exec runs a command on a node of the world of a case: before a step if that is not 0, and else as the request
	// says. It returns the last news of the command. The terminal gets the others.
	Exec(c plan.Case, step uint64, q worker.Exec, terminal worker.Terminal) (*worker.Executed, error)
	// Turn tells what the failing world of a case does first that the most similar of others that
	// pass does not.
	Turn(c plan.Case, others []plan.Case) string
	// Debug runs the world of a case with places for a debugger's breakpoints at a step.
	Debug(c plan.Case, step uint64) *pool.Outcome
}

// A Config says how many worlds a test has, and where they run. See sim.Config for its fields.
type Config struct {
	Runs     int
	Seed     uint64
	Sweep    bool
	Parallel int
	Fresh    bool
	Planted  bool
	Expect   string
	// RunsSet says that Runs is not the default.
	RunsSet bool
	// More is the function of the worlds if the test has left their number open, and otherwise nil.
	More *runtime.Func
	// Cold says that nothing which outlives a world can move the schedule of another.
	Cold bool
}
