package sweep

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/footprint"
)

// surveyOf returns that of a request for which each of some nodes writes one table.
func surveyOf(table string, nodes ...string) *faults.Sweep {
	s := &faults.Sweep{Footprint: footprint.Of(table, true)}
	for _, node := range nodes {
		s.OfRequest = append(s.OfRequest, faults.RequestFault{Node: node, Key: node, Line: node, Touches: s.Footprint})
	}
	return s
}

func TestStallsThatLetTheOtherReleaseIn(t *testing.T) {
	api, both := surveyOf("orders", "api"), surveyOf("orders", "api", "worker")
	for _, test := range []struct {
		name          string
		upgraded      []string
		first, second *faults.Sweep
		want          []string
	}{
		{"one node serves both", []string{"api"}, api, api, nil},
		{"only the first has a worker", []string{"api"}, both, api, []string{"worker"}},
		{"both have one", []string{"api"}, both, both, []string{"api", "worker"}},
		{"no common table", []string{"api"}, both, surveyOf("users", "api", "worker"), nil},
		{"only the schema is new", nil, api, api, []string{"api"}},
	} {
		requests, race := newRequestPlan(0, nil), &results.Scenario{Upgraded: test.upgraded, Overlap: results.Apart}
		race.Rollout = new(plan.Rollout)
		var got []string
		for _, f := range requests.stallsOfReleases(race, test.first, test.second) {
			got = append(got, f.Node)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: the stalls are at %q; want %q", test.name, got, test.want)
		}
		if again := requests.stallsOfReleases(race, test.first, test.second); again != nil {
			t.Errorf("%s: another stage with the same programs gets %d stalls", test.name, len(again))
		}
	}
}
