package sim_test

import (
	"context"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// shelf keeps a spare copy of its stock, and gives that up for good if it finds the file empty. Nothing shows until the
// next restart.
func shelf(w *sim.World) {
	w.Node("shelf", func(ctx context.Context, _ *sim.Node) error {
		if spare, err := os.ReadFile("spare"); err == nil && len(spare) == 0 {
			os.WriteFile("gave-up", nil, 0o600)
			os.Remove("spare")
		} else if _, err := os.Stat("gave-up"); err == nil {
			w.Error("the stock is gone")
		}
		time.Sleep(time.Second)
		spare, _ := os.Create("spare")
		spare.WriteString("stock")
		<-ctx.Done()
		return nil
	})
	w.Inject(sim.Plan{"kill shelf at start of 1st write of shelf for 100ms", "kill shelf at 20s for 100ms"})
	w.Run(30 * time.Second)
}

func TestReportShowsWhatAnEarlierFaultHasChanged(t *testing.T) {
	report, f := minimizedIn(t, shelf)
	for _, line := range []string{
		`fault 1 +shelf gets SIGKILL`,
		`1 vs 0 without fault 1 +shelf +runs .os.WriteFile\("gave-up"`,
		`no return +the damage is done`,
		`fault 2 +shelf gets SIG`,
	} {
		if !regexp.MustCompile(line).MatchString(report) {
			t.Errorf("the report lacks %s:\n%s", line, report)
		}
	}
	if p := f.NoReturn; p == nil || time.Duration(p.After.From) > 2*time.Second || p.Before.Fails >= p.After.Fails {
		t.Errorf("the point of no return is %+v; want it at the first fault, which comes after a second", p)
	}
}

// Any two restarts fail this world, so no moment is more to blame than another.
func TestReportHasNoPointOfNoReturnWithoutAJump(t *testing.T) {
	report, f := minimizedIn(t, func(w *sim.World) {
		n := w.Node("a", func(context.Context, *sim.Node) error { select {} })
		w.Inject(sim.Plan{"kill a at 1s for 1ms", "kill a at 20s for 1ms"})
		if w.Run(30 * time.Second); n.Incarnation() > 1 {
			w.Error("too many restarts")
		}
	})
	if f.NoReturn != nil || strings.Contains(report, "no return") || !strings.Contains(report, "fault 2") {
		t.Errorf("the report says:\n%s", report)
	}
}
