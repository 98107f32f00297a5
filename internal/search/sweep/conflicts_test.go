package sweep

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/footprint"
)

// A fakeService has requests with a statement for each letter, which writes its table if it is a capital.
type fakeService []string

func (f fakeService) scenarios() (list []results.Scenario) {
	scenario := func(purpose results.Purpose, requests ...string) results.Scenario {
		s := results.Scenario{Purpose: purpose, Opening: requests[0], Code: fmt.Sprint(purpose, requests), Subjects: requests}
		for _, name := range requests {
			s.Steps = append(s.Steps, plan.Step{Request: name})
		}
		return s
	}
	for _, a := range f {
		list = append(list, scenario(results.Alone, a))
	}
	for _, a := range f {
		for _, b := range f {
			if race := scenario(results.Race, a, b); a != b {
				race.Sides, race.Reverse = [][]string{{a}, {b}}, b
				list = append(list, race)
			}
		}
	}
	return list
}

func (fakeService) run(t pool.Task) *pool.Outcome {
	survey := &faults.Sweep{Struck: new(faults.Hit)}
	for _, letter := range t.Scenario.Steps[0].Request {
		table := strings.ToLower(string(letter))
		touches := footprint.Of(table, table != string(letter))
		if letter == '?' {
			touches = footprint.Anything()
		}
		stall := faults.SweptFault{Fault: faults.Fault{Kind: "stall", Groups: [][]string{{table}}}, Effect: faults.Stalled}
		survey.OfRequest = append(survey.OfRequest, faults.RequestFault{SweptFault: stall, Key: table, Touches: touches})
		survey.Footprint = footprint.Union(survey.Footprint, touches)
	}
	return &pool.Outcome{Case: t.Case, Outcome: results.Outcome{Sweep: survey}}
}

// races returns each race of a sweep, with the table at which its first request stalls.
func (f fakeService) races(s Scenarios) (all []string) {
	s.List, s.Prunes, s.OutOfTime = f.scenarios(), true, func() bool { return false }
	for o := range s.Worlds(pool.Serial(f.run)) {
		if steps := o.Case.Scenario.Steps; len(steps) == 2 {
			all = append(all, steps[0].Request+"/"+steps[1].Request+" at "+o.Case.Faults[0].Groups[0][0])
		}
	}
	slices.Sort(all)
	return all
}

func TestRequestsOverlapOnlyWhereTheyConflict(t *testing.T) {
	for _, c := range []struct {
		service fakeService
		want    []string
	}{
		{fakeService{"uA", "uB"}, nil},
		{fakeService{"ubA", "uB"}, []string{"uB/ubA at b", "ubA/uB at b"}},
		{fakeService{"A?", "uB"}, []string{"A?/uB at ?", "uB/A? at b", "uB/A? at u"}},
		// Nothing is known of a write that seems to write nothing.
		{fakeService{"u", "B"}, []string{"B/u at b", "u/B at u"}},
	} {
		if got := c.service.races(Scenarios{}); !slices.Equal(got, c.want) {
			t.Errorf("%q has the races %q; want %q", c.service, got, c.want)
		}
	}
}

func TestPairWithAKnownRaceOverlaps(t *testing.T) {
	got := fakeService{"A", "B", "C"}.races(Scenarios{Known: []plan.Anomaly{{Request: "A", With: "C"}}})
	if want := []string{"A/C at a", "C/A at c"}; !slices.Equal(got, want) {
		t.Errorf("the races are %q; want %q", got, want)
	}
}

func TestShardsDivideTheRaces(t *testing.T) {
	const shards = 3
	service := fakeService{"AX", "BX", "Cx", "D", "Ed"}
	var got []string
	for shard := 1; shard <= shards; shard++ {
		own := service.races(Scenarios{Shard: shard, Shards: shards})
		if len(own) == len(service.races(Scenarios{})) {
			t.Errorf("shard %d has all races", shard)
		}
		got = append(got, own...)
	}
	if slices.Sort(got); !slices.Equal(got, service.races(Scenarios{})) {
		t.Errorf("the shards have the races %q; want %q", got, service.races(Scenarios{}))
	}
}

func TestEndingIsSharedOnlyIfNothingHasGoneWrong(t *testing.T) {
	for name, c := range map[string]struct {
		outcome results.Outcome
		serial  results.Serial
		want    bool
	}{
		"a pass":              {want: true},
		"a failure":           {outcome: results.Outcome{Failure: new(results.Failure)}},
		"an accepted failure": {outcome: results.Outcome{Accepted: []results.Accepted{{Occurred: true}}}},
		"a known finding":     {serial: results.Serial{Known: make([]plan.Anomaly, 1)}},
		"a late recovery":     {serial: results.Serial{Late: true}},
	} {
		r := newRequestPlan(1, fakeService{"A"}.scenarios())
		r.quiet, c.serial.Ending, c.outcome.Serial = true, 7, &c.serial
		in := r.injection(r.list[0], 0)
		r.noteEnding(in, &pool.Outcome{Outcome: c.outcome})
		if got := slices.Contains(r.endingsFor(in).Passed, 7); got != c.want {
			t.Errorf("after %s, the ending is shared: %t", name, got)
		}
	}
}
