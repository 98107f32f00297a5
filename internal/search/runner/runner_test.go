package runner

import (
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
)

func TestFreshWorldsUseAllCores(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	for _, c := range []struct {
		config Config
		want   int
	}{
		{Config{Fresh: true}, 3},
		{Config{Fresh: true, Parallel: 1}, 1},
		{Config{}, 1},
	} {
		if got := max(1, (&testPool{Runner: &Runner{config: c.config}}).atATime()); got != c.want {
			t.Errorf("%+v: %d worlds at a time", c, got)
		}
	}
}

func TestCostlyWorldsUseAllCores(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(10))
	for worlds, want := range map[int]int{1: 1, 12: 4, 100: 10} {
		if got := max(1, (&testPool{Runner: new(Runner), spread: true, expected: worlds}).atATime()); got != want {
			t.Errorf("%d worlds: %d at a time; want %d", worlds, got, want)
		}
	}
}

func TestEachStageGetsOneLine(t *testing.T) {
	var lines []string
	c := &console{t: t, print: func(text string) { lines = append(lines, strings.ReplaceAll(text, t.Name(), "T")) }}
	o := new(pool.Outcome)
	o.Failure = &results.Failure{Message: "it is lost"}
	c.Confirmed(o)
	c.Saved("replay it")
	c.Stage("minimizing")
	c.stop() // the test says what time it is
	for faults := 9; faults > 1; faults-- {
		c.Progress(worker.Progress{Stage: "guessing", Runs: 1, Faults: faults, Done: 0.5})
		c.tick(c.lastLine.Add(time.Second))
	}
	c.tick(c.lastLine.Add(signOfLife))
	c.Confirmed(o)
	c.Stage("measuring")
	c.Step("recording")
	c.endStages()
	want := []string{
		"sim: T fails at seed 0x0: it is lost\n",
		"sim: minimizing; meanwhile, to see this one again:\nreplay it\n",
		"sim: T: still minimizing; the smallest so far has 2 faults (50 % of the budget used)\n",
		"sim: T: measuring\n",
	}
	if !slices.Equal(lines, want) {
		t.Errorf("the lines are %q; want %q", lines, want)
	}
}

// passing is a program whose worlds all pass.
type passing struct{ Program }

func (passing) Run(c plan.Case, _ worker.Options) *pool.Outcome { return &pool.Outcome{Case: c} }

func TestOneCaseLeavesTheEnvironmentAsItWas(t *testing.T) {
	t.Setenv("COLOUR", "green")
	New(t, passing{}, Config{}, options.Options{}).Case(plan.Case{})
	if got := os.Getenv("COLOUR"); got != "green" {
		t.Errorf("the variable is %q afterwards", got)
	}
}

// failing is a program whose worlds all fail.
type failing struct{ Program }

func (failing) Run(c plan.Case, _ worker.Options) *pool.Outcome {
	o := &pool.Outcome{Case: c}
	o.Failure = &results.Failure{Message: "it is lost"}
	return o
}

func TestFirstFailureIsToldAtOnceIfTimeIsShort(t *testing.T) {
	const told = "sim: T has failed once at seed 0x7, and its -timeout may be too short to confirm that: it is lost\n"
	for name, c := range map[string]struct {
		program  Program
		config   Config
		deadline time.Time
		want     string
	}{
		"no time is left":    {program: failing{}, deadline: started, want: told},
		"a year is left":     {program: failing{}, deadline: started.AddDate(1, 0, 0)},
		"there is no limit":  {program: failing{}},
		"the world passes":   {program: passing{}, deadline: started},
		"the bug is planted": {program: failing{}, deadline: started, config: Config{Planted: true, Expect: "is lost"}},
	} {
		var got string
		s := &testSearch{Runner: New(t, c.program, c.config, options.Options{}), first: plan.Case{Seed: 7}}
		s.console.print = func(text string) { got += strings.ReplaceAll(text, t.Name(), "T") }
		s.host.test.Deadline = c.deadline
		s.host.begin()
		s.warmUp()
		if got != c.want {
			t.Errorf("if %s, the test prints %q; want %q", name, got, c.want)
		}
	}
}
