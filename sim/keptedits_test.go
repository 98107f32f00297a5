package sim_test

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
)

// keepQuickly finds a failure of a planted test, and returns its minimized file.
func keepQuickly(t *testing.T, test string) string {
	t.Helper()
	out, _ := replayPlanted(t, nil, "-test.run=^"+test+"$", "-sim.runs=20000", "-sim.shrinktime=0", "-sim.dir="+t.TempDir())
	_, name, _ := strings.Cut(out, "-sim.replay=")
	name, _, _ = strings.Cut(name, "\n")
	first, dir := readFile(t, name), t.TempDir()
	q := worker.Keep{Case: first.Plan, Dir: dir, Work: 8 * time.Second, Worlds: first.Rate(plan.Seeds).Of, Brief: true}
	a, err := plantedProgram(t).Ask(context.Background(), test, worker.Request{Keep: &q}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, a.Kept.File)
}

// rewritten writes a changed copy of a failure file, and returns its name.
func rewritten(t *testing.T, name string, change func(*plan.File)) string {
	t.Helper()
	f := readFile(t, name)
	change(f)
	copied := filepath.Join(t.TempDir(), f.Test, filepath.Base(name))
	if err := f.WriteFile(copied); err != nil {
		t.Fatal(err)
	}
	return copied
}

// asSchema1 leaves of a file what the first releases wrote.
func asSchema1(f *plan.File) { f.Schema, f.Call, f.PlanHash, f.Met, f.Rarity = 1, 0, 0, nil, nil }

// An edit that fixes nothing does not make a kept failure pass. A fix does, with its evidence.
func TestKeptFailuresPassOnlyIfFixed(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs thousands of variations")
	}
	for _, tt := range []struct {
		test, want string
		old        bool // a file of schema 1 does as well
	}{
		{"TestSeats", "the seat is sold 2 times", true},
		{"TestMove", "a parcel is lost", true},
		{"TestStamp", "fails still: with faults at the same events", false},
		{"TestRetry", `names a failpoint that no run reaches; the failpoints are ["queue/retry"]`, true},
	} {
		t.Run(tt.test, func(t *testing.T) {
			name := keepQuickly(t, tt.test)
			names := []string{name}
			if tt.old {
				names = append(names, rewritten(t, name, asSchema1))
			}
			for _, name := range names {
				out, code := replayPlanted(t, []string{"CHANGED=edited"}, "-test.run=^"+tt.test+"$", "-sim.replay="+name)
				if !tt.old { // the file's own plan passes
					wantAll(t, out, "failed again, in a variation of")
				}
				if wantAll(t, out, tt.want); code != 1 {
					t.Errorf("edited: exit code %d; want 1", code)
				}
			}
			for _, changed := range []string{"edited", "repaired"} {
				q := worker.Request{Verify: &worker.Verify{File: name}}
				a, err := plantedProgram(t, "CHANGED="+changed).Ask(context.Background(), tt.test, q, nil)
				if err != nil {
					t.Fatal(err)
				}
				holds := a.Verified != nil && a.Verified.Conclusive
				if holds != (changed == "repaired") || strings.Contains(a.Report, "the fix holds") != holds {
					t.Errorf("%s: the fix holds: %t, and the report is\n%s", changed, holds, a.Report)
				}
			}
		})
	}
}

// The go command hides what a test prints that passes. The user hears of a kept failure all the same.
func TestKeptFailuresThatPassAreTold(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds the planted tests again")
	}
	name := keepQuickly(t, "TestStamp")
	dir := filepath.Dir(filepath.Dir(name))
	out, code := goTest(t, []string{"CHANGED=repaired"}, "-run=^TestStamp$", "-sim.dir="+dir)
	if wantAll(t, out, filepath.Base(name)+" no longer fails: ", "ok  "); code != 0 {
		t.Errorf("exit code %d; want 0:\n%s", code, out)
	}
}

// A test does not pass if its time is over before a rare failure has had its chance.
func TestKeptFailuresThatAreTooRareToTell(t *testing.T) {
	name := rewritten(t, keepQuickly(t, "TestStamp"), func(f *plan.File) {
		f.Found.Schedule++
		f.Rarity = []plan.Rate{{In: plan.Events, Fails: 1, Of: 100_000_000}}
	})
	out, code := replayPlanted(t, []string{"CHANGED=repaired"}, "-test.run=^TestStamp$", "-sim.replay="+name, "-test.timeout=3s")
	if wantAll(t, out, "the bug may still be there", "terrella verify "); code != 1 {
		t.Errorf("exit code %d; want 1", code)
	}
}

// Faults that follow events may come together. If that is more than the storm allows, the world says so.
func TestFaultsAtEventsAreHeldAgainstTheBudget(t *testing.T) {
	seeds, run := sim.Worlds(t, sim.Config{Runs: 1}, func(w *sim.World) {
		var nodes []*sim.Node
		for i, name := range []string{"a", "b", "c"} {
			nodes = append(nodes, w.Node(name, func(ctx context.Context, _ *sim.Node) error {
				time.Sleep(time.Duration(1+4*i) * time.Second)
				w.Log("ready")
				<-ctx.Done()
				return nil
			}))
		}
		w.Inject(sim.Storm{Tolerate: sim.Minority(nodes)})
		w.Run(10 * time.Second)
	})
	for _, tt := range []struct {
		second   string
		exceeded bool
		missed   int
	}{
		{"pause b at 1st log of b named ready for 1s", false, 0},
		{"pause b at 1st log of a named ready plus 500ms for 1s", true, 0},
		{"pause b at 1st log of a named ready plus 3s for 1s", false, 0},
		{"pause b at 1st log of a named gone for 1s", false, 1},
	} {
		list, err := faults.ParseAll([]string{"pause a at 1st log of a for 1s", tt.second})
		if err != nil || list[1].String() != tt.second {
			t.Fatal(list, err)
		}
		o, _ := run(plan.Case{Seed: seeds[0], Given: true, Faults: list}, worker.Options{Check: true})
		if o.Fit.Exceeded != tt.exceeded || o.Fit.Missed != tt.missed {
			t.Errorf("%s: %+v", tt.second, o.Fit)
		}
	}
}

// A schedule that sim.Exhaustive has found may not fit an edited program. The world runs all the same.
func TestScriptsThatDoNotFit(t *testing.T) {
	seeds, run := sim.Worlds(t, sim.Config{Runs: 1, ExactTime: true}, func(w *sim.World) {
		time.Sleep(time.Second)
		w.Error("it has come to its end")
	})
	o, _ := run(plan.Case{Seed: seeds[0], Script: []uint32{1, 99, 99}}, worker.Options{})
	if o.Failure == nil || o.Failure.Message != "it has come to its end" {
		t.Errorf("the failure is %+v", o.Failure)
	}
}

// A file says nothing about the other calls of Test in its test, and fails none of them.
func TestKeptFailuresOfASecondCall(t *testing.T) {
	dir, _ := keep(t, "TestTwoCalls")
	for changed, want := range map[string]int{"": 1, "repaired": 0} {
		out, code := replayPlanted(t, []string{"CHANGED=" + changed}, "-test.run=^TestTwoCalls$", "-sim.dir="+dir)
		if code != want || strings.Count(out, "no longer fails") != 1-want || strings.Contains(out, "does not fit") {
			t.Errorf("%q: exit code %d; want %d:\n%s", changed, code, want, out)
		}
	}
}

// Fault points stop firing when the time of their storm is over.
func TestFaultPointsEndWithTheirStorm(t *testing.T) {
	during := 0
	sim.Config{Runs: 100}.Test(t, func(w *sim.World) {
		w.Node("a", idle)
		w.Inject(sim.Storm{Kinds: []string{"fire"}, Duration: 10 * time.Second})
		for ; w.Elapsed() < 20*time.Second; time.Sleep(time.Second) {
			switch {
			case !prop.Fault("point"):
			case w.Elapsed() > 10500*time.Millisecond:
				w.Errorf("it fires at %v", w.Elapsed())
			default:
				during++
			}
		}
	})
	if during == 0 {
		t.Error("it never fires")
	}
}
