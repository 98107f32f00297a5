//go:build linux

package sim_test

import (
	"context"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/sim"
)

// BenchmarkAiming compares worlds whose storm looks at each call with worlds without a storm. The storm may harm
// nobody, so both do the same work.
//
//	go test -run xxx -bench Aiming -benchtime 20x ./sim
func BenchmarkAiming(b *testing.B) {
	programs := map[string]func(*sim.World) *sim.Node{
		"writes": func(w *sim.World) *sim.Node { return keepDiary(w, true) },
		"http": func(w *sim.World) *sim.Node {
			w.Client(func(ctx context.Context, _ *sim.Node) {
				for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
					askTill("POST", "http://till/pay/18")
				}
			})
			return serveTill(w, "till", new(int))
		},
	}
	for _, name := range []string{"writes", "http"} {
		b.Run(name, func(b *testing.B) {
			var took [2]time.Duration
			inTest(b, func(t *testing.T) {
				aims := 0
				seeds, run := sim.Worlds(t, sim.Config{Runs: b.N}, func(w *sim.World) {
					if nodes := []*sim.Node{programs[name](w)}; aims == 1 {
						w.Inject(sim.Storm{Kinds: []string{"stall"}, Tolerate: sim.AtMost(0, nodes)})
					}
					w.Run(30 * time.Second)
				})
				for _, seed := range seeds {
					for aims = range took {
						began := processorTime()
						run(plan.Case{Seed: seed}, worker.Options{})
						took[aims] += processorTime() - began
					}
				}
			})
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(took[1].Seconds()/took[0].Seconds(), "x-unaimed")
		})
	}
}
