package results

import (
	"cmp"
	"maps"
	"slices"
)

// A Tally counts the values that a known failure names in the worlds of a search.
type Tally struct {
	// Worlds is how many have named any. Fewest and Most are how many values one of those has named.
	Worlds, Fewest, Most int

	worldsByValue map[uint32]int
}

// maxTallied is how many different values a tally keeps. More than that are taken for a matter of chance.
const maxTallied = 64

// Add counts the values of one world.
func (t *Tally) Add(values Values) {
	if len(values) == 0 {
		return
	}
	t.Worlds++
	t.Fewest, t.Most = min(cmp.Or(t.Fewest, len(values)), len(values)), max(t.Most, len(values))
	if t.worldsByValue == nil {
		t.worldsByValue = make(map[uint32]int)
	}
	for _, value := range values {
		if len(t.worldsByValue) <= maxTallied {
			t.worldsByValue[value]++
		}
	}
}

// All returns the values, and in how many worlds the rarest one was named. That is zero if there are too many.
func (t Tally) All() (values Values, rarest int) {
	if t.Worlds == 0 || len(t.worldsByValue) > maxTallied {
		return nil, 0
	}
	return slices.Sorted(maps.Keys(t.worldsByValue)), slices.Min(slices.Collect(maps.Values(t.worldsByValue)))
}
