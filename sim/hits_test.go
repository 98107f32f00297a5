package sim_test

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
)

// The window of a known bug has the calls of one node, and a later call of another victim must not hide them.
func TestFaultOfSeveralNodesHasAHitOnEach(t *testing.T) {
	_, run := sim.Worlds(t, sim.Config{Runs: 1}, func(w *sim.World) {
		w.Node("early", func(ctx context.Context, n *sim.Node) error {
			time.Sleep(time.Second)
			os.WriteFile("data", []byte("1"), 0o600)
			return idle(ctx, n)
		})
		w.Node("late", func(ctx context.Context, n *sim.Node) error {
			time.Sleep(2 * time.Second)
			os.WriteFile("data", []byte("1"), 0o600)
			os.Remove("data")
			return idle(ctx, n)
		})
		w.Inject(sim.Storm{})
		w.Run(5 * time.Second)
	})
	kill, err := faults.Parse("kill early late at 3s for 1s")
	if err != nil {
		t.Fatal(err)
	}
	o, _ := run(plan.Case{Given: true, Faults: []faults.Fault{kill}}, worker.Options{Hits: faults.AllClasses})
	var calls []string
	for _, hit := range o.Hits {
		call, _, _ := strings.Cut(hit.Place.Name, " ")
		calls = append(calls, call)
	}
	if got, want := strings.Join(calls, " "), "remove write remove"; got != want {
		t.Errorf("the kill has hits at %q, want %q", got, want)
	}
}
