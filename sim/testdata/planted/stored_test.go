package planted

import (
	"testing"

	"github.com/terrella-go/terrella/sim"
)

// TestOddName has a subtest whose name is no portable name of a directory. It fails at seed 7.
func TestOddName(t *testing.T) {
	t.Run("it's", func(t *testing.T) {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			if w.Seed() == 7 {
				w.Fatalf("seven")
			}
		})
	})
}
