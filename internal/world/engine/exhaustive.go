package engine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/runner"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// defaultSchedules is how many schedules Exhaustive runs at most.
const defaultSchedules = 100_000

// Exhaustive implements [api.Engine].
func (engine) Exhaustive(t *testing.T, fn api.Func) {
	t.Helper()
	c, r, p := prepare(t, testConfig{Config: api.Config{Runs: 1, ExactTime: true}}, fn)
	defer resetGenerators()()
	if r.Asked() || flags.Seed != nil {
		r.Test()
		return
	}
	limit := defaultSchedules
	if flags.Runs > 0 {
		limit = flags.Runs
	}
	seed := prng.Worlds(c.Seed, t.Name()).Uint64()
	p.run(plan.Case{Seed: seed}, how{}) // what a process makes once and keeps is made now
	var e kernel.Explorer
	began, told := time.Now(), time.Now()
	var accepted acceptedSchedules
	for {
		var failed *outcome
		more := e.Next(func(s *kernel.Schedule) {
			o := p.run(plan.Case{Seed: seed}, how{steered: s})
			if o.failure != nil && s.Complete() {
				failed = o
			} else if s.Complete() {
				accepted.add(o)
			}
		})
		if failed != nil {
			c := plan.Case{Seed: seed, Script: slices.Clone(e.Script())}
			known := r.Known(c)
			if known == nil {
				accepted.tell(t, r, e.Schedules, false)
				t.Logf("sim: %s: schedule %d fails", t.Name(), e.Schedules)
				r.Case(c)
				t.FailNow() // also if the failure does not repeat
			}
			accepted.addKnown(failed, known)
		}
		if !more {
			accepted.tell(t, r, e.Schedules, true)
		}
		switch {
		case e.TooLong:
			t.Fatalf("sim: %s: a schedule is too long for Exhaustive: it has more than %d steps, so the search is incomplete. "+
				"A goroutine may be waiting in a loop that counts its tries, or that nothing ends. Use sim.Test, or make the program smaller",
				t.Name(), kernel.MaxSteered)
		case !more && e.Unseen != "":
			t.Fatalf("sim: %s: %d schedules pass, but the search is incomplete: %s. Use sim.Test", t.Name(), e.Schedules, e.Unseen)
		case !more && accepted.schedules > 0:
			t.Logf("sim: %s: no other failure occurs in %d schedules", t.Name(), e.Schedules)
			return
		case !more && e.Schedules == 1:
			t.Logf("sim: %s: the only schedule passes", t.Name())
			return
		case !more:
			t.Logf("sim: %s: all %d schedules pass", t.Name(), e.Schedules)
			return
		case e.Schedules >= limit:
			t.Fatalf("sim: %s: %d schedules pass, and there are more, so the search is incomplete. Use sim.Test, make the program smaller, or raise -sim.runs", t.Name(), e.Schedules)
		}
		if time.Since(told) > 5*time.Second {
			told = time.Now()
			fmt.Fprintf(t.Output(), "sim: %s: %d schedules in %v\n", t.Name(), e.Schedules, time.Since(began).Round(time.Second))
		}
	}
}

// prepare returns what runs the worlds of a test.
func prepare(t *testing.T, c testConfig, fn api.Func) (testConfig, *runner.Runner, *program) {
	t.Helper()
	if kernel.InWorld() {
		// Not t.Fatal: the goroutine is not the test's.
		panic("sim: Test was called inside a world; a world can't hold another")
	}
	if fn.Call == nil {
		t.Fatal("sim: Test was called with a nil function")
	}
	c, err := c.validate()
	if err != nil {
		t.Fatalf("sim: %v", err)
	}
	refuseParallel(t)
	flags.Note()
	reexec.NoteEngineSource()
	t.Cleanup(func() {
		if link.Done() || link.Wanted(reexec.Home()) != nil { // only workers may have asked
			reexec.KeepFromCache()
		}
	})
	p, r := newProgram(t, c, fn)
	t.Cleanup(p.judgeReadsAfterWorlds)
	return c, r, p
}
