package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// pairs is what has become of the requests of existing tests.
type pairs struct {
	// leftOut has an entry for any two routes that were tried, in both orders. It says why they were left out, or is
	// empty if they have overlapped.
	leftOut map[[2]string]string
}

func (p *pairs) add(o *pool.Outcome) {
	if !o.Case.Scenario.HasTest() {
		return
	}
	requests := o.Case.Scenario.Requests()
	if len(requests) == 1 {
		return
	}
	if p.leftOut == nil {
		p.leftOut = make(map[[2]string]string)
	}
	a, b := requests[0].Request, requests[1].Request
	if _, known := p.leftOut[[2]string{a, b}]; !known || o.Serial.LeftOut == "" {
		p.leftOut[[2]string{a, b}], p.leftOut[[2]string{b, a}] = o.Serial.LeftOut, o.Serial.LeftOut
	}
}

// count returns how many pairs of one route and of two have overlapped, and names the pairs of two that have not.
func (p *pairs) count() (alike, mixed int, unfit []string) {
	for routes, why := range p.leftOut {
		switch {
		case routes[0] == routes[1] && why == "":
			alike++
		case routes[0] < routes[1] && why == "":
			mixed++
		case routes[0] < routes[1]:
			unfit = append(unfit, routes[0]+" with "+routes[1])
		}
	}
	slices.Sort(unfit)
	return alike, mixed, unfit
}

// Overlapped reports whether the requests of two routes have done so.
func (s *Serial) Overlapped(a, b string) bool {
	why, known := s.pairs.leftOut[[2]string{a, b}]
	return known && why == ""
}

// Races returns what is known of the routes of existing tests, without any findings.
func (s *Serial) Races() results.Races {
	c := s.Comparison
	r := results.Races{Warnings: s.warnings}
	for _, store := range c.Unread {
		r.Warnings = append(slices.Clip(r.Warnings), "not read, and seen only through its effects: "+store)
	}
	for _, subject := range c.Subjects {
		route := results.Route{Name: subject.Name}
		for _, other := range c.Subjects {
			if s.Overlapped(subject.Name, other.Name) {
				route.With = append(route.With, other.Name)
			}
		}
		if !slices.Contains(route.With, route.Name) {
			route.LeftOut = cmp.Or(s.pairs.leftOut[[2]string{route.Name, route.Name}], "the search ended before that")
		}
		r.Routes = append(r.Routes, route)
	}
	return r
}

// CheckedSoFar says which routes a search has checked that has not come to its end.
func (s *Serial) CheckedSoFar() []string {
	const routesAndPairs = 2
	lines := s.linesOfPairs()
	return lines[:min(routesAndPairs, len(lines))]
}

// linesOfPairs says which routes of existing tests were checked, and which were not.
func (s *Serial) linesOfPairs() []string {
	r := s.Races()
	if r.Routes == nil {
		const nothing = "no HTTP request of these tests changed data that Terrella can read, so nothing was checked"
		return safely(append([]string{nothing}, r.Warnings...))
	}
	var checked, leftOut []string
	for _, route := range r.Routes {
		if route.With != nil {
			checked = append(checked, route.Name)
		}
		if route.LeftOut != "" {
			leftOut = append(leftOut, route.Name+" did not overlap with itself, because "+route.LeftOut)
		}
	}
	alike, mixed, unfit := s.pairs.count()
	routes := fmt.Sprintf("%s wrote through %s, and the search checked %d: %s",
		source.Count(s.Comparison.Tests, "test"), source.Count(len(r.Routes), "route"),
		len(checked), strings.Join(checked, ", "))
	lines := []string{
		strings.TrimSuffix(routes, ": "),
		fmt.Sprintf("overlapped: %s of one route, and %s of different routes",
			source.Count(alike, "pair"), source.Count(mixed, "pair")),
	}
	if unfit != nil {
		lines = append(lines, fmt.Sprintf("left out: %s whose requests don't both work from one state: %s",
			source.Count(len(unfit), "pair"), strings.Join(unfit, ", ")))
	}
	return safely(slices.Concat(lines, leftOut, r.Warnings))
}
