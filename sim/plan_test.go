package sim_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

func TestPlanIsTheTextOfAFile(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		nodes := idleNodes(w, "AT b c")
		w.Inject(sim.Plan{"\ufeffKILL AT AT 1S\r\n\r\ncrash\tb,c at 1s For 2S\r\n"})
		for _, want := range []int{3, 1} {
			if w.Run(2 * time.Second); countDown(nodes) != want {
				w.Errorf("%d nodes are down at %v; want %d", countDown(nodes), w.Elapsed(), want)
			}
		}
	})
}

// A line that would wait for a node in vain, or describe the disk of none, is refused.
func TestNamesInAnotherCaseAreRefused(t *testing.T) {
	for _, line := range []string{"KILL A AT 1S", "kill a at 1st sync of A", "disk-model A fs=xfs"} {
		if got := sim.InjectError(t, sim.Plan{line}); !strings.Contains(got, "letter case counts") {
			t.Errorf("%s: %s", line, got)
		}
	}
}

func idleNodes(w *sim.World, names string) (nodes []*sim.Node) {
	for name := range strings.FieldsSeq(names) {
		nodes = append(nodes, w.Node(name, func(ctx context.Context, _ *sim.Node) error { <-ctx.Done(); return nil }))
	}
	return nodes
}

func countDown(nodes []*sim.Node) int {
	return len(slices.DeleteFunc(slices.Clone(nodes), (*sim.Node).Running))
}
