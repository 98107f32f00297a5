package runner

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"iter"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/catalogue"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/world/machine/withheld"
)

const (
	// spreadCost is the cost of a world from which on other processes are worth their start.
	spreadCost = 500 * time.Millisecond
	// spreadWorlds is how many worlds each of them should get. It runs one more to warm up.
	spreadWorlds = 3
)

// A testPool is the pool in which a test runs its own worlds. It decides whether they run in this process or
// in workers, and which of them run twice.
type testPool struct {
	*Runner
	expected int  // about how many worlds there will be
	spread   bool // they run in workers although nobody has asked for that
	// warm is the run of the next task that has warmed this process up, or nil.
	warm *pool.Outcome
	// comparison is nil unless the outcomes of a sweep are kept for later runs. It is the one that they all have.
	comparison *results.Comparison
}

// Each implements [pool.Pool].
func (p *testPool) Each(tasks []pool.Task) iter.Seq[*pool.Outcome] {
	for i := range tasks {
		tasks[i].Cover = p.covers()
		tasks[i].Verify = p.options.Verify || verified(uint64(i))
	}
	run := func(tasks []pool.Task) iter.Seq[*pool.Outcome] { return p.eachShared(tasks, p.fromStart) }
	if p.comparison != nil && len(tasks) > 0 && tasks[0].SharesBeginning && tasks[0].Scenario != nil {
		return p.eachOrKept(tasks, run)
	}
	return run(tasks)
}

// fromStart is Each for the tasks that use no snapshot.
func (p *testPool) fromStart(tasks []pool.Task) iter.Seq[*pool.Outcome] {
	warm := p.warm
	p.warm = nil
	return func(yield func(*pool.Outcome) bool) {
		switch {
		case warm != nil && warm.Served: // by something that may not come again, such as a timer, so that run counts
			if yield(p.host.judge(warm)) {
				p.each(tasks[1:], yield)
			}
		case p.spread:
			p.eachSpread(warm, tasks, yield)
		default:
			p.each(tasks, yield)
		}
	}
}

func (p *testPool) each(tasks []pool.Task, yield func(*pool.Outcome) bool) {
	n := min(p.atATime(), len(tasks))
	if n <= 1 {
		pool.Serial(p.host.Run).Each(tasks)(yield)
		return
	}
	var workers pool.Workers
	workers.Join(p.test, n).Wait()
	defer func() {
		output := workers.Close()
		if testing.Verbose() {
			io.WriteString(p.t.Output(), withheld.WithoutRepeats(reexec.WithoutRepeats(output)))
		}
	}()
	workers.Each(tasks)(yield)
}

// eachSpread is each for worlds that place has sent to other processes. It judged them by their source and by
// the first one, so it may have been wrong. As soon as that shows, the remaining worlds run in this process.
// Warm is what the first task has given in this process, or nil.
func (p *testPool) eachSpread(warm *pool.Outcome, tasks []pool.Task, yield func(*pool.Outcome) bool) {
	done, dependsOnProcess := 0, false
	p.each(tasks, func(o *pool.Outcome) bool {
		differs := done == 0 && warm != nil && pool.Compare(o, warm) != pool.Identical
		dependsOnProcess = o.Divergence == "" && (o.Escaped || differs || p.failsOnlyElsewhere(o))
		if dependsOnProcess {
			return false
		}
		done++
		return yield(o)
	})
	if dependsOnProcess {
		p.spread = false
		p.console.verbosef("the worlds run in this process after all, because one of them depends on it")
		p.each(tasks[done:], yield)
	}
}

// atATime returns how many worlds of a test run at a time. Those that are in other processes anyway use all cores.
func (p *testPool) atATime() int {
	switch {
	case p.config.Fresh && p.config.Parallel == 0:
		return runtime.GOMAXPROCS(0)
	case p.spread:
		return min(runtime.GOMAXPROCS(0), p.expected/spreadWorlds)
	}
	return p.config.Parallel
}

// place decides whether worlds like the first run in other processes although nobody has asked for that. Under
// -v it says where they run, and why.
func (p *testPool) place(first *pool.Outcome) {
	where := ""
	switch parallel := p.config.Parallel; {
	case p.config.Fresh:
		where = "each in a new process, because of Config.Fresh"
	case p.expected < 2 || first == nil || first.Failure != nil:
		return
	case first.Serial != nil && first.Serial.Comparison.HasTests(): // these always run in branches, or else here
		return
	case parallel > 1:
		where = fmt.Sprintf("in %d other processes, as Config.Parallel or -sim.parallel says",
			min(parallel, p.expected))
	case parallel != 0:
		where = "in this process, as Config.Parallel or -sim.parallel says"
	default:
		if why := p.whyHere(first); why != nil {
			where = "in this process, because " + why.Error()
			break
		}
		p.spread = true
		where = fmt.Sprintf("in %d other processes, because they are costly and leave nothing behind", p.atATime())
	}
	p.console.verbosef("the worlds run %s", where)
}

// failsOnlyElsewhere reports whether a world that has failed in another process passes in this one.
func (p *testPool) failsOnlyElsewhere(o *pool.Outcome) bool {
	if f := o.Failure; f == nil || f.Machine || f.Property == pool.Lives {
		return false
	}
	if p.host.Run(pool.Task{Case: o.Case}).Failure != nil {
		return false
	}
	p.console.verbosef("seed %s fails in a new process, but not in this one: %s",
		options.FormatSeed(uint64(o.Seed)), report.Title(o.Failure))
	return true
}

// whyHere returns the reason to keep worlds like the first in this process. It returns nil if they are costly,
// and neither they nor any test could notice that they run elsewhere.
func (p *testPool) whyHere(first *pool.Outcome) error {
	switch {
	case time.Duration(p.test.Cost(first)) < spreadCost:
		return errors.New("they take few steps")
	case p.expected < 2*spreadWorlds:
		return errors.New("they are few")
	case runtime.GOMAXPROCS(0) == 1:
		return errors.New("it has one core")
	case first.Escape() != "":
		return errors.New(first.Escape())
	case sharesVariables():
		return errors.New("they share the program's variables")
	case hasTestMain():
		return errors.New("the package has a TestMain")
	case p.host.around.dir != options.Home || !sameEnvironment(p.host.around.env):
		return errors.New("its environment or its working directory has changed since it started")
	case measured():
		return errMeasured
	}
	return catalogue.SelfContained(options.Home, p.t.Name(), p.earlierTests)
}

// earlierTests returns those of the package's tests that may have run in this process before the current one.
func (p *testPool) earlierTests(all []string) []string {
	value := func(name string) string { return flag.Lookup("test." + name).Value.String() }
	if i := slices.Index(all, p.t.Name()); i >= 0 && value("shuffle") == "off" && value("count") == "1" {
		all = all[:i]
	}
	selected, err := regexp.Compile(value("run"))
	if err != nil || strings.Contains(value("run"), "/") { // it has a pattern for each level of subtests
		return all
	}
	return slices.DeleteFunc(all, func(test string) bool { return !selected.MatchString(test) })
}

var errMeasured = errors.New("the run has coverage, a profile or the race detector")

// measured reports whether the go command wants to know what happens in this very process.
func measured() (yes bool) {
	flag.Visit(func(f *flag.Flag) {
		yes = yes || f.Name == "test.trace" || strings.HasPrefix(f.Name, "test.") && strings.HasSuffix(f.Name, "profile")
	})
	return yes || testing.CoverMode() != "" || options.Versions().Race
}
