package elsewhere_test

import (
	"os"
	"runtime"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/testdata/elsewhere/program"
)

// toil makes a world costly, by its number of steps.
func toil() {
	for range 350_000 {
		runtime.Gosched()
	}
}

var toiled = make(map[uint64]bool)

func TestCostlyNotes(t *testing.T) {
	sim.Config{Runs: 6}.Test(t, func(w *sim.World) {
		toil()
		toiled[w.Seed()] = true
	})
}

func TestCostlyReads(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		if len(toiled) != 6 {
			w.Errorf("%d worlds have left a note here, want 6", len(toiled))
		}
	})
}

func TestCostlyMakesADirectory(t *testing.T) {
	sim.Config{Runs: 6}.Test(t, func(*sim.World) {
		toil()
		os.Mkdir(os.Getenv("COSTLY_DIRECTORY"), 0o777)
	})
}

func TestCostlyAlone(t *testing.T) {
	sim.Config{Runs: 6}.Test(t, func(*sim.World) { toil() })
}

// The first world makes no directory.
func TestCostlyCounts(t *testing.T) {
	sim.Config{Runs: 6}.Test(t, func(w *sim.World) {
		if toil(); w.Seed()%2 == 1 {
			os.Mkdir(os.Getenv("COSTLY_DIRECTORY")+"2", 0o777)
		}
	})
}

// Its source does not show that this test sets something up.
func TestCostlyHidesALimit(t *testing.T) {
	if program.Limit = 3; testing.Short() {
		t.Skip()
	}
	sim.Config{Runs: 1}.Test(t, func(*sim.World) {})
}

func TestCostlyFindsIt(t *testing.T) {
	sim.Config{Runs: 6}.Test(t, func(w *sim.World) {
		if toil(); program.Limit != 3 {
			w.Error("there is no limit")
		}
	})
}

// The next tests set up something that a new process lacks, and rely on it.

func TestCostlySetsALimit(t *testing.T) { program.Limit = 5 }

func TestCostlyNeedsThat(t *testing.T) {
	sim.Config{Runs: 6}.Test(t, func(w *sim.World) {
		if toil(); program.Limit != 5 {
			w.Error("there is no limit")
		}
	})
}

func TestCostlySetsAVariable(t *testing.T) { os.Setenv("COSTLY_MODE", "ready") }

func TestCostlyAfterThat(t *testing.T) {
	sim.Config{Runs: 6}.Test(t, func(*sim.World) { toil() })
}
