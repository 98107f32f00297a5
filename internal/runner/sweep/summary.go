package sweep

import (
	"cmp"
	"fmt"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/hooks/site"
)

// Lines say what a sweep has covered, and what it has not.
func (s *Sweep) Lines() []string {
	if len(s.sites) == 0 {
		return []string{"the sweep has tried nothing, because no node used its disk or the network during a storm"}
	}
	purposes, effects := make(map[string]int), make(map[faults.Effect]int)
	struck, later := 0, 0
	for _, at := range s.sites {
		if at.round > s.Faults {
			later++
		}
		if len(at.effects) > 0 {
			struck++
			purposes[at.purpose()]++
		}
		for effect := range at.effects {
			effects[effect]++
		}
	}
	lines := []string{
		fmt.Sprintf("the sweep ran %s, with faults at %s", source.Count(s.ran, "world"), source.Count(struck, "call site")),
		fmt.Sprintf("the call has failed at %d of them, lost its answer at %d, "+
			"been cut off by a crash at %d, and stood still at %d",
			effects[faults.Fails], effects[faults.LosesAnswer], effects[faults.Dies], effects[faults.StandsStill]),
	}
	if struck > 0 {
		lines[0] += ": " + source.ByFrequency(purposes)
	}
	var gaps []string
	if later > 0 {
		gaps = append(gaps, fmt.Sprintf("%s that only a fault leads to (try -sim.sweep=%d)",
			source.Count(later, "site"), s.Faults+1))
	}
	if spared := len(s.sites) - struck - later; spared > 0 {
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
	if gaps != nil {
		lines = append(lines, "the sweep has left out "+source.List(gaps))
	}
	return lines
}

// purpose says what the calls of a site are for.
func (at *target) purpose() string {
	switch at.Call {
	case site.Request:
		return "to " + cmp.Or(at.Peer, "an unknown host")
	case site.Answer:
		return "for answers"
	case site.Send:
		return "for datagrams"
	}
	return "for files"
}
