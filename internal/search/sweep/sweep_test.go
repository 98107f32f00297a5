package sweep

import (
	"fmt"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// The worlds of a pair are known only when its first world has run, so the time that is left needs an estimate.
func TestPairsThatAreWaitingCountInTheEstimate(t *testing.T) {
	const pairs = 10
	stall := faults.RequestFault{SweptFault: faults.SweptFault{Effect: faults.Stalled}, Awaited: true, Writes: true}
	run := func(task pool.Task) *pool.Outcome {
		o := &pool.Outcome{Case: task.Case}
		o.Steps = 1000
		o.Serial, o.Sweep = new(results.Serial), &faults.Sweep{OfRequest: slices.Repeat([]faults.RequestFault{stall}, 5)}
		return o
	}
	s := Scenarios{OutOfTime: func() bool { return false }}
	for pair := 1; pair <= pairs; pair++ {
		name := fmt.Sprint("Test", pair)
		steps := []plan.Step{
			{Start: plan.Setup, Test: name}, {Request: "PUT /"}, {Request: "PUT /", Start: plan.Overtaking},
		}
		s.List = append(s.List, results.Scenario{
			Scenario: plan.Scenario{Steps: steps}, Purpose: results.Race, Pair: pair, Opening: name, Code: name,
		})
	}
	var estimates []int
	for range s.Worlds(pool.Serial(run)) {
		estimates = append(estimates, s.Planned())
	}
	if worlds := len(estimates); worlds <= pairs || estimates[0] != worlds {
		t.Errorf("the first estimate is %d; want %d, which is more than the %d pairs", estimates[0], worlds, pairs)
	}
}

// After a fix, a test may no longer list the scenario of its failure file.
func TestScenarioThatTheTestDoesNotList(t *testing.T) {
	stall := faults.RequestFault{SweptFault: faults.SweptFault{Effect: faults.Stalled}, Awaited: true, Writes: true}
	run := func(task pool.Task) *pool.Outcome {
		o := &pool.Outcome{Case: task.Case}
		o.Serial, o.Sweep = new(results.Serial), &faults.Sweep{OfRequest: []faults.RequestFault{stall, stall}}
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

func TestSweepTellsWhenTheClockHasEndedIt(t *testing.T) {
	const all = 5
	for _, timeFor := range []int{1, all - 1, all} {
		ran := 0
		s := Scenarios{OutOfTime: func() bool { return ran >= timeFor }}
		for i := range all {
			request := fmt.Sprint("PUT /", i)
			s.List = append(s.List, results.Scenario{
				Scenario: plan.Scenario{Steps: []plan.Step{{Request: request}}}, Opening: request, Code: request,
			})
		}
		run := func(task pool.Task) *pool.Outcome {
			o := &pool.Outcome{Case: task.Case}
			o.Serial, o.Sweep = new(results.Serial), new(faults.Sweep)
			return o
		}
		for range s.Worlds(pool.Serial(run)) {
			ran++
		}
		if ran != timeFor || s.TimedOut() != (timeFor < all) {
			t.Errorf("with time for %d of %d worlds, %d have run, and TimedOut is %v", timeFor, all, ran, s.TimedOut())
		}
	}
}
