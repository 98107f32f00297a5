package worlds

import (
	"testing"

	"github.com/terrella-go/terrella/sim"
)

func TestSecondCallFails(t *testing.T) {
	sim.Test(t, func(*sim.World) {})
	sim.Config{Planted: true, Expect: "^planted"}.Test(t, func(w *sim.World) { w.Error("planted") })
}

func TestFresh(t *testing.T) {
	sim.Config{Fresh: true}.Test(t, func(*sim.World) {})
}
