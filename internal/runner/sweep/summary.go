package sweep

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/faults"
	calls "github.com/terrella-go/terrella/internal/hooks/site"
)

// Lines say what a sweep has covered, and what it has not.
func (s *Sweep) Lines() []string {
	if len(s.sites) == 0 {
		return []string{"the sweep has tried nothing, because no node used its disk or the network during a storm"}
	}
	peers, effects := make(map[string]int), make(map[faults.Effect]int)
	struck, later := 0, 0
	for _, at := range s.sites {
		if at.round > s.Faults {
			later++
		}
		if len(at.effects) > 0 {
			struck++
			peers[at.purpose()]++
		}
		for effect := range at.effects {
			effects[effect]++
		}
	}
	lines := []string{
		fmt.Sprintf("the sweep ran %s, with faults at %s%s", source.Count(s.ran, "world"), source.Count(struck, "call site"), list(peers)),
		fmt.Sprintf("the call has failed at %d of them, lost its answer at %d, been cut off by a crash at %d, and stood still at %d",
			effects[faults.Fails], effects[faults.LosesAnswer], effects[faults.Dies], effects[faults.StandsStill]),
	}
	var gaps []string
	if later > 0 {
		gaps = append(gaps, fmt.Sprintf("%s that only a fault leads to (try -sim.sweep=%d)", source.Count(later, "site"), s.Faults+1))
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
func (at *site) purpose() string {
	switch at.Call {
	case calls.Request:
		return "to " + cmp.Or(at.Peer, "an unknown host")
	case calls.Answer:
		return "for answers"
	case calls.Send:
		return "for datagrams"
	}
	return "for files"
}

// list returns counts with their names after a colon, the highest first, or "" if there are none.
func list(counts map[string]int) string {
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
	for i, name := range names {
		names[i] = fmt.Sprint(counts[name], " ", name)
	}
	if len(names) == 0 {
		return ""
	}
	return ": " + strings.Join(names, ", ")
}
