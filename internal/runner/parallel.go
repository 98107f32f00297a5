package runner

import (
	"flag"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/runner/catalogue"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/runner/pool"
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
		return min(runtime.GOMAXPROCS(0), len(r.seeds)/spreadWorlds)
	}
	return r.config.Parallel
}

// spreads reports whether worlds like the first run in parallel although nobody has asked for it. They have to be
// costly, and the test must have no way to notice that they run in other processes.
func (r *Runner) spreads(first *pool.Outcome) bool {
	switch {
	case r.config.Parallel != 0, first.Failure != nil, time.Duration(r.test().Cost(first)) < spreadCost:
		return false
	case first.Served, len(first.Shared) > 0, hasTestMain(), measured():
		return false
	}
	return catalogue.SelfContained(".", r.t.Name())
}

// measured reports whether the go command wants to know what happens in this very process.
func measured() (yes bool) {
	flag.Visit(func(f *flag.Flag) {
		yes = yes || f.Name == "test.trace" || strings.HasPrefix(f.Name, "test.") && strings.HasSuffix(f.Name, "profile")
	})
	return yes || testing.CoverMode() != "" || options.Versions().Race
}
