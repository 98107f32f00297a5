package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/worker"
)

// sites counts the faults that storms have aimed at the call sites of a program.
type sites struct {
	names map[uint64]string
	met   map[string]map[uint64]bool // by the kind of fault
}

func (s *sites) add(list []worker.Site) {
	for _, site := range list {
		if s.names == nil {
			s.names, s.met = make(map[uint64]string), make(map[string]map[uint64]bool)
		}
		s.names[site.ID] = site.Name
		for _, kind := range site.Met {
			if s.met[kind] == nil {
				s.met[kind] = make(map[uint64]bool)
			}
			s.met[kind][site.ID] = true
		}
	}
}

// mostSpared limits the list of sites that have met no fault.
const mostSpared = 10

// text says how many sites have met which faults, and names those that have met none.
func (s *sites) text(test string) string {
	if len(s.names) == 0 {
		return ""
	}
	spared, kinds := maps.Clone(s.names), make(map[string]int)
	for kind, ids := range s.met {
		kinds[kind] = len(ids)
		maps.DeleteFunc(spared, func(id uint64, _ string) bool { return ids[id] })
	}
	head := "sim: " + test + ": "
	text := fmt.Sprintf("%sfaults were injected at %d of %s", head, len(s.names)-len(spared),
		source.Count(len(s.names), "call site"))
	if len(kinds) > 0 {
		text += "; sites for each kind: " + source.ByFrequency(kinds)
	}
	text += "\n"
	// A change that meets no fault matters more than a read.
	reads := func(name string) bool {
		call, _, _ := strings.Cut(name, " ")
		return call == "open" || call == "read" || call == "receive"
	}
	names := slices.Compact(slices.Sorted(maps.Values(spared)))
	names = slices.Concat(slices.DeleteFunc(slices.Clone(names), reads),
		slices.DeleteFunc(names, func(name string) bool { return !reads(name) }))
	for _, name := range names[:min(len(names), mostSpared)] {
		text += head + "no fault at: " + name + "\n"
	}
	if len(names) > mostSpared {
		text += fmt.Sprintf("%sno fault at: %d more\n", head, len(names)-mostSpared)
	}
	return text
}
