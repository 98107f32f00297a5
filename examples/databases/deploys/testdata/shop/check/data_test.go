package check

import (
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/workload"
)

func TestData(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		stack := compose.Up(w, "../compose.yaml")
		workload.Run(w,
			workload.System[*workload.HTTP]{Servers: []string{stack.URL("api")}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{
				Requests: []string{"POST /orders?item=$value&price=25", "GET /orders"},
				Storm:    sim.Storm{Kinds: []string{"kill"}},
			})
	})
}
