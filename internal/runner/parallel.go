package runner

import (
	"errors"
	"flag"
	"fmt"
	"iter"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/runner/catalogue"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/runner/report"
)

const (
	// spreadCost is the cost of a world from which on other processes are worth their start.
	spreadCost = 500 * time.Millisecond
	// spreadWorlds is how many worlds each of them should get. It runs one more to warm up.
	spreadWorlds = 3
)

// atATime returns how many worlds of a test run at a time. Those that are in other processes anyway use all cores.
func (r *Runner) atATime() int {
	switch {
	case r.config.Fresh && r.config.Parallel == 0 && !r.owned:
		return runtime.GOMAXPROCS(0)
	case r.spread:
		return min(runtime.GOMAXPROCS(0), r.expectedWorlds()/spreadWorlds)
	}
	return r.config.Parallel
}

// place decides whether worlds like the first run in other processes although nobody has asked for that. Under
// -v it says where they run, and why.
func (r *Runner) place(first *pool.Outcome) {
	where := ""
	switch parallel := r.config.Parallel; {
	case r.config.Fresh:
		where = "each in a new process, because of Config.Fresh"
	case r.expectedWorlds() < 2 || first == nil || first.Failure != nil:
		return
	case parallel > 1:
		where = fmt.Sprintf("in %d other processes, as Config.Parallel or -sim.parallel says", min(parallel, r.expectedWorlds()))
	case parallel != 0:
		where = "in this process, as Config.Parallel or -sim.parallel says"
	default:
		if why := r.whyHere(first); why != nil {
			where = "in this process, because " + why.Error()
			break
		}
		r.spread = true
		where = fmt.Sprintf("in %d other processes, because they are costly and leave nothing behind", r.atATime())
	}
	r.tellPlace(where)
}

func (r *Runner) tellPlace(where string) {
	if testing.Verbose() {
		fmt.Fprintf(r.t.Output(), "sim: %s: the worlds run %s\n", r.t.Name(), where)
	}
}

// eachSpread is each for worlds that place has sent to other processes. It judged them by their source and by the
// first one, so it may have been wrong. As soon as that shows, the remaining worlds run in this process. First is
// what the first task has given in this process, or nil.
func (r *Runner) eachSpread(first *pool.Outcome, tasks []pool.Task) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		done := 0
		for o := range r.each(tasks) {
			if o.Divergence == "" && (o.Escaped || done == 0 && first != nil && !sameRun(o, first) || r.failsOnlyElsewhere(o)) {
				break
			}
			if done++; !yield(o) || done == len(tasks) {
				return
			}
		}
		r.spread = false
		r.tellPlace("in this process after all, because one of them depends on it")
		r.each(tasks[done:])(yield)
	}
}

// failsOnlyElsewhere reports, with a warning, whether a world that has failed in another process passes in this one.
func (r *Runner) failsOnlyElsewhere(o *pool.Outcome) bool {
	if f := o.Failure; f == nil || f.Machine || f.Property == pool.Lives || r.do(pool.Task{Case: o.Case}).Failure != nil {
		return false
	}
	r.Warn(fmt.Sprintf("seed %s fails in a new process, but not in this one: %s",
		options.FormatSeed(uint64(o.Seed)), report.Title(o.Failure)))
	return true
}

func sameRun(a, b *pool.Outcome) bool {
	return a.Schedule == b.Schedule && a.Steps == b.Steps && a.Events == b.Events
}

// whyHere returns the reason to keep worlds like the first in this process. It returns nil if they are costly,
// and neither they nor any test could notice that they run elsewhere.
func (r *Runner) whyHere(first *pool.Outcome) error {
	switch {
	case time.Duration(r.test().Cost(first)) < spreadCost:
		return errors.New("they take few steps")
	case r.expectedWorlds() < 2*spreadWorlds:
		return errors.New("they are few")
	case runtime.GOMAXPROCS(0) == 1:
		return errors.New("it has one core")
	case first.Served:
		return errors.New("the first one has waited for something outside of it")
	case first.Wrote:
		return errors.New("the test's function has changed a real file, or started a real program")
	case len(first.Shared) > 0:
		return fmt.Errorf("they share the variables of %s", strings.Join(first.Shared, ", "))
	case !kernel.OwnVariables() || os.Getenv("TERRELLA_SHARED") != "":
		return errors.New("they share the program's variables")
	case hasTestMain():
		return errors.New("the package has a TestMain")
	case r.around.dir != options.Home || !pool.SameEnvironment(r.around.env):
		return errors.New("its environment or its working directory has changed since it started")
	case measured():
		return errors.New("the run has coverage, a profile or the race detector")
	}
	return catalogue.SelfContained(".", r.t.Name(), r.earlierTests)
}

// earlierTests returns those of the package's tests that may have run in this process before the current one.
func (r *Runner) earlierTests(all []string) []string {
	value := func(name string) string { return flag.Lookup("test." + name).Value.String() }
	if i := slices.Index(all, r.t.Name()); i >= 0 && value("shuffle") == "off" && value("count") == "1" {
		all = all[:i]
	}
	selected, err := regexp.Compile(value("run"))
	if err != nil || strings.Contains(value("run"), "/") { // it has a pattern for each level of subtests
		return all
	}
	return slices.DeleteFunc(all, func(test string) bool { return !selected.MatchString(test) })
}

// measured reports whether the go command wants to know what happens in this very process.
func measured() (yes bool) {
	flag.Visit(func(f *flag.Flag) {
		yes = yes || f.Name == "test.trace" || strings.HasPrefix(f.Name, "test.") && strings.HasSuffix(f.Name, "profile")
	})
	return yes || testing.CoverMode() != "" || options.Versions().Race
}
