package sim_test

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/sim"
)

func TestCheckThatLooksLateMeasuresNoRecovery(t *testing.T) {
	seeds, run := sim.Worlds(t, sim.Config{Runs: 1, ExactTime: true}, func(w *sim.World) {
		check := func(name string, from time.Duration) {
			w.Eventually(100*time.Second, name, func() error {
				if w.Elapsed() < from {
					return errors.New("not yet")
				}
				return nil
			})
		}
		w.Heal()
		check("at once", 0)
		time.Sleep(time.Minute)
		check("nobody knows since when", 0)
		check("seen to come true", 70*time.Second)
	})
	o, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{})
	want := []results.Recovery{{Name: "at once"}, {Name: "seen to come true", Took: 70 * time.Second}}
	if diff := cmp.Diff(want, o.Recoveries); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
