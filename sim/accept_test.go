//go:build linux

package sim_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

func TestWhichFailuresAreAccepted(t *testing.T) {
	never := func() error { return errors.New("no quorum") }
	for _, c := range []struct {
		what, name string
		fn         func(*sim.World)
		fails      string // empty if the world passes
		halted     bool
	}{
		{"Errorf", "lost", func(w *sim.World) { w.Errorf("a write is lost") }, "", false},
		{"Fatalf", "lost", func(w *sim.World) { w.Fatalf("a write is lost") }, "", true},
		{"T.Errorf", "lost", func(w *sim.World) { w.T().Errorf("a write is lost") }, "", false},
		{"T.Fatalf", "lost", func(w *sim.World) { w.T().Fatalf("a write is lost") }, "", true},
		{"a panic", "torn", func(*sim.World) { panic("torn log") }, "", true},
		{"a deadlock", "deadlock", func(*sim.World) { select {} }, "", true},
		{"a property", "heals", func(w *sim.World) { w.Eventually(time.Second, "heals", never) }, "", true},
		{"a title", "heals: no q", func(w *sim.World) { w.Invariant("heals", never) }, "", false},
		{"a part of a property", "heal", func(w *sim.World) { w.Invariant("heals", never) }, "no quorum", false},
		{"a later line", "lost", func(w *sim.World) { w.Errorf("stale\nlost") }, "stale", false},
		{"another failure", "lost", func(w *sim.World) { w.Errorf("lost"); w.Errorf("stale") }, "stale", false},
		{"another of T", "lost", func(w *sim.World) { w.T().Error("lost"); w.T().Error("stale") }, "stale", false},
		{"another in a subtest", "lost", func(w *sim.World) {
			w.T().Run("a", func(t *testing.T) { t.Error("lost") })
			w.T().Run("b", func(t *testing.T) { t.Fatal("stale") })
		}, "stale", false},
		{"another in a joined error", "lost", func(w *sim.World) {
			w.Fatalf("audit: %v", errors.Join(sim.Lost("a"), errors.New("stale"), sim.Lost("b")))
		}, "audit: stale", false},
		{"all of a joined error", "lost", func(w *sim.World) { w.Error(errors.Join(sim.Lost("a"), sim.Lost("b"))) }, "", false},
		{"FailNow on the next line", "lost", func(w *sim.World) {
			w.Errorf("lost")
			w.FailNow()
		}, "", true},
		{"FailNow for what has failed", "lost", func(w *sim.World) {
			w.Errorf("lost")
			time.Sleep(time.Second)
			if w.Failed() {
				w.FailNow()
			}
		}, "", true},
		{"FailNow of another check", "lost", func(w *sim.World) {
			w.Errorf("lost")
			time.Sleep(time.Second)
			w.FailNow()
		}, "FailNow was called", false},
		{"Fail of another check", "lost", func(w *sim.World) {
			w.T().Errorf("lost")
			time.Sleep(time.Second)
			w.T().Fail()
		}, "marked as failed", false},
		{"a helper in a subtest", "lost", func(w *sim.World) {
			check := func(t *testing.T) { t.Helper(); t.Error("lost") }
			w.T().Run("a", func(t *testing.T) { check(t) })
		}, "", false},
		{"another before", "lost", func(w *sim.World) { w.Errorf("stale"); w.Fatalf("lost") }, "stale", false},
		{"a deadlock afterwards", "lost", func(w *sim.World) { w.Errorf("lost"); select {} }, "deadlock", false},
		{"a refusal", "terrella", func(*sim.World) { kernel.Group(0).Kill() }, "terrella: ", false},
		{"a refusal that the test passes on", "terrella", func(w *sim.World) {
			control.OfWorld(w).NoteRefusal(errors.ErrUnsupported)
			w.Fatalf("no container: terrella: %v", errors.ErrUnsupported)
		}, "no container", false},
		{"the words of a refusal", "down", func(w *sim.World) { w.Fatalf("host terrella: down") }, "", true},
		{"the words of a wrong use", "card", func(w *sim.World) { w.Fatalf("sim: the card is locked") }, "", true},
		{"a wrong use", "client", func(w *sim.World) { w.Client(nil) }, "a client has no function", false},
		{"no name", " ", func(*sim.World) {}, `Accept: the name is " "`, false},
		{"no reason", "reason", func(w *sim.World) { w.Accept("lost", "") }, `"lost" has no reason`, false},
	} {
		t.Run(c.what, func(t *testing.T) {
			seeds, run := sim.Worlds(t, sim.Config{Runs: 1}, func(w *sim.World) {
				w.Accept(c.name, "known")
				c.fn(w)
			})
			o, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{})
			switch {
			case c.fails != "" && (o.Failure == nil || !strings.Contains(o.Failure.Title(), c.fails)):
				t.Errorf("the failure is %+v; want %q", o.Failure, c.fails)
			case c.fails == "" && (o.Failure != nil || !o.Accepted[0].Occurred):
				t.Errorf("the failure is %+v, and accepted are %+v", o.Failure, o.Accepted)
			case o.Halted != c.halted:
				t.Errorf("halted: %v; want %v", o.Halted, c.halted)
			}
		})
	}
}

// inOther runs the test again in another process, where it has a role. It returns the output, and whether it passed.
func inOther(t *testing.T, role string, args ...string) (string, bool) {
	out, err := again(t, role, append([]string{"-sim.dir=none", "-sim.shrinktime=1s"}, args...)...).CombinedOutput()
	return string(out), err == nil
}

func TestAcceptedFailuresAreCountedAndShown(t *testing.T) {
	if role := os.Getenv("TERRELLA_ROLE"); role != "" {
		config := sim.Config{Runs: 12, Fresh: role == "fresh"}
		if role == "planted" {
			config = sim.Config{Runs: 12, Planted: true, Expect: "^a write is lost$"}
		}
		config.Test(t, func(w *sim.World) {
			w.Accept("is lost", "bug 7")
			w.Accept("is stale", "bug 8")
			if w.Seed()%2 == 0 {
				w.Fatalf("a write is lost")
			}
		})
		return
	}
	out, passed := inOther(t, "here", "-test.v")
	count := regexp.MustCompile(`accepted in \d+ of (\d+) worlds: "is lost" \(bug 7\).*\n` +
		`.* (-sim.seed=\S+) -sim.unaccept='is lost'`)
	told := count.FindStringSubmatch(out)
	if !passed || told == nil {
		t.Fatalf("passed: %v, with\n%s", passed, out)
	}
	for _, other := range [][]string{{"fresh", "-test.v"}, {"here", "-test.v", "-sim.parallel=2"}} {
		out, _ := inOther(t, other[0], other[1:]...)
		wantAll(t, out, told[0], "PASS")
	}
	absent := `the accepted failure "is stale" did not occur in ` + told[1] + " worlds"
	dir := "-sim.dir=" + t.TempDir()
	check := func(passes bool, want, role string, args ...string) string {
		t.Helper()
		out, passed := inOther(t, role, args...)
		if wantAll(t, out, want); passed != passes {
			t.Errorf("with %q the test passes: %v\n%s", args, passed, out)
		}
		return out
	}
	check(true, absent, "here")
	check(false, absent, "here", "-sim.reach")
	check(false, "worlds failed. The program has a bug", "planted")
	check(false, "-sim.unaccept has no effect", "here", told[2], "-sim.unaccept=lost")
	check(false, "a write is lost", "fresh", told[2], "-sim.unaccept=is lost", dir)
	check(true, `holds a failure that the test accepts: "is lost"`, "here", "-test.v", dir)
	files, _ := filepath.Glob(filepath.Join(strings.TrimPrefix(dir, "-sim.dir="), "*", "*.json"))
	if len(files) != 1 {
		t.Fatalf("the failure files are %q", files)
	}
	check(false, "the run is the same as when it was found", "here", "-sim.replay="+files[0])
}

// Both failures have the same line and nearly the same words, and the accepted one needs fewer faults.
func TestMinimizingKeepsClearOfAcceptedFailures(t *testing.T) {
	report, f := minimizedIn(t, func(w *sim.World) {
		w.Accept("after 0 restarts", "known")
		w.Accept("after 1 restarts", "known")
		n := w.Node("a", idle)
		first := n.Incarnation()
		w.Inject(sim.Plan{"kill a at 1s for 1s", "kill a at 3s for 1s", "kill a at 5s for 1s", "kill a at 7s for 1s"})
		time.Sleep(10 * time.Second)
		w.Fatalf("the state is wrong after %d restarts", n.Incarnation()-first)
	})
	if !strings.Contains(f.Message, "after 2 restarts") {
		t.Errorf("the failure is %q; want the smallest that is not accepted:\n%s", f.Message, report)
	}
}

func TestExhaustiveGoesOnAfterAcceptedFailures(t *testing.T) {
	if role := os.Getenv("TERRELLA_ROLE"); role != "" {
		sim.Exhaustive(t, func(w *sim.World) {
			w.Accept("count is 2", "known")
			if role != "one" {
				w.Accept("count is 1", "known")
			}
			var n atomic.Int64
			var wg sync.WaitGroup
			for range 3 {
				wg.Go(func() { n.Store(n.Load() + 1) })
			}
			if role == "early" {
				w.Fatalf("count is 1")
			}
			if wg.Wait(); n.Load() != 3 {
				w.Fatal(fmt.Sprint("count is ", n.Load()))
			}
		})
		return
	}
	for role, want := range map[string][]string{
		"one":   {"count is 1", "FAIL"},
		"both":  {`schedules: "count is 1"`, `schedules: "count is 2"`, "no other failure occurs", "PASS"},
		"early": {"the search is incomplete", "FAIL"},
	} {
		out, _ := inOther(t, role, "-test.v")
		if wantAll(t, out, want...); role == "both" && strings.Contains(out, "incomplete") {
			t.Errorf("the search is called incomplete:\n%s", out)
		}
	}
}

func TestRecoveredRefusalOfTheRuntimeIsNotAccepted(t *testing.T) {
	var old chan bool
	seeds, run := sim.Worlds(t, sim.Config{Runs: 1}, func(w *sim.World) {
		w.Accept("the job fails", "known")
		if old == nil {
			old = make(chan bool, 1)
			return
		}
		var recovered any
		func() {
			defer func() { recovered = recover() }()
			old <- true
		}()
		w.Errorf("the job fails: %v", recovered)
	})
	run(plan.Case{Seed: seeds[0]}, worker.Options{})
	if o, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{}); o.Failure == nil || !o.Failure.Refused() {
		t.Errorf("the failure is %+v; want a refusal", o.Failure)
	}
}
