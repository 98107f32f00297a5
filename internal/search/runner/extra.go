package runner

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/runner/catalogue"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A test that sets no number of worlds goes on after its first seeds, until it has used a budget.

const (
	// budget is counted in steps, as results.Outcome.Cost does it.
	budget = 2 * time.Second
	// raceSlowdown is about how much longer a step takes under the race detector.
	raceSlowdown = 10
	// timeoutShare says that the extra worlds of all tests together get a quarter of the -timeout at most. That
	// is counted in steps too, so that a slow machine runs the same worlds.
	timeoutShare = 4
)

// setRuns is the advice for a test that loses its extra worlds.
const setRuns = "set Config.Runs to choose the number yourself"

// extraCost is how much of their budgets the tests of this process have used for extra worlds.
var extraCost time.Duration

// warnOfTimeout is done once in a process, since all later tests are affected too.
var warnOfTimeout sync.Once

// extraSeeds returns the source of the worlds after the first seeds.
func (s *testSearch) extraSeeds(first *search.Seeds) *search.ExtraSeeds {
	extra := &search.ExtraSeeds{After: first, Budget: budget}
	if options.Versions().Race {
		extra.Budget /= raceSlowdown
	}
	if s.config.Fresh {
		extra.Overhead = results.StartCost
	}
	costBefore := extraCost
	extra.Allowed = func(done float64) bool {
		extraCost = costBefore + time.Duration(done*float64(budget))
		if done > 0 {
			return s.mayGoOn()
		}
		if s.sum.Skipped == s.sum.Worlds {
			return false
		}
		if why := s.couldNotice(); why != nil {
			s.Warn(fmt.Sprintf("the test keeps to %d seeds, since it could notice more: %v; %s",
				first.Count, why, setRuns))
			return false
		}
		return s.mayGoOn()
	}
	return extra
}

// mayGoOn reports whether another extra world may run, and says why if not.
func (s *testSearch) mayGoOn() bool {
	why := s.couldNotice()
	switch timeout := testTimeout(); {
	case why != nil:
		s.Warn(fmt.Sprintf("the test ends after %d seeds, since it could notice more: %v; %s", s.seeds, why, setRuns))
	case timeout > 0 && extraCost > timeout/timeoutShare:
		warnOfTimeout.Do(func() {
			s.Warn(fmt.Sprintf("the test ends after %d seeds, and the later tests after %d, because of -timeout",
				s.seeds, search.FirstSeeds))
		})
	default:
		return true
	}
	return false
}

func testTimeout() time.Duration {
	return flag.Lookup("test.timeout").Value.(flag.Getter).Get().(time.Duration)
}

var errEscaped = errors.New("a world has changed a real file, shared the variables of a package, " +
	"or waited for something outside")

// couldNotice says how the test could tell that it has got more worlds, or returns nil. A test that counts its
// worlds, or collects their results, may rely on their number.
func (s *testSearch) couldNotice() error {
	switch {
	case s.escaped:
		return errEscaped
	case sharesVariables():
		return errors.New("its worlds share the program's variables")
	}
	return s.captured.check()
}

// capturedVariables tells whether worlds change the variables that outlive them. The test's source often proves that
// they don't. Otherwise, as when a row of a table has a type from another package, the memory itself is watched.
type capturedVariables struct {
	suspicion error                // from the source; nil if that has the proof
	memory    *kernel.SharedMemory // nil if there is no suspicion
	checks    int                  // so far
}

// watchCaptured is called after the world that warms the process up. Whatever only that world changes, such as a cache,
// does not show how many others follow.
func (s *testSearch) watchCaptured() {
	s.captured.suspicion = catalogue.LeavesNoTrace(options.Home, s.config.More)
	if s.captured.suspicion != nil && !sharesVariables() {
		s.captured.memory = s.host.program.SharedMemory()
	}
}

// check returns the suspicion if the memory has changed. It compares large memory only now and then.
func (c *capturedVariables) check() error {
	const bytesPerCheck = 64 << 10 // on average
	if c.memory == nil {
		return c.suspicion
	}
	isDue := c.checks%(1+c.memory.Size()/bytesPerCheck) == 0
	c.checks++
	if isDue && c.memory.Changed() {
		return c.suspicion
	}
	return nil
}

func sharesVariables() bool { return !kernel.OwnVariables() || os.Getenv("TERRELLA_SHARED") != "" }
