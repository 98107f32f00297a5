package planted

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/sim"
)

// TestDice is what the other tests compare. With DICE_BUG=1 or DICE_BROKEN=1 it fails at a six.
func TestDice(t *testing.T) {
	bug := os.Getenv("DICE_BUG")+os.Getenv("DICE_BROKEN") != ""
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		if w.Rand("dice").IntN(6) == 5 && bug {
			w.Fatal("a six")
		}
	})
}

// dice returns a pair of TestDice, and what it logs.
func dice(t *testing.T, env string) (*pair, *strings.Builder) {
	log := new(strings.Builder)
	return &pair{test: "TestDice", env: env, seeds: 200, dir: t.TempDir(), log: func(format string, args ...any) {
		fmt.Fprintf(log, format+"\n", args...)
	}}, log
}

func wantError(t *testing.T, p *pair, want string) {
	t.Helper()
	if err := p.compare(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v; want an error that says %q", err, want)
	}
}

func TestUnnoticedBugIsReported(t *testing.T) {
	p, _ := dice(t, "DICE_UNUSED=1")
	wantError(t, p, "does not notice the bug")
}

func TestBrokenFixIsReported(t *testing.T) {
	t.Setenv("DICE_BROKEN", "1")
	p, _ := dice(t, "DICE_BUG=1")
	wantError(t, p, "fails without DICE_BUG=1 too")
}

func TestMissingTestIsReported(t *testing.T) {
	p, _ := dice(t, "DICE_BUG=1")
	p.test = "TestNothing"
	wantError(t, p, "ended before its worlds had run")
}

func TestKeptPlanNeedsNoSearch(t *testing.T) {
	p, _ := dice(t, "DICE_BUG=1")
	if err := p.keep(t.Context(), t.TempDir()); err != nil {
		t.Fatal(err)
	}
	p.seeds = 0
	if err := p.compare(t.Context()); err != nil {
		t.Error(err)
	}
	b := Bug{Test: p.test, Env: p.env}
	if out, err := b.run(true, "-sim.dir="+p.dir); err == nil || !strings.Contains(string(out), "as saved in") {
		t.Errorf("with the bug the test does not fail by the file: %v\n%s", err, out)
	}
	if out, err := b.run(false, "-sim.dir="+p.dir); err != nil {
		t.Errorf("without the bug: %v\n%s", err, out)
	}
}

func TestPlanThatMissesStartsASearch(t *testing.T) {
	p, log := dice(t, "DICE_BUG=1")
	if err := p.keep(t.Context(), t.TempDir()); err != nil {
		t.Fatal(err)
	}
	// Five of six seeds miss the bug.
	for seed := plan.Number(0); !strings.Contains(log.String(), "misses the bug"); seed++ {
		if seed == 20 {
			t.Fatalf("no plan was said to miss the bug:\n%s", log)
		}
		f := plan.File{Schema: plan.Schema, Test: p.test, Plan: plan.Plan{Seed: seed}}
		if err := f.WriteFile(p.file()); err != nil {
			t.Fatal(err)
		}
		if err := p.compare(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	p.seeds = 0
	wantError(t, p, "does not notice the bug")
}
