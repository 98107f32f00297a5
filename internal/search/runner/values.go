package runner

import (
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
)

// A bug that needs no fault can't be taken out of a world, so no run of today's program tells it from a second bug
// with the same symptom. Only the past does. So an update of the baseline notes which values such a failure names,
// how many in one world, and which in nearly all. It also takes a census. Later worlds have to keep to that.

// Sightings says how the worlds of a search have met the known failures.
type Sightings struct {
	Worlds int
	// IsExhaustive says that there are no other worlds.
	IsExhaustive bool
	// Met counts the failures in those worlds, and Saved those in the runs of the test's saved files.
	Met, Saved results.AcceptedCounts
	// Census has the counts that the search has taken, by the files of their failures.
	Census map[string][]int
}

const (
	// enoughWorlds is how many have to show a failure, before an update trusts what they have not named.
	enoughWorlds = 32
	// usualValue is how many worlds have to name each value. If one is rarer, others may not have shown yet.
	usualValue = 3
)

func (r *Runner) limitOf(file string) results.Limit {
	if r.UpdatesBaseline() {
		return results.Limit{}
	}
	return r.baseline.LimitOf(file)
}

// UpdateLimits writes to the baseline which values its failures may name, if it is being updated.
func (r *Runner) UpdateLimits(s Sightings) {
	r.t.Helper()
	if !r.UpdatesBaseline() {
		return
	}
	steady := sync.OnceValue(func() map[string]results.Values { return search.SteadyValues(pool.Serial(r.host.Run)) })
	for _, file := range r.baseline.Files() {
		was, now := r.baseline.LimitOf(file), results.Limit{}
		if faultless := r.faultlessLike(file); faultless != "" {
			now = results.Limit{Count: s.count(file, faultless, was.Count), Among: s.among(file, was.Among)}
			if now.Among == nil {
				now.Among = s.amongOfFaultless(file, faultless)
			}
		}
		if now.Count > 0 {
			now.Steady, now.Census = steady()[file], was.Census
			if counts := s.Census[file]; counts != nil {
				now.Census = counts
			}
		}
		if now.Equal(was) {
			continue
		}
		r.changeBaseline(func(b *baseline.File) { b.SetLimit(file, now) })
		hasGrown := search.ChangeOf(was.Census, now.Census).IsGrowth()
		if !slices.Contains(r.added, file) && (hasGrown || !was.Includes(now)) { // it may have taken in a second bug
			r.Warn(fmt.Sprintf("changed in %s: %s now covers more values",
				filepath.ToSlash(r.baselineName()), outside.Line(file)))
		}
	}
}

// faultlessLike returns a known failure that needs no fault and fails the check of a file, or "". A file with a cause
// is limited beside such a one, since its fault may only have moved that bug to other values, or given it another name.
func (r *Runner) faultlessLike(file string) string {
	failure, files := failureOf(file), r.baseline.Files()
	i := slices.IndexFunc(files, func(name string) bool {
		other, _ := accept.Read(name)
		return accept.NeedsNoFault(other) && samebug.FailSameCheck(results.FailureIn(other), failure)
	})
	if i < 0 {
		return ""
	}
	return files[i]
}

// count returns how many values the failure of a file may name. Other seeds may give more than these worlds did, so it
// adds as much as the number has varied.
func (s Sightings) count(file, faultless string, was int) int {
	most := max(s.Met.Of(file).Values.Most, s.Saved.Of(file).Values.Most)
	if s.IsExhaustive {
		return most
	}
	usual := s.Met.Of(faultless).Values
	fewest := min(usual.Fewest, most)
	if usual.Worlds <= s.Worlds/2 { // it is a matter of chance, and may strike twice
		fewest = 0
	}
	count := most + (most - fewest)
	if usual.Worlds < enoughWorlds {
		return max(count, was)
	}
	return count
}

// amongOfFaultless returns the values of a failure that needs no fault, if a file has named no
// others. Too few worlds may have met that file to close a list of its own, but it is probably the
// same bug.
func (s Sightings) amongOfFaultless(file, faultless string) results.Values {
	all := s.among(faultless, nil)
	met, rarest := s.Met.Of(file).Values.All()
	saved, _ := s.Saved.Of(file).Values.All()
	if isOpen := s.Met.Of(file).Values.Worlds > 0 && rarest == 0; isOpen || !all.Includes(met.With(saved)) {
		return nil
	}
	return all
}

// among returns all values that the failure of a file may name, or nil if further worlds are likely to name others.
func (s Sightings) among(file string, was results.Values) results.Values {
	met := s.Met.Of(file).Values
	values, rarest := met.All()
	saved, _ := s.Saved.Of(file).Values.All()
	switch {
	case s.IsExhaustive:
		return values
	case met.Worlds >= enoughWorlds && rarest >= usualValue:
		return values.With(saved)
	case was != nil && was.Includes(values): // these worlds say nothing against it
		return was.With(saved)
	}
	return nil
}
