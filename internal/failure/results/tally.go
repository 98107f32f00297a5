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

const (
	// maxTallied is how many different values a tally keeps.
	maxTallied = 1 << 16
	// maxListed is how many of them it lists. More than that are taken for a matter of chance.
	maxListed = 64
)

// Add counts the values of one world. Count is the most that one of its runs has named.
func (t *Tally) Add(values Values, count int) {
	if len(values) == 0 {
		return
	}
	t.Worlds++
	t.Fewest, t.Most = min(cmp.Or(t.Fewest, count), count), max(t.Most, count)
	if t.worldsByValue == nil {
		t.worldsByValue = make(map[uint32]int)
	}
	for _, value := range values {
		if t.worldsByValue[value] > 0 || len(t.worldsByValue) < maxTallied {
			t.worldsByValue[value]++
		}
	}
}

// All returns the values, and in how many worlds the rarest one was named. That is zero if there are too many.
func (t Tally) All() (values Values, rarest int) {
	if t.Worlds == 0 || len(t.worldsByValue) > maxListed {
		return nil, 0
	}
	return slices.Sorted(maps.Keys(t.worldsByValue)), slices.Min(slices.Collect(maps.Values(t.worldsByValue)))
}

// NamedBy returns the values that at least so many worlds have named.
func (t Tally) NamedBy(worlds int) Values {
	isRarer := func(value uint32) bool { return t.worldsByValue[value] < worlds }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.worldsByValue)), isRarer)
}
