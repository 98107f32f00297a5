package engine

import (
	"context"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// ticking is a world of two nodes, one of which crashes, and a failure at the end.
func ticking(w *World) {
	for _, name := range []string{"a", "b"} {
		w.Node(name, func(ctx context.Context, n api.Node) error { return tick(ctx, w) })
	}
	w.Inject(api.Plan{"crash b at 1.5s for 2s"})
	w.Run(3 * time.Second)
	w.Errorf("enough")
}

func tick(ctx context.Context, w *World) error {
	for i := 0; ctx.Err() == nil; i++ {
		w.Logf("tick %d", i)
		time.Sleep(time.Second)
	}
	return nil
}

// A world that is stopped before a step is the one that goes on, as far as it got: at each step it
// has the events, and the schedule, that the whole run had before that step.
func TestStoppedWorldsAreBeginnings(t *testing.T) {
	p, _ := programOf(t, api.Config{Runs: 1}, ticking)
	c := plan.Case{Seed: 7}
	p.run(c, how{})
	var rec kernel.Record
	full := p.run(c, how{Options: worker.Options{Steps: &rec}})
	if full.failure == nil || full.result.Steps < 10 {
		t.Fatalf("the world ends as %v after %d steps", full.failure, full.result.Steps)
	}
	var all []string
	steps := make(map[string]uint64)
	for e := range full.world.log.Events() {
		all = append(all, e.String())
		steps[e.String()] = e.Step
	}
	for step := uint64(1); step <= full.result.Steps; step++ {
		calls := 0
		o := p.run(c, how{maxSteps: step, ended: func(*World) { calls++ }})
		if o.result.Outcome != kernel.StepLimit || o.result.Steps != step || calls != 1 || o.result.Elapsed != rec.Time(int(step)-1) {
			t.Fatalf("step %d: %v at step %d and %v, %d calls; the whole run was there at %v", step, o.result.Outcome, o.result.Steps, o.result.Elapsed, calls, rec.Time(int(step)-1))
		}
		n := 0
		for e := range o.world.log.Events() {
			if e.String() != all[n] {
				t.Fatalf("step %d: event %d is %s, in the whole run %s", step, n, e, all[n])
			}
			n++
		}
		if n < len(all) && steps[all[n]] < step {
			t.Fatalf("step %d: %s is missing", step, all[n])
		}
	}
}

// What is shown of a world that has stopped.
func TestStateOfAStoppedWorld(t *testing.T) {
	p, _ := programOf(t, api.Config{Runs: 1}, ticking)
	c := plan.Case{Seed: 7}
	p.run(c, how{})
	var rec kernel.Record
	full := p.run(c, how{Options: worker.Options{Steps: &rec}})
	at := func(when time.Duration) string {
		for i := range rec.Len() {
			if rec.Time(i) >= when {
				return p.state(p.run(c, how{maxSteps: uint64(i) + 1}), &rec, uint64(i)+1)
			}
		}
		t.Fatalf("no step at %v", when)
		return ""
	}
	for _, tt := range []struct {
		when time.Duration
		want []string
	}{
		{0, []string{"faults in force:\n    none", "nodes:\n\n", "the last events before it:\n    none"}},
		{time.Second, []string{"virtual time 1s", "    a: runs, start 1\n    b: runs, start 1\n", "[runnable] (node a)\n        runtime/time.go:", "  time.Sleep\n", "log tick 0"}},
		{2 * time.Second, []string{"    crash b at 1.5s for 2s (on b since 1.5s)\n", "    b: down, start 1\n", "goroutine 1 [sleep] (world)", "b crash b"}},
	} {
		text := at(tt.when)
		for _, w := range tt.want {
			if !strings.Contains(text, w) {
				t.Errorf("at %v want %q in\n%s", tt.when, w, text)
			}
		}
		if strings.Contains(text, "(node b)") != (tt.when == time.Second) {
			t.Errorf("at %v:\n%s", tt.when, text)
		}
	}
	// In the step of the failure, and of nothing before, it is about to happen.
	text := p.state(p.run(c, how{maxSteps: full.failure.Step}), &rec, full.failure.Step)
	if !strings.Contains(text, "runs in this step:\n    goroutine 1 ") || strings.Contains(text, "enough") {
		t.Errorf("before the step of the failure:\n%s", text)
	}
}

// A debugger stops once, and changes nothing. No line here is the program's own, as this package is
// the simulator's: it stops at the end.
func TestBreakpoint(t *testing.T) {
	var stoppedAt uint64
	api.Breakpoint = func(step uint64, _ string, _ int) { stoppedAt = step }
	p, _ := programOf(t, api.Config{Runs: 1}, ticking)
	c := plan.Case{Seed: 7}
	full := p.run(c, how{})
	for step := uint64(1); step <= full.result.Steps; step++ {
		if o := p.run(c, how{breakAt: step}); o.world.log.Hash() != full.world.log.Hash() {
			t.Fatalf("from step %d: the events are others", step)
		}
		if p.Debug(c, step); stoppedAt != step {
			t.Fatalf("stopped at %d, want %d", stoppedAt, step)
		}
	}
}

// What waits for a real socket ends the process. The message says where to open it.
func TestRealSocketInAWorld(t *testing.T) {
	if testing.Short() {
		t.Skip("long: starts the test binary for each case")
	}
	const inside = "SIM_REAL_SOCKET"
	if os.Getenv(inside) != "" {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		engine{}.Test(t, api.Config{Watchdog: time.Millisecond}, api.Func{Call: func(api.World) { l.Accept() }})
		return
	}
	cmd := exec.Command(os.Args[0], "-test.run=^TestRealSocketInAWorld$")
	cmd.Env = append(os.Environ(), inside+"=1")
	out, err := cmd.CombinedOutput()
	if want := "Open it in the world's function"; err == nil || !strings.Contains(string(out), want) {
		t.Errorf("err %v; want %q in\n%s", err, want, out)
	}
}

// The runner limits the steps of some runs. That must not let a world pass which exceeds the test's own limit.
func TestRunnerOnlyLowersTheLimitOfSteps(t *testing.T) {
	p, _ := programOf(t, api.Config{Runs: 1, MaxSteps: 8}, ticking)
	for asked, want := range map[uint64]uint64{0: 8, 5: 5, 1000: 8} {
		o := p.run(plan.Case{Seed: 7}, how{Options: worker.Options{MaxSteps: asked}})
		if o.result.Outcome != kernel.StepLimit || o.result.Steps != want {
			t.Errorf("with a limit of %d, it ends as %v at step %d; want %d", asked, o.result.Outcome, o.result.Steps, want)
		}
	}
}
