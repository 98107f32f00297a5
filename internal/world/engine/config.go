package engine

import (
	"cmp"
	"fmt"
	"regexp"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/runner"
	"github.com/terrella-go/terrella/internal/serial/suite"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// testConfig is the configuration of a test, with what follows from it and from the flags.
type testConfig struct {
	api.Config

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
func (c testConfig) validate() (testConfig, error) {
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
	if c.Strategy > kernel.RandomWalk {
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
func (c testConfig) startOf(given plan.Case) time.Time {
	return cmp.Or(c.Start, given.Start, plan.DefaultStart)
}

// worlds returns how many worlds a test has, and where they run.
func (c testConfig) worlds(fn api.Func) runner.Config {
	out := runner.Config{
		Runs: c.Runs, RunsSet: c.runsSet, Seed: c.Seed, Sweep: c.Sweep, Parallel: c.Parallel, Fresh: c.Fresh,
		Planted: c.Planted, Expect: c.Expect, Cold: c.existing && !c.servers,
	}
	if c.openEnded {
		out.More = fn.Source
	}
	return out
}

// engine implements [api.Engine].
type engine struct{}

// Test implements [api.Engine].
func (engine) Test(t *testing.T, c api.Config, fn api.Func) {
	t.Helper()
	testConfig{Config: c}.test(t, fn)
}

func (c testConfig) test(t *testing.T, fn api.Func) {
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
