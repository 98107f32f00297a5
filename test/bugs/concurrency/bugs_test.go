package concurrency

import (
	"testing"

	"github.com/terrella-go/terrella/sim"
)

// enough is how many worlds have to find a mistake.
const enough = 1000

// TestMistakes: worlds find each mistake.
func TestMistakes(t *testing.T) {
	for _, b := range All() {
		t.Run(b.Name, func(t *testing.T) {
			sim.Config{Planted: true, Expect: b.Fails, Runs: enough}.Test(t, world(b, true))
		})
	}
}

// TestRepaired: the repaired forms pass.
func TestRepaired(t *testing.T) {
	for _, b := range All() {
		t.Run(b.Name, func(t *testing.T) { sim.Test(t, world(b, false)) })
	}
}

func world(b Bug, mistake bool) func(*sim.World) {
	return func(w *sim.World) {
		if err := b.Run(mistake); err != nil {
			w.Fatal(err)
		}
	}
}
