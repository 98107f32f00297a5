package planted_test

import (
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// While a hold waits for its visit, the simulator looks at each scheduling point. That must not
// order the goroutines. The test is in an external package, since the other packages of this module
// count as the simulator.
func TestDataRaceDuringAHold(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		w.Inject(sim.Plan{"hold planted_test.lockAlone 1ms at 100th visit"})
		shared := 0
		for i := range 2 {
			go func() {
				time.Sleep(time.Duration(i) * time.Second)
				lockAlone()
				shared++
				lockAlone()
			}()
		}
		time.Sleep(time.Minute)
	})
}

func lockAlone() {
	var own sync.Mutex
	own.Lock()
	defer own.Unlock()
}
