package engine

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// The worlds of a sweep are surveyed, and the replays of their failures are not.
func TestSurveyChangesNoSchedule(t *testing.T) {
	p, seeds := programOf(t, api.Config{Runs: 200, Strategy: kernel.POS}, func(w *World) {
		for _, name := range []string{"a", "b", "c"} {
			w.Node(name, func(context.Context, api.Node) error { return nil })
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
