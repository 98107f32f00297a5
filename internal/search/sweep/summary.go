package sweep

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/base/source"
)

// IsEmpty reports whether the sweep has found no call at which it could inject a fault.
func (s *Sweep) IsEmpty() bool { return len(s.planner.sites) == 0 }

// Summary says how large a sweep was, and what it has left out.
func (s *Sweep) Summary() string {
	if s.IsEmpty() {
		return "the sweep has tried nothing, because no node used its disk, network or clock during a storm"
	}
	later, spared := 0, 0
	for _, at := range s.planner.sites {
		if at.round > s.Faults {
			later++
		} else if at.First == nil && at.Later == nil {
			spared++
		}
	}
	var gaps []string
	if later > 0 {
		gaps = append(gaps, fmt.Sprintf("%s that only a fault leads to (try -sim.sweep=%d)",
			source.Count(later, "site"), s.Faults+1))
	}
	if spared > 0 {
		gaps = append(gaps, source.Count(spared, "site")+" where the storm allows no fault")
	}
	if s.missed > 0 {
		gaps = append(gaps, source.Count(s.missed, "fault")+" whose call did not come again")
	}
	if s.thinned {
		gaps = append(gaps, "most of the operations after each fault")
	}
	if s.truncated {
		gaps = append(gaps, "the later calls of a world that has made too many")
	}
	gaps = append(gaps, s.gaps...)
	text := "the sweep ran " + source.Count(s.ran, "world")
	if gaps != nil {
		text += ", and left out " + source.List(gaps)
	}
	return text
}
