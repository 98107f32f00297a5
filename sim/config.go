package sim

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"runtime"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/runner"
	"github.com/terrella-go/terrella/internal/serial/suite"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A Strategy decides which goroutine runs next.
type Strategy uint8

const (
	Random         = Strategy(kernel.Random)         // the default: each world draws one of the next five
	POS            = Strategy(kernel.POS)            // a random priority for each turn
	PCT            = Strategy(kernel.PCT)            // priorities that last, and drop now and then
	FewPreemptions = Strategy(kernel.FewPreemptions) // one goroutine stands still while the others run
	RandomWalk     = Strategy(kernel.RandomWalk)     // a random speed for each goroutine
	RoundRobin     = Strategy(kernel.RoundRobin)     // goroutines start together and keep in step
	FIFO           = Strategy(kernel.FIFO)           // first come, first served, without preemption
)

// String returns the name of the strategy.
func (s Strategy) String() string { return kernel.Strategy(s).String() }

// A Config says how a test's worlds run. The zero Config is what [Test] uses.
type Config struct {
	// Runs is the number of worlds, each with its own seed. With 0 a test runs 32, and then goes on
	// until it has taken about as many steps as fit into two seconds. It keeps to 32 under -short, and if it
	// could notice more, for example because it counts its worlds.
	Runs int
	// Seed and the test's name determine the seeds of the worlds. Any number will do.
	Seed uint64
	// Sweep has the test go on after its seeds, and try each fault that its storms allow at each call
	// site, one in each world. That takes hundreds of worlds. -sim.sweep=false leaves them out.
	Sweep bool
	// Strategy decides which goroutine runs next.
	Strategy Strategy
	// MaxSteps limits a world's scheduling decisions. 0 means a billion, 20 million while fn waits
	// for others.
	MaxSteps uint64
	// MaxStill is the same while no goroutine makes progress or waits for time to pass: a livelock. With
	// progress the limit is 16 times as high. 0 means a million.
	MaxStill uint64
	// MaxTime is the virtual time after which a world fails. 0 means no limit.
	MaxTime time.Duration
	// MaxReal is the real time after which a world fails. 0 means no limit. It depends on the machine.
	MaxReal time.Duration
	// MaxMemory is the size of the heap, in bytes without garbage, at which a world fails. 0 means 4 GiB.
	MaxMemory uint64
	// Watchdog is how much real time a goroutine may run without reaching a scheduling point before
	// the world fails. 0 means ten seconds, less than 0 no limit.
	Watchdog time.Duration
	// Preempt takes the turn from a goroutine that spins so long. When it does depends on the machine.
	Preempt bool
	// PanicIsCrash has a panic on a node kill its process, as [Node.Kill] does, instead of failing the world.
	// A restart policy then starts the process again; see [RestartPolicy].
	PanicIsCrash bool
	// FailOnRecover fails the world if an HTTP handler of a node calls panic, and net/http or some middleware logs that
	// as it recovers. A recovered run-time error, such as a nil pointer, fails the world even without it. Neither
	// is seen in a program that needs C.
	FailOnRecover bool
	// AllowLeaks lets the test's function return while goroutines that it started still run.
	AllowLeaks bool
	// Parallel is how many worlds run at a time, above 1 each in another process. 0 means one in this
	// process, but one for each core with Fresh, and up to eight while a failure is minimized. Costly worlds get all
	// cores too, if the test is a single call of Test and they leave nothing behind. With -v a test says where they run.
	Parallel int
	// ExactTime has virtual time pass only while all goroutines wait. Otherwise a goroutine's turn takes
	// up to some microseconds, and now and then one is late by up to 100 ms, as on a busy machine. With
	// ExactTime, links and disks take no time either, unless the test says so.
	ExactTime bool
	// Start is the time at which a world begins. The zero time means 2027-01-01, midnight UTC, or for a saved failure
	// the start with which it was found.
	Start time.Time
	// Fresh runs each world in a new process of the test binary, so that none finds what another left in
	// the variables of tests. Code after the call of Test runs in the first process only.
	Fresh bool
	// Planted says that the program has a bug on purpose: the test fails if no world does.
	Planted bool
	// Expect says which failure the planted bug causes, so that an unrelated panic can't pass for it. It is a
	// regular expression that must match a part of the report's headline, which is "property: message", or
	// the message alone, up to the end of its first line. Any other failure fails the test. It needs Planted,
	// and "" means that any failure will do.
	Expect string

	maxWait   uint64       // MaxSteps while the test's function waits for anything but time
	runsSet   bool         // Runs is not the default
	openEnded bool         // more worlds than Runs may run
	existing  bool         // see Existing
	suite     *suite.Suite // nil unless the requests of such tests overlap
	servers   bool         // such a test has some; they share caches with the real process, unlike the test
}

// Defaults of a Config.
const (
	defaultRuns      = search.FirstSeeds
	defaultMaxSteps  = 1_000_000_000
	defaultMaxWait   = 20_000_000
	defaultMaxStill  = 1_000_000
	defaultMaxMemory = 4 << 30
	defaultWatchdog  = 10 * time.Second
)

// validate returns the configuration with flags and defaults put in.
func (c Config) validate() (Config, error) {
	if c.Runs < 0 {
		return c, fmt.Errorf("Config.Runs is %d; want the number of worlds, or 0 for %d", c.Runs, defaultRuns)
	}
	if c.MaxTime < 0 {
		return c, fmt.Errorf("Config.MaxTime is %v; want a duration of virtual time, or 0 for no limit", c.MaxTime)
	}
	if c.MaxReal < 0 {
		return c, fmt.Errorf("Config.MaxReal is %v; want a duration of real time, or 0 for no limit", c.MaxReal)
	}
	if c.Parallel < 0 {
		return c, fmt.Errorf("Config.Parallel is %d; want the number of worlds that run at a time, or 0 for one", c.Parallel)
	}
	if c.Strategy > RandomWalk {
		return c, fmt.Errorf("Config.Strategy is %v; want one of the constants of package sim, such as sim.Random", c.Strategy)
	}
	if c.Expect != "" && !c.Planted {
		return c, fmt.Errorf("Config.Expect is %#q, but Config.Planted is not set; Expect names the failure of a "+
			"planted bug, so set both or neither", c.Expect)
	}
	if _, err := regexp.Compile(c.Expect); err != nil {
		return c, fmt.Errorf("Config.Expect is %#q; want a regular expression: %w", c.Expect, err)
	}
	if flags.Runs > 0 && !(c.Planted && flags.Runs < c.Runs) {
		c.Runs = flags.Runs
	}
	c.runsSet = c.Runs > 0
	if c.Runs == 0 {
		c.Runs, c.openEnded = defaultRuns, !c.existing && !testing.Short()
	}
	if c.MaxSteps == 0 {
		c.MaxSteps, c.maxWait = defaultMaxSteps, defaultMaxWait
	}
	if c.MaxStill == 0 {
		c.MaxStill = defaultMaxStill
	}
	if c.MaxMemory == 0 {
		c.MaxMemory = defaultMaxMemory
	}
	if c.Watchdog == 0 {
		c.Watchdog = defaultWatchdog
	}
	if flags.Parallel > 0 {
		c.Parallel = flags.Parallel
	}
	return c, nil
}

// startOf returns when the world of a case begins.
func (c Config) startOf(given plan.Case) time.Time {
	return cmp.Or(c.Start, given.Start, plan.DefaultStart)
}

// worlds returns how many worlds a test has, and where they run.
func (c Config) worlds(fn func(*World)) runner.Config {
	out := runner.Config{
		Runs: c.Runs, RunsSet: c.runsSet, Seed: c.Seed, Sweep: c.Sweep, Parallel: c.Parallel, Fresh: c.Fresh,
		Planted: c.Planted, Expect: c.Expect, Cold: c.existing && !c.servers,
	}
	if c.openEnded {
		out.More = runtime.FuncForPC(reflect.ValueOf(fn).Pointer())
	}
	return out
}

// Test runs fn in a new world for each of at least 32 seeds, and fails t at the first world that
// fails. Cheap worlds get more seeds; see [Config.Runs]. A test with workload.Serial runs a sweep
// instead of those seeds. The test must not be parallel.
func Test(t *testing.T, fn func(*World)) {
	t.Helper()
	Config{}.Test(t, fn)
}

// Test is the function [Test] with a configuration.
func (c Config) Test(t *testing.T, fn func(*World)) {
	t.Helper()
	_, r, _ := prepare(t, c, fn)
	defer resetGenerators()()
	r.Test()
}

// refuseParallel fails a test that runs beside others, and keeps it from doing so later. Setenv is
// how package testing lets that be asked.
func refuseParallel(t *testing.T) {
	t.Helper()
	defer func() {
		t.Helper()
		if recover() != nil {
			t.Fatalf("sim: %s is parallel; tests with worlds run one after the other in a process: take out t.Parallel, here and in the tests above it; Config.Parallel runs the worlds of one test side by side", t.Name())
		}
	}()
	t.Setenv("TERRELLA_WORLD", t.Name())
}
