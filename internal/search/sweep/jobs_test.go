package sweep

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

func TestFaultThatARequestSurvivesIsFollowedToItsLastJob(t *testing.T) {
	request := plan.Step{Request: "POST /trials"}
	scenario := func(purpose results.Purpose, single string, skips int) results.Scenario {
		steps := append([]plan.Step{request}, slices.Repeat([]plan.Step{{Skip: 1}}, skips)...)
		return results.Scenario{Scenario: plan.Scenario{Steps: steps}, Purpose: purpose, Single: single}
	}
	alone := scenario(results.Alone, "", 0)
	alone.Opening = "alone"
	list := []results.Scenario{
		alone, scenario(results.Job, "alone", 1), scenario(results.Job, "alone", 2), scenario(results.Job, "", 3),
	}
	for _, c := range []struct {
		name    string
		effect  faults.Effect
		outcome results.Outcome
		follows bool
	}{
		{"a write fails", faults.Fails, results.Outcome{}, true},
		{"a write loses its response", faults.ResponseLost, results.Outcome{}, true},
		{"a process is killed", faults.ProcessKilled, results.Outcome{}, true},
		{"a call stalls", faults.Stalled, results.Outcome{}, false},
		{"the damage shows at once", faults.Fails, results.Outcome{Failure: new(results.Failure)}, false},
		{"the damage is known", faults.Fails, results.Outcome{Accepted: []results.Accepted{{Occurred: true}}}, false},
	} {
		r := newRequestPlan(1, list)
		in := r.injection(r.list[0], atWrite)
		in.aim(faults.RequestFault{SweptFault: faults.SweptFault{Effect: c.effect}, Writes: true}, 1)
		next := r.untilJob(in, &pool.Outcome{Outcome: c.outcome})
		if (next != nil) != c.follows {
			t.Errorf("if %s, %d worlds follow", c.name, len(next))
		}
		if next != nil && (!slices.Equal(next[0].scenario.Steps, list[2].Steps) || next[0].fault.Effect != c.effect) {
			t.Errorf("if %s, the next world has the steps %v", c.name, next[0].scenario.Steps)
		}
	}
}

func TestOnlyRepeatsOfOneRequestAreFollowedToItsJob(t *testing.T) {
	first, skip := plan.Step{Request: "POST /trials"}, plan.Step{Skip: 1}
	job := results.Scenario{Scenario: plan.Scenario{Steps: []plan.Step{first, skip}}, Purpose: results.Job, Single: "a"}
	for _, c := range []struct {
		name    string
		purpose results.Purpose
		second  plan.Step
		follows bool
	}{
		{"a retry", results.WithRetry, plan.Step{Request: first.Request, Start: plan.Retry}, true},
		{"a double click", results.Race, plan.Step{Request: first.Request, Start: plan.Overtaking}, true},
		{"another value", results.Race, plan.Step{Request: first.Request, OtherValue: true}, false},
		{"another request", results.Race, plan.Step{Request: "POST /cancel", Start: plan.Overtaking}, false},
		{"a batch", results.Batch, plan.Step{Request: first.Request, Start: plan.Next}, false},
	} {
		r := newRequestPlan(1, []results.Scenario{job})
		steps := plan.Scenario{Steps: []plan.Step{first, c.second}}
		in := r.injection(&results.Scenario{Scenario: steps, Purpose: c.purpose, Opening: "a"}, atWrite)
		in.aim(faults.RequestFault{SweptFault: faults.SweptFault{Effect: faults.Fails}, Writes: true}, 1)
		next := r.untilJob(in, new(pool.Outcome))
		if (next != nil) != c.follows {
			t.Errorf("after %s, %d worlds follow", c.name, len(next))
		}
		if next != nil && !slices.Equal(next[0].world.Scenario.Steps, []plan.Step{first, c.second, skip}) {
			t.Errorf("after %s, the next world has the steps %v", c.name, next[0].world.Scenario.Steps)
		}
	}
}
