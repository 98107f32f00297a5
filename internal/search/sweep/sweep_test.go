package sweep

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

// After a fix, a test may no longer list the scenario of its failure file.
func TestScenarioThatTheTestDoesNotList(t *testing.T) {
	stall := faults.RequestFault{SweptFault: faults.SweptFault{Effect: faults.StandsStill}, Awaited: true, Writes: true}
	run := func(task pool.Task) *pool.Outcome {
		o := &pool.Outcome{Case: task.Case}
		o.Serial, o.Sweep = new(worker.Serial), &faults.Sweep{OfRequest: []faults.RequestFault{stall, stall}}
		return o
	}
	pay := plan.Step{Request: "POST /pay"}
	for name, steps := range map[string][]plan.Step{
		"a request": {pay},
		"a pair":    {{Start: plan.Setup, Test: "TestPay"}, pay, {Request: pay.Request, Start: plan.Overtaking}},
	} {
		s := Sweep{Scenario: &plan.Scenario{Steps: steps}, Faults: 1}
		worlds := slices.Collect(s.Worlds(pool.Serial(run)))
		if len(worlds) < 2 {
			t.Errorf("%s gets %d worlds; want some after the one without a fault", name, len(worlds))
		}
	}
}
