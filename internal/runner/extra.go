package runner

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/base/processes"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/runner/catalogue"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/worker"
)

// A test that sets no number of worlds goes on after its first seeds, until it has used a budget.

const (
	// budget is counted in steps, as worker.Outcome.Cost does it.
	budget = 2 * time.Second
	// raceSlowdown is about how much longer a step takes under the race detector.
	raceSlowdown = 10
	// mostSlowdown is how much longer the worlds may take than their steps say. A slow machine stays far below
	// that, but a world that hashes a password does not, and must not run thousands of times.
	mostSlowdown = 15
	// timeoutShare says that the extra worlds of all tests together get a quarter of the -timeout at most.
	timeoutShare = 4
)

// extraTime is how long the extra worlds of this process have taken.
var extraTime time.Duration

// warnOfTimeout is done once in a process, since all later tests are affected too.
var warnOfTimeout sync.Once

// extraSeeds returns the source of the worlds after the first seeds.
func (s *testSearch) extraSeeds(first *search.Seeds) search.Source {
	extra := &search.ExtraSeeds{After: first, Budget: budget}
	if options.Versions().Race {
		extra.Budget /= raceSlowdown
	}
	if s.config.Fresh {
		extra.Overhead = worker.StartCost
	}
	var began, latest time.Time
	var queued time.Duration
	extra.Allowed = func(done float64) bool {
		if began.IsZero() {
			if why := s.couldNotice(); why != nil {
				s.console.verbosef("the test keeps to %d seeds, since it could notice more: %v", first.Count, why)
				return false
			}
			began, latest, queued = time.Now(), time.Now(), processes.Unserved(os.Getpid())
		}
		extraTime += time.Since(latest)
		latest = time.Now()
		over := time.Since(began) - budget - time.Duration(done*mostSlowdown*float64(budget))
		switch deadline := s.test.Deadline; {
		case s.escaped:
			s.console.verbosef("the test ends after %d seeds, since it could notice more: %v", s.seeds, errEscaped)
		case over > 0 && over > processes.Unserved(os.Getpid())-queued: // a busy machine does not count
			s.console.verbosef("the test ends after %d seeds, since its worlds compute much more than their steps "+
				"say; set Config.Runs to get the same number on every machine", s.seeds)
		case s.host.Late(), !deadline.IsZero() && extraTime > deadline.Sub(started)/timeoutShare:
			warnOfTimeout.Do(func() {
				s.Warn(fmt.Sprintf("the test ends after %d seeds, and the later tests after %d, because of -timeout",
					s.seeds, first.Count))
			})
		default:
			return true
		}
		return false
	}
	return extra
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
	return catalogue.LeavesNoTrace(options.Home, s.config.More)
}

func sharesVariables() bool { return !kernel.OwnVariables() || os.Getenv("TERRELLA_SHARED") != "" }
