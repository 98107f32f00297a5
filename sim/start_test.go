//go:build linux

package sim_test

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/sim"
)

func TestWhenAWorldBegins(t *testing.T) {
	withoutStart, err := (&plan.Plan{Seed: 1}).Case()
	if err != nil {
		t.Fatal(err)
	}
	chosen := sim.Config{Start: time.Date(2031, 5, 6, 0, 0, 0, 0, time.UTC)}
	for _, c := range []struct {
		config sim.Config
		given  plan.Case
		year   int
	}{
		{sim.Config{}, plan.Case{Seed: 1}, 2027},
		{sim.Config{}, withoutStart, 2000},
		{sim.Config{}, throughFile(t, withoutStart), 2000},
		{chosen, plan.Case{Seed: 1}, 2031},
		{chosen, withoutStart, 2031},
	} {
		year := 0
		c.config.Runs = 1
		_, run := sim.Worlds(t, c.config, func(*sim.World) { year = time.Now().Year() })
		if run(c.given, worker.Options{}); year != c.year {
			t.Errorf("with the starts %v and %v, the world begins in %d; want %d", c.config.Start, c.given.Start, year, c.year)
		}
	}
}
