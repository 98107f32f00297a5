package sim_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/sim"
)

func TestTrialRunsGiveUpEarlyOnOneProperty(t *testing.T) {
	seeds, run := sim.Worlds(t, sim.Config{Runs: 1}, func(w *sim.World) {
		w.Eventually(5*time.Minute, "slow", func() error {
			if w.Elapsed() < time.Minute {
				return errors.New("not yet")
			}
			return nil
		})
		w.Eventually(10*time.Minute, "lost", func() error { return errors.New("it is gone") })
	})
	full, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{})
	hasty, _ := run(plan.Case{Seed: seeds[0], Haste: plan.Haste{Property: "lost", Part: 10}}, worker.Options{})
	if !samebug.Reproduces(full.Failure, hasty.Failure) {
		t.Fatalf("the trial run fails with %+v, and the full one with %+v", hasty.Failure, full.Failure)
	}
	if hasty.Failure.At > 3*time.Minute || full.Failure.At < 11*time.Minute {
		t.Errorf("the trial run ends at %v of virtual time, and the full one at %v", hasty.Failure.At, full.Failure.At)
	}
}

// A test may let its system settle, and then check once. A trial shortens that wait too, but none before a further fault.
func TestTrialRunsSettleForLessLong(t *testing.T) {
	seeds, run := sim.Worlds(t, sim.Config{Runs: 1}, func(w *sim.World) {
		w.Node("a", func(context.Context, *sim.Node) error { select {} })
		for _, fault := range []string{"pause a at 1s for 1s", "pause a at 11m30s for 1s"} {
			w.Inject(sim.Plan{fault})
			w.Run(time.Minute)
			w.Heal()
			w.Run(10 * time.Minute)
		}
		w.Error("it is gone")
	})
	full, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{})
	c := full.Detail().Case
	c.Haste.Part = 10
	hasty, _ := run(c, worker.Options{})
	if got, want := hasty.Failure.At.Round(time.Minute), 13*time.Minute; got != want || hasty.Faults["pause"] != 2 {
		t.Errorf("the trial run ends at %v after the faults %v; want %v, and both", got, hasty.Faults, want)
	}
}
