package sweep

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
)

// keepShard drops the scenarios of the other shards. All scenarios of the same requests stay together, since they have
// their references in common. These groups go to the shards in turn.
func (r *requestPlan) keepShard(number, count int) {
	if count <= 1 {
		return
	}
	r.foreign = make(map[*results.Scenario]bool)
	groups := make(map[string]int)
	r.list = slices.DeleteFunc(r.list, func(s *results.Scenario) bool {
		group := groupOf(s)
		if _, isKnown := groups[group]; !isKnown {
			groups[group] = len(groups)
		}
		isForeign := groups[group]%count != number-1
		if isForeign && s.Purpose == results.Alone && !s.HasTest() {
			r.foreign[s] = true
			return false
		}
		return isForeign
	})
}

// keepDeploy drops all other scenarios.
func (r *requestPlan) keepDeploy() {
	r.list = slices.DeleteFunc(r.list, func(s *results.Scenario) bool { return s.Rollout == nil })
}

// groupOf keeps a pair of an existing test with its spare ones, and a job with the requests that give it work.
func groupOf(s *results.Scenario) string {
	if s.HasTest() {
		return s.Code
	}
	var requests []string
	for _, step := range s.Requests() {
		requests = append(requests, step.Request)
	}
	slices.Sort(requests)
	return fmt.Sprintf("%q", slices.Compact(requests))
}
