package sweep

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A budget may end long before the faults of a worker with many writes do.
func TestHandlersWriteFailsBeforeThoseOfItsWorker(t *testing.T) {
	reset := faults.SweptFault{Fault: faults.Fault{Kind: "reset-conns"}, Effect: faults.Fails}
	possible := []faults.RequestFault{
		{SweptFault: reset, Key: "handler's read", Awaited: true},
		{SweptFault: reset, Key: "handler's write", Awaited: true, Writes: true},
	}
	for _, key := range []string{"claim", "send", "acknowledge"} {
		possible = append(possible, faults.RequestFault{SweptFault: reset, Key: key, Writes: true, Later: true})
	}
	worlds := newRequestPlan(1, nil).injectionsInto(&results.Scenario{Purpose: results.Alone}, possible)
	var order []string
	for _, in := range inTurns(worlds) {
		order = append(order, in.key)
	}
	want := []string{"handler's write", "acknowledge", "claim", "send", "handler's read"}
	if !slices.Equal(order, want) {
		t.Errorf("the faults come in the order %q; want %q", order, want)
	}
}
