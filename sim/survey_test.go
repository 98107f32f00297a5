package sim

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// The worlds of a sweep are surveyed, and the replays of their failures are not.
func TestSurveyChangesNoSchedule(t *testing.T) {
	p, seeds := programOf(t, Config{Runs: 200, Strategy: POS}, func(w *World) {
		for _, name := range []string{"a", "b", "c"} {
			w.Node(name, func(context.Context, *Node) error { return nil })
			new(sync.Mutex).Lock()
		}
		time.Sleep(time.Second)
	})
	for _, seed := range seeds {
		c := plan.Case{Seed: seed, Given: true}
		plain, surveyed := p.Run(c, worker.Options{}), p.Run(c, worker.Options{ListCallSites: new(worker.Survey)})
		if plain.Schedule != surveyed.Schedule {
			t.Fatalf("seed %#x takes %d steps, and other %d with a survey", seed, plain.Steps, surveyed.Steps)
		}
	}
}
