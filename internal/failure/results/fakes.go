package results

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
)

// A Fake says what programs have asked of a node that plays somebody else's service.
type Fake struct {
	Name   string `json:"name"`
	Called bool   `json:"called,omitempty"`
	// EmptyReads are the routes that only read, and have got an empty object for lack of a sample.
	EmptyReads []string `json:"empty_reads,omitempty"`
	// NotFound are the routes that a login provider does not know.
	NotFound []string `json:"not_found,omitempty"`
}

// Fakes has one entry for each name.
type Fakes []Fake

// Add adds the fakes of another world.
func (all *Fakes) Add(more Fakes) {
	for _, f := range more {
		i := slices.IndexFunc(*all, func(known Fake) bool { return known.Name == f.Name })
		if i < 0 {
			i = len(*all)
			*all = append(*all, Fake{Name: f.Name})
		}
		sum := &(*all)[i]
		sum.Called = sum.Called || f.Called
		sum.EmptyReads = withRoutes(sum.EmptyReads, f.EmptyReads)
		sum.NotFound = withRoutes(sum.NotFound, f.NotFound)
	}
}

// withRoutes keeps only the first routes in sorted order, since each world may bring new paths.
func withRoutes(routes, more []string) []string {
	const maxRoutes = 8
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(routes, more))))
	return all[:min(len(all), maxRoutes)]
}

// Warnings returns a sentence for each fake that may have kept the worlds from checking something.
func (all Fakes) Warnings(worlds int) (warnings []string) {
	add := func(format string, args ...any) {
		warnings = append(warnings, outside.Line(fmt.Sprintf(format, args...)))
	}
	for _, f := range all {
		if !f.Called {
			add("the fake %s got no request in %s, so no code that calls it was checked",
				f.Name, source.Count(worlds, "world"))
		}
		if len(f.EmptyReads) > 0 {
			add("the fake %s responded to %s with an empty object; give it a sample by services.Response",
				f.Name, source.List(f.EmptyReads))
		}
		if len(f.NotFound) > 0 {
			add("the login provider %s responded to %s with 404; give it a sample by services.Response",
				f.Name, source.List(f.NotFound))
		}
	}
	return warnings
}
