package sim_test

import (
	"context"
	"os"
	"regexp"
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
