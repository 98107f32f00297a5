package sim_test

import (
	"errors"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

func TestEventuallyEndsAlthoughOutagesGoOn(t *testing.T) {
	sim.Config{Runs: 1, MaxTime: time.Hour, Planted: true, Expect: "within 1s: down"}.Test(t, func(w *sim.World) {
		w.Eventually(time.Second, "it is up", func() error {
			control.OfWorld(w).ExpectOutage(time.Minute)
			return errors.New("down")
		})
	})
}

func TestEventuallyWaitsForACheckThatAnOutageBlocks(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		control.OfWorld(w).ExpectOutage(time.Minute)
		w.Eventually(time.Second, "it is up", func() error { time.Sleep(time.Minute); return nil })
	})
}

func TestRunLastsUntilAFailoverIsComplete(t *testing.T) {
	sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
		control.OfWorld(w).ExpectOutage(2 * time.Minute) // of two failovers
		time.AfterFunc(time.Minute, control.OfWorld(w).EndFailover)
		w.Run(time.Second)
		ran := w.Elapsed()
		w.Heal()
		if ran.Truncate(10*time.Second) != time.Minute || w.Elapsed() != 2*time.Minute {
			w.Errorf("Run returns at %v, and Heal at %v", ran, w.Elapsed())
		}
	})
}
