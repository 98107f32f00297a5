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

// The record is written in two parts, and the next one is glued to a torn one. Both runs take the same branches there.
func TestReportShowsTheWriteThatAnEarlierFaultHasTorn(t *testing.T) {
	report, _ := minimizedIn(t, func(w *sim.World) {
		w.Node("diary", func(context.Context, *sim.Node) error {
			if text, _ := os.ReadFile("diary"); strings.Contains(string(text), "day: day: ") {
				w.Error("the diary is damaged")
			}
			f, _ := os.OpenFile("diary", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
			for range time.Tick(time.Second) {
				f.WriteString("day: ")
				f.WriteString("rain\n")
			}
			return nil
		})
		w.Inject(sim.Plan{"kill diary at start of 4th write of diary for 1ms", "kill diary at 9500ms for 1ms"})
		w.Run(20 * time.Second)
	})
	if !regexp.MustCompile(`writes 5 bytes to diary: day.*\n.* fault 1 `).MatchString(report) {
		t.Errorf("the report lacks the write before the first fault:\n%s", report)
	}
}

func TestReportShowsWhatAnEarlierFaultHasChanged(t *testing.T) {
	report, _ := minimizedIn(t, shelf)
	for _, line := range []string{
		`fault 1 +shelf gets SIGKILL`,
		`1 vs 0 without fault 1 +shelf +runs .os.WriteFile\("gave-up"`,
		`fault 2 +shelf gets SIG`,
	} {
		if !regexp.MustCompile(line).MatchString(report) {
			t.Errorf("the report lacks %s:\n%s", line, report)
		}
	}
}

func TestReportShowsAnUpgrade(t *testing.T) {
	report, _ := minimizedIn(t, func(w *sim.World) {
		n := w.Node("a", func(ctx context.Context, _ *sim.Node) error {
			<-ctx.Done()
			return nil
		})
		w.Run(time.Second)
		n.Upgrade(func(context.Context, *sim.Node) error { panic("the new release does not start") })
		w.Run(time.Second)
	})
	if !regexp.MustCompile(`1.000s +a +is upgraded`).MatchString(report) {
		t.Errorf("the report lacks the upgrade:\n%s", report)
	}
}
