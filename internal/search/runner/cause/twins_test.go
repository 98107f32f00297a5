package cause

import (
	"reflect"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

func kills(n int) []faults.Fault { return slices.Repeat([]faults.Fault{{Kind: "kill"}}, n) }

func TestFindTwin(t *testing.T) {
	for _, c := range []struct {
		name           string
		faults, needed int // the world fails if it has the first so many
		kept, runs     int
		redrawn        bool
	}{
		{"a minimized failure", 3, 3, 2, 1, false},
		{"harmless faults follow", 8, 3, 2, 4, false},
		{"only the first of many is needed", 70, 1, 0, 4, false},
		{"no fault", 0, 0, 1, 1, true},
		{"a fault that is not needed", 1, 0, 2, 2, true},
	} {
		var twin *plan.Case
		runs := 0
		d := &results.Detail{Case: plan.Case{Given: true, Faults: kills(c.faults + 1)}} // one never begins
		for i := range c.faults {
			d.Begun = append(d.Begun, c.faults-i)
		}
		passes := func(one plan.Case) bool {
			ok := len(one.Faults) < c.needed || one.Redraw != 0
			if runs++; ok {
				twin = &one
			}
			return ok
		}
		saved := TwinSearch{}.Find(d, &results.Failure{Step: 80}, passes)
		if twin == nil || len(twin.Faults) != c.kept || (twin.Redraw != 0) != c.redrawn || runs != c.runs {
			t.Errorf("%s: after %d runs the twin is %+v; want %d faults after %d", c.name, runs, twin, c.kept, c.runs)
		}
		first := twin
		twin, runs = nil, 0
		TwinSearch{Replay: true, Saved: saved}.Find(d, &results.Failure{Step: 80}, passes)
		if !reflect.DeepEqual(twin, first) || runs != 1 {
			t.Errorf("%s: after %d runs a replay has the twin %+v; want %+v after one", c.name, runs, twin, first)
		}
	}
}

func TestReplayOfManyFaultsTriesOnlyNone(t *testing.T) {
	d := &results.Detail{Case: plan.Case{Given: true, Faults: kills(70)}, Begun: make([]int, 70)}
	var tried []int
	edited := &plan.Twin{Faults: 71}
	TwinSearch{Replay: true, Saved: edited}.Find(d, new(results.Failure), func(one plan.Case) bool {
		tried = append(tried, len(one.Faults))
		return false
	})
	if len(tried) != 1 || tried[0] != 0 {
		t.Errorf("the runs have %v faults; want one run without any", tried)
	}
}

func TestTwinOfARaceKeepsItsDeploy(t *testing.T) {
	race := &plan.Scenario{Steps: []plan.Step{{Request: "pay"}}, Rollout: &plan.Rollout{Upgraded: 1, Racing: true}}
	isSameWithoutFaults := func(c plan.Case) bool { return c.Faults == nil && reflect.DeepEqual(c.Scenario, race) }
	if serialTwin(plan.Case{Scenario: race, Faults: kills(1)}, isSameWithoutFaults) == nil {
		t.Error("the twin has another scenario")
	}
}
