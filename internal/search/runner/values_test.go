package runner

import (
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/results"
)

func TestLimitsFollowWhatTheWorldsHaveNamed(t *testing.T) {
	set := func(text string) results.Values { return results.ValuesOf(strings.Fields(text)) }
	for _, c := range []struct {
		name         string
		worlds       map[string]int // by the values that they name
		isExhaustive bool
		was          string
		count        int
		among        string
	}{
		{name: "always the same", worlds: map[string]int{"a b": 40}, count: 2, among: "a b"},
		{name: "some of the same", worlds: map[string]int{"a b": 20, "a": 20}, count: 3, among: "a b"},
		{name: "a rare value", worlds: map[string]int{"a": 40, "b": 1}, count: 1},
		{name: "few worlds fail", worlds: map[string]int{"a": 40, "": 80}, count: 2, among: "a"},
		{name: "few worlds", worlds: map[string]int{"a": 20}, count: 1},
		{name: "few worlds, as before", worlds: map[string]int{"a": 4}, was: "a b", count: 1, among: "a b"},
		{name: "a bug has been fixed", worlds: map[string]int{"a": 40}, was: "a b", count: 1, among: "a"},
		{name: "exhaustive", worlds: map[string]int{"a b": 1, "c": 1}, isExhaustive: true, count: 2, among: "a b c"},
		{name: "no values", worlds: map[string]int{"": 20}},
	} {
		s := Sightings{IsExhaustive: c.isExhaustive}
		for values, worlds := range c.worlds {
			known := results.Accepted{Name: "known", Occurred: true, Values: set(values), MostValues: len(set(values))}
			for range worlds {
				s.Worlds++
				s.Met.Add(&results.Outcome{Accepted: []results.Accepted{known}})
			}
		}
		count, among := s.count("known", "known", 0), s.among("known", set(c.was))
		if count != c.count || !slices.Equal(among, set(c.among)) {
			t.Errorf("%s: the limit is %d among %x; want %d among %x", c.name, count, among, c.count, set(c.among))
		}
	}
}

func TestRareEntryTakesTheValuesOfTheFaultlessOne(t *testing.T) {
	set := func(text string) results.Values { return results.ValuesOf(strings.Fields(text)) }
	for named, want := range map[string]string{"a": "a b", "a c": ""} {
		var s Sightings
		meet := func(file, values string) {
			known := results.Accepted{Name: file, Occurred: true, Values: set(values), MostValues: len(set(values))}
			s.Met.Add(&results.Outcome{Accepted: []results.Accepted{known}})
		}
		for range enoughWorlds {
			meet("faultless", "a b")
		}
		meet("rare", named)
		if got := s.amongOfFaultless("rare", "faultless"); !slices.Equal(got, set(want)) {
			t.Errorf("an entry that has named %s is limited to %x; want %x", named, got, set(want))
		}
	}
}
