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
	isNew := func(f faults.RequestFault) bool { return slices.Contains(race.Upgraded, f.Node) }
	hasOnlyMigrated := race.Upgraded == nil // the old release may have lost a constraint, and now race with itself
	var list []faults.RequestFault
	for _, f := range stallsAgainst(first, second.Footprint) {
		isUntried := false
		for _, other := range second.OfRequest {
			// A proxy has given both baselines the same replica, but will give the second request the next one.
			isBalanced := race.Rollout.Server != "" && other.Node == f.Node && other.Awaited && other.Replicated
			meeting := fmt.Sprint(race.Steps, f.Key, isNew(f), other.Line, hasOnlyMigrated)
			if (isNew(f) != isNew(other) || isBalanced || hasOnlyMigrated) && !r.tried[meeting] {
				r.tried[meeting], isUntried = true, true
			}
		}
		if isUntried {
			list = append(list, f)
		}
	}
	if !hasConflict { // the releases may keep the same thing in two places, which any one world shows
		isNoStall := func(f faults.RequestFault) bool { return rankOfRace(race, f) == never }
		list = slices.DeleteFunc(list, isNoStall)
		return list[:min(len(list), 1)]
	}
	return list
}
