// Package suite chooses which requests of a package's existing tests are worth overlapping.
//
// Each test runs once to list its requests. If some of these requests run code that is new, it runs again, and the
// stores are read around them. Each request that changes stored data then overlaps with itself, and with the other
// requests of its test that touch the same rows, or that its route refuses after it. A pair of code paths gets one such
// pair of requests, and a few spare ones in case that does not work serially. So more tests of the same routes add no
// worlds.
//
// Like package serial, it runs no world, and returns the scripts that it lacks.
package suite

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/protocol"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial"
)

// maxTries is how many pairs of requests a pair of code paths gets, with the spare ones.
const maxTries = 3

// These are the lowest statuses of HTTP that mean a failure, and one of the server.
const firstError, firstServerError = 400, 500

// A Suite has the tests of one package.
type Suite struct {
	Tests []string
	// LookUp returns nil for a script that has not run.
	LookUp func(serial.Script) *serial.Reference
	// Listed has the routes of the baseline, which keep their names.
	Listed []string

	done   int // tests
	routes routes
	// names has the route of each code, once the survey is done.
	names map[string]string
	// measured counts the requests of each code around which the stores were read, and writes has their tables.
	measured map[string]int
	writes   map[string][]string
	// met counts the measured tests that have both codes of a pair, and tries counts its pairs of requests.
	met, tries map[[2]string]int
	pairs      []pair
	// accepted has the shapes of the requests that succeeded, if their method is meant to change data.
	accepted map[string]bool
	warnings []string
	needs    needs
	unread   []string
}

// A pair has two requests of one test, which stands still before the first. They may be the same.
type pair struct {
	test         string
	first, other *serial.Request
	isSpare      bool
}

// codesOf tells a request that overlaps with itself from two with the same code, which may change other columns.
func codesOf(a, b *serial.Request) [2]string {
	if a != b && codeOf(a) == codeOf(b) {
		return [2]string{codeOf(a), "another"}
	}
	return [2]string{min(codeOf(a), codeOf(b)), max(codeOf(a), codeOf(b))}
}

// Survey goes through the tests, and returns the next script that it lacks. It returns nil when it is done.
func (s *Suite) Survey() (missing []serial.Script) {
	if s.measured == nil {
		s.measured, s.writes = make(map[string]int), make(map[string][]string)
		s.met, s.tries = make(map[[2]string]int), make(map[[2]string]int)
		s.accepted = make(map[string]bool)
	}
	for ; s.done < len(s.Tests); s.done++ {
		test := s.Tests[s.done]
		listing := s.LookUp(serial.ListingOf(test))
		if listing == nil {
			return []serial.Script{serial.ListingOf(test)}
		}
		candidates := s.candidates(listing.Requests)
		refusals := refusalsIn(listing.Requests, candidates)
		if s.hasNews(candidates) || slices.ContainsFunc(refusals, s.mayTry) {
			script := serial.Script{Pair: serial.Pair{Test: test}, Ending: serial.Measuring}
			for _, r := range candidates {
				script.Measure = append(script.Measure, r.ID)
			}
			measurement := s.LookUp(script)
			if measurement == nil {
				return []serial.Script{script}
			}
			s.addPairs(test, s.addEffects(candidates, measurement), refusals)
		}
		for _, r := range candidates {
			s.routes.add(r)
		}
		for _, r := range listing.Requests {
			if r.Status < firstError && !protocol.IsSafeMethod(r.Method) && !r.IsQuery {
				s.accepted[withMutation(patternOrShape(&r), &r)] = true
			}
		}
		s.needs.add(listing)
		if listing.Failure != "" {
			s.warnings = append(s.warnings, fmt.Sprintf("%s did not pass in a world, after %s: %s",
				test, source.Count(len(listing.Requests), "request"), listing.Failure))
		}
	}
	s.names = s.routes.names(s.Listed)
	return nil
}

// Progress returns how many tests the survey has finished.
func (s *Suite) Progress() int { return s.done }

// candidates returns the requests of a test that may have changed stored data.
func (s *Suite) candidates(all []serial.Request) (list []*serial.Request) {
	own := make(map[string]int)
	for i := range all {
		r, code := &all[i], codeOf(&all[i])
		chances := maxTries
		if protocol.IsSafeMethod(r.Method) {
			chances = 1
		}
		onlyReads := s.writes[code] == nil && s.measured[code] >= chances
		isRepeatedRead := chances == 1 && s.writes[code] == nil && own[code] > 0
		if r.Code != "" && r.Status < firstError && !onlyReads && !isRepeatedRead {
			list = append(list, r)
			own[code]++
		}
	}
	return list
}

// refusalsIn returns each refused request of a test, after the latest candidate of its route. That one may have reached
// a limit, such as the last seat, and then the two are the best pair of all.
func refusalsIn(all []serial.Request, candidates []*serial.Request) (list []pair) {
	latest := make(map[string]*serial.Request)
	for i := range all {
		r := &all[i]
		// A middleware may refuse a request before its router has seen it, so the shape counts too.
		shape := withMutation(r.Handler+" "+Shape(r.Method, r.Target), r)
		pattern := withMutation(r.Handler+" "+patternOrShape(r), r)
		before := cmp.Or(latest[shape], latest[pattern])
		switch {
		case protocol.IsSafeMethod(r.Method), r.Code == "": // it has not looked at any data
		case slices.Contains(candidates, r):
			latest[shape], latest[pattern] = r, r
		case isRefused(r) && before != nil:
			list = append(list, pair{first: before, other: r})
		}
	}
	return list
}

func isRefused(r *serial.Request) bool { return r.Status >= firstError && r.Status < firstServerError }

func (s *Suite) mayTry(p pair) bool { return s.tries[codesOf(p.first, p.other)] < maxTries }

// routeOf returns the route of one of a pair's requests. A refused one has run less code than its route has.
func (s *Suite) routeOf(p pair, r *serial.Request) string {
	if isRefused(r) {
		r = p.first
	}
	return s.names[codeOf(r)]
}

// hasNews reports whether some requests have a pair of code paths that too few tests have had.
func (s *Suite) hasNews(requests []*serial.Request) bool {
	for i, a := range requests {
		if slices.ContainsFunc(requests[i:], func(b *serial.Request) bool { return s.met[codesOf(a, b)] < maxTries }) {
			return true
		}
	}
	return false
}

// addEffects notes what the requests changed in a measurement, and returns the requests that had an effect.
func (s *Suite) addEffects(requests []*serial.Request, measurement *serial.Reference) (writes []*serial.Request) {
	s.unread = distinct(slices.Concat(s.unread, measurement.Unread))
	met := make(map[[2]string]bool)
	for i, r := range requests {
		for _, other := range requests[i:] {
			met[codesOf(r, other)] = true
		}
		s.measured[codeOf(r)]++
		k := slices.IndexFunc(measurement.Requests, func(measured serial.Request) bool { return measured.ID == r.ID })
		if k < 0 || measurement.Requests[k].Effect == nil {
			continue
		}
		write := *r
		write.Effect = measurement.Requests[k].Effect
		s.writes[codeOf(r)] = distinct(slices.Concat(s.writes[codeOf(r)], write.Effect.Tables))
		writes = append(writes, &write)
	}
	for codes := range met {
		s.met[codes]++
	}
	return writes
}

// addPairs pairs up the writes of one test. Neighbours come first, since they are likeliest to work from one state.
func (s *Suite) addPairs(test string, writes []*serial.Request, refusals []pair) {
	add := func(first, other *serial.Request) {
		if codes := codesOf(first, other); s.tries[codes] < maxTries {
			s.pairs = append(s.pairs, pair{test, first, other, s.tries[codes] > 0})
			s.tries[codes]++
		}
	}
	began := len(s.pairs)
	for _, r := range writes {
		add(r, r)
	}
	for _, p := range refusals {
		if i := slices.IndexFunc(writes, func(r *serial.Request) bool { return r.ID == p.first.ID }); i >= 0 {
			add(writes[i], p.other)
		}
	}
	for distance := 1; distance < len(writes); distance++ {
		for i, later := range writes[distance:] {
			earlier := writes[i]
			isRepeat := codeOf(earlier) == codeOf(later) && earlier.Target == later.Target &&
				bytes.Equal(earlier.Body, later.Body)
			if isRepeat || !touchSameRows(earlier.Effect, later.Effect) {
				continue
			}
			if earlier.Handler == later.Handler {
				add(earlier, later)
			}
			add(later, earlier)
		}
	}
	slices.SortStableFunc(s.pairs[began:], func(a, b pair) int { // so that one run of the test can serve them all
		return cmp.Compare(slices.Index(writes, a.first), slices.Index(writes, b.first))
	})
}

// Scenarios returns all that are worth a sweep, once the survey is done.
func (s *Suite) Scenarios() (list []results.Scenario) {
	for i, p := range s.breadthFirst() {
		add := func(purpose results.Purpose, a, b *serial.Request, start plan.Start) {
			named := plan.Scenario{Steps: []plan.Step{
				{Start: plan.Setup, Test: p.test, Sent: p.first.ID}, s.step(p, a, plan.Afterwards), s.step(p, b, start),
			}}
			list = append(list, results.Scenario{
				Scenario: named, Purpose: purpose, Settle: serial.PairSettle, Pair: i + 1, IsSpare: p.isSpare,
				Subjects: distinct([]string{s.routeOf(p, a), s.routeOf(p, b)}),
				Opening:  fmt.Sprint(len(list)), Code: fmt.Sprint(codesOf(a, b)),
			})
		}
		add(results.Race, p.first, p.other, plan.Overtaking)
		if p.other != p.first {
			add(results.Race, p.other, p.first, plan.Overtaking)
		}
		add(results.AtOnce, p.first, p.other, plan.Together)
		if p.other == p.first {
			add(results.Alone, p.first, p.first, plan.Afterwards)
			alone := &list[len(list)-1]
			alone.Steps = alone.Steps[:2]
		}
	}
	return list
}

// breadthFirst orders the pairs for a search that may be interrupted. Each route overlaps with itself first, and then
// with other routes. The further code paths of the same routes come last. A spare pair still follows the pair that it
// replaces.
func (s *Suite) breadthFirst() []pair {
	const oneRoute, twoRoutes, furtherPaths = 0, 1, 2
	ranks := make(map[[2]string]int)    // by codes
	hasPair := make(map[[2]string]bool) // by routes
	for _, p := range s.pairs {
		if p.isSpare {
			continue
		}
		a, b := s.routeOf(p, p.first), s.routeOf(p, p.other)
		routes, rank := [2]string{min(a, b), max(a, b)}, twoRoutes
		if hasPair[routes] {
			rank = furtherPaths
		} else if a == b {
			rank = oneRoute
		}
		hasPair[routes] = true
		ranks[codesOf(p.first, p.other)] = rank
	}
	return slices.SortedStableFunc(slices.Values(s.pairs), func(a, b pair) int {
		return ranks[codesOf(a.first, a.other)] - ranks[codesOf(b.first, b.other)]
	})
}

func (s *Suite) step(p pair, r *serial.Request, start plan.Start) plan.Step {
	route := s.routeOf(p, r)
	isOtherValue := r != p.first && route == s.names[codeOf(p.first)]
	return plan.Step{Request: route, Sent: r.ID, Start: start, OtherValue: isOtherValue}
}

// Summary says what the scenarios compare, once the survey is done.
func (s *Suite) Summary() *results.Comparison {
	c := &results.Comparison{Unread: s.unread, Tests: len(s.Tests)}
	c.Warnings = slices.Concat(s.warnings, s.needs.advice())
	tables := make(map[string][]string)
	for code, written := range s.writes {
		tables[s.names[code]] = distinct(slices.Concat(tables[s.names[code]], written))
		c.Changed = distinct(slices.Concat(c.Changed, written))
	}
	c.Tables = c.Changed
	for _, route := range slices.Sorted(maps.Keys(tables)) {
		c.Subjects = append(c.Subjects, results.Subject{Name: route, Writes: tables[route]})
	}
	if idle := s.withoutEffect(); idle != nil {
		c.Warnings = append(slices.Clip(c.Warnings), "not checked, since they changed no data that Terrella can read: "+
			strings.Join(idle, ", "))
	}
	return c
}

// withoutEffect returns the shapes of the accepted requests that belong to no route that writes.
func (s *Suite) withoutEffect() (shapes []string) {
	var writing []string
	for code := range s.writes {
		writing = append(writing, s.routes.ownName(code))
	}
	for _, shape := range slices.Sorted(maps.Keys(s.accepted)) {
		if !slices.ContainsFunc(writing, func(route string) bool { return matches(route, shape) }) {
			shapes = append(shapes, shape)
		}
	}
	return shapes
}
