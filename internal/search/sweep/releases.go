package sweep

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// During a deploy, a stall is worth a world only if it lets the other release in. Several stages may bring the same
// programs together, so each stall meets each program of the other release once.

// mayMeetOtherRelease reports whether that could do anything to the same data during a stall.
func mayMeetOtherRelease(s *results.Scenario, f faults.RequestFault) bool {
	if f.Kind == faults.Hold && !f.Embedded { // releases share no memory
		return false
	}
	return s.HasOvertaking() || f.Replicated && !f.Awaited
}

// stallsOfReleases is stallsAgainst for a race during a deploy.
func (r *requestPlan) stallsOfReleases(race *results.Scenario, first, second *faults.Sweep) []faults.RequestFault {
	hasConflict := race.Overlap == results.SameRows || first.Footprint.Conflicts(second.Footprint)
	if !hasConflict && race.Overlap == results.Apart {
		return nil
	}
	var list []faults.RequestFault
	for _, stall := range stallsAgainst(first, second.Footprint) {
		if r.noteMeetings(race, stall, second.OfRequest) {
			list = append(list, stall)
		}
	}
	if !hasConflict { // the releases may keep the same thing in two places, which any one world shows
		isNoStall := func(f faults.RequestFault) bool { return rankOfRace(race, f) == never }
		list = slices.DeleteFunc(list, isNoStall)
		return list[:min(len(list), 1)]
	}
	return list
}

// noteMeetings notes the calls that a stall lets in, and reports whether it meets any of them for the first time.
func (r *requestPlan) noteMeetings(
	race *results.Scenario, stall faults.RequestFault, calls []faults.RequestFault,
) bool {
	isFirst := false
	for _, call := range calls {
		meeting := fmt.Sprint(race.Steps, stall.Key, isOfNewRelease(race, stall), call.Line, hasOnlyMigrated(race))
		if meetOnlyInDeploy(race, stall, call) && !r.tried[meeting] {
			r.tried[meeting], isFirst = true, true
		}
	}
	return isFirst
}

// meetOnlyInDeploy reports whether two calls may do to each other what they can't in the worlds of one release.
func meetOnlyInDeploy(race *results.Scenario, stall, call faults.RequestFault) bool {
	if hasOnlyMigrated(race) { // the old release may have lost a constraint, and now race with itself
		return true
	}
	if race.Rollout.Server != "" && call.Node == stall.Node {
		// A proxy has given both baselines the same replica, but will give the second request the next one.
		return call.Awaited && call.Replicated
	}
	return isOfNewRelease(race, stall) != isOfNewRelease(race, call)
}

func isOfNewRelease(race *results.Scenario, f faults.RequestFault) bool {
	return slices.Contains(race.Upgraded, f.Node)
}

// hasOnlyMigrated reports whether all nodes that have been upgraded are jobs.
func hasOnlyMigrated(race *results.Scenario) bool { return race.Upgraded == nil }
