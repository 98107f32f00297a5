package sim

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/api"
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
	// could notice more, for example because it counts its worlds. A world that an accepted failure ends
	// early is replaced by another.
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
	engineFor(t).Test(t, c.plain(), funcOf(fn))
}

// Exhaustive runs fn in a world for each schedule of its goroutines, and fails t at the first that
// fails. Schedules count as one if they differ only in the order of steps that have nothing to do
// with each other. If there are more than 100,000, or than -sim.runs says, the test fails: use
// [Test] for such a program.
//
// It is for a few goroutines with a few locks, channels, atomic operations, timers and system calls
// each. A select statement takes each of its ready cases. A goroutine that waits in a loop goes
// round again only after something has changed. If Exhaustive can't see all that goroutines share,
// the test fails, and says that the search is incomplete.
//
// Time is exact, as with [Config.ExactTime]. Random numbers, the order of maps, faults, and the order
// of timers that are due at once are not varied. A data race is not seen: run the test with -race,
// too.
func Exhaustive(t *testing.T, fn func(*World)) {
	t.Helper()
	engineFor(t).Exhaustive(t, funcOf(fn))
}

// Fuzz has Go's fuzzer choose worlds, by a seed and by a byte for each fault, which leaves it out
// or moves it in time. Write func FuzzRegister(f *testing.F) { sim.Fuzz(f, world) } and run go test
// -fuzz=FuzzRegister -fuzztime=1000x.
func Fuzz(f *testing.F, fn func(*World)) {
	f.Helper()
	Config{}.Fuzz(f, fn)
}

// Fuzz is the function [Fuzz] with a configuration. The fuzzer chooses the worlds, so Runs, Sweep and Planted
// must not be set.
func (c Config) Fuzz(f *testing.F, fn func(*World)) {
	f.Helper()
	engineFor(f).Fuzz(f, c.plain(), funcOf(fn))
}

// Existing runs another test of the package in worlds, as it is. Each world has one node, which
// runs the test binary, TestMain included. The node's disk holds the package's folder, and testdata
// folders of its module.
func (c Config) Existing(t *testing.T, test func(*testing.T)) {
	t.Helper()
	engineFor(t).Existing(t, c.plain(), test)
}

func (c Config) plain() api.Config {
	return api.Config{
		Runs:          c.Runs,
		Seed:          c.Seed,
		Sweep:         c.Sweep,
		Strategy:      kernel.Strategy(c.Strategy),
		MaxSteps:      c.MaxSteps,
		MaxStill:      c.MaxStill,
		MaxTime:       c.MaxTime,
		MaxReal:       c.MaxReal,
		MaxMemory:     c.MaxMemory,
		Watchdog:      c.Watchdog,
		Preempt:       c.Preempt,
		PanicIsCrash:  c.PanicIsCrash,
		FailOnRecover: c.FailOnRecover,
		AllowLeaks:    c.AllowLeaks,
		Parallel:      c.Parallel,
		ExactTime:     c.ExactTime,
		Start:         c.Start,
		Fresh:         c.Fresh,
		Planted:       c.Planted,
		Expect:        c.Expect,
	}
}
