package engine

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// The hours after the final request take most of a world's time. So a world of a sweep leaves them out if an equal
// world has passed them. Worlds are equal if they have the same responses and data (serial.Spec.Likeness), the same
// faults and calls (faults.Planner.Likeness), the same restarts, and if the user's code has taken the same branches.
// Only the last shows a retry that waits in a timer.

func (c serialControl) MayShareEnding() bool {
	return c.w.serial.endings != nil && c.w.injector.Count() > 0
}

func (c serialControl) SharesEnding(likeness string) bool {
	w, out := c.w, &c.w.serial.outcome
	kernel.Outside(func() {
		ofCalls := w.injector.Surveyor.Planner().Likeness(w.serial.endings.Routine)
		if ofCalls == "" {
			return
		}
		sum := sha256.New()
		fmt.Fprintln(sum, likeness, ofCalls, usersBranches(coverage.Branches.SinceRestart))
		for _, n := range w.nodes.All() {
			fmt.Fprintln(sum, n.Name, n.Incarnation())
		}
		out.Ending = binary.BigEndian.Uint64(sum.Sum(nil))
		out.SharesEnding = slices.Contains(w.serial.endings.Passed, out.Ending)
	})
	return out.SharesEnding
}

// usersBranches returns the lines of those branches that are in the user's code.
func usersBranches(taken iter.Seq[kernel.Branch]) (names []string) {
	for b := range taken {
		if name := site.OwnLine(uintptr(b)); name != "" {
			names = append(names, name)
		}
	}
	slices.Sort(names) // one line may have several
	return names
}
