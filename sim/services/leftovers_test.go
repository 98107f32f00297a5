package services_test

import (
	"context"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/leftovers"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// The worlds end while PostgreSQL runs, and while the test's function and a node wait for it.
func TestWorldThatEndsDuringAQueryLeavesNothing(t *testing.T) {
	needPostgres(t)
	for i, ending := range []struct {
		failure string
		end     func(*sim.World, *services.Server)
	}{
		{"neighbours", func(w *sim.World, db *services.Server) { run(w, db, briefly...) }},
		{"fatal", func(w *sim.World, _ *services.Server) { w.Fatal("fatal") }},
		{"panics", func(*sim.World, *services.Server) { panic("panics") }},
		{"time limit", func(*sim.World, *services.Server) { select {} }},
		{"crashed", func(w *sim.World, db *services.Server) {
			db.Crash()
			w.Fatal("crashed")
		}},
	} {
		t.Run(ending.failure, func(t *testing.T) {
			if i > 0 && testing.Short() {
				t.Skip("long: each ending runs PostgreSQL several times")
			}
			var watch leftovers.Watch
			config := sim.Config{Runs: 1, Parallel: 1, MaxTime: 4 * time.Second, Planted: true, Expect: ending.failure}
			fail := func(t *testing.T) {
				config.Test(t, func(w *sim.World) {
					leftovers.Follow(&watch, w)
					db := services.Postgres(w, "db", schema, noPairs)
					wait := func() { once(db, "select pg_sleep(%d)", 3600) }
					go wait()
					w.Node("app", func(context.Context, *sim.Node) error {
						wait()
						return nil
					})
					time.Sleep(500 * time.Millisecond)
					ending.end(w, db)
				})
			}
			t.Run("first", fail)
			watch.Begin()
			t.Run("again", fail)
			if err := watch.Check(); err != nil {
				t.Error(err)
			}
		})
	}
}
