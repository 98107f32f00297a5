package runner

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
)

// A bug that needs no fault can't be taken out of a world, so no run of today's program tells it from a second bug
// with the same symptom. Only the past does. So an update of the baseline notes how many values such a failure names
// in one world, and later worlds may name no more.

// enoughWorlds is how many have to show a failure, before an update allows it fewer values than it did.
const enoughWorlds = 16

func (r *Runner) maxValues(file string) int {
	if r.UpdatesBaseline() {
		return 0
	}
	return r.baseline.MaxValues(file)
}

// UpdateMaxValues writes to the baseline how many values its failures may name, if that is being updated. Met has the
// counts of a search with so many worlds, and saved has those of the test's saved failures.
func (r *Runner) UpdateMaxValues(met results.AcceptedCounts, worlds int, saved results.AcceptedCounts) {
	r.t.Helper()
	if !r.UpdatesBaseline() {
		return
	}
	for _, file := range r.baseline.Files() {
		was, now := r.baseline.MaxValues(file), 0
		if faultless := r.faultlessLike(file); faultless != "" {
			most := max(met.Of(file).Values.Max, saved.Of(file).Values.Max)
			now = withMargin(most, met.Of(faultless), worlds)
			if met.Of(faultless).Worlds < enoughWorlds {
				now = max(now, was)
			}
		}
		if now == was {
			continue
		}
		r.changeBaseline(func(b *baseline.File) { b.SetMaxValues(file, now) })
		if was > 0 && now > was { // it may have taken in a second bug
			r.Warn(fmt.Sprintf("changed in %s: %s now covers up to %s instead of %d",
				filepath.ToSlash(r.baselineName()), outside.Line(file), source.Count(now, "value"), was))
		}
	}
}

// faultlessLike returns the known failure that needs no fault and has the symptom of a file, or "". A file with a cause
// is limited beside such a one, since its fault may only have moved that bug to other values.
func (r *Runner) faultlessLike(file string) string {
	f, _ := accept.Read(file) // was read already
	files := r.baseline.Files()
	i := slices.IndexFunc(files, func(name string) bool {
		other, _ := accept.Read(name)
		return accept.NeedsNoFault(other) && samebug.CoversSymptom(results.FailureIn(other), results.FailureIn(f))
	})
	if i < 0 {
		return ""
	}
	return files[i]
}

// withMargin returns a limit for a bug that has named so many values at most. Other seeds may give more, so it adds as
// much as the number has varied.
func withMargin(most int, bug results.AcceptedCount, worlds int) int {
	least := min(bug.Values.Min, most)
	if bug.Worlds <= worlds/2 { // it is a matter of chance, and may strike twice
		least = 0
	}
	return most + (most - least)
}
