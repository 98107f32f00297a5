package results

import (
	"hash/fnv"
	"slices"
	"strings"
	"unicode"
)

// A Waiver lets a world go past the failures of one check that have one signature.
type Waiver struct {
	// Key is [Failure.Key].
	Key uint64 `json:"key"`
	// Only, unless it is empty, limits the waiver to the failures that name no other values.
	Only Values `json:"only,omitempty"`
}

// Covers reports whether the waiver is for a failure with some key and values.
func (w Waiver) Covers(key uint64, named Values) bool {
	return key == w.Key && (len(w.Only) == 0 || w.Only.Includes(named))
}

// Values is the set of what failures name. It holds sorted digests, since a value may be a secret.
type Values []uint64

// ValuesOf returns the set of some texts.
func ValuesOf(texts []string) Values {
	var digests Values
	for _, text := range texts {
		sum := fnv.New64a()
		sum.Write([]byte(text))
		digests = append(digests, sum.Sum64())
	}
	return digests.With(nil)
}

// ValuesIn returns the set of the words and numbers of a message.
func ValuesIn(message string) Values {
	return ValuesOf(strings.FieldsFunc(message, func(r rune) bool {
		return unicode.IsSpace(r) || strings.ContainsRune(",;()[]{}", r)
	}))
}

// With returns the union of two sets.
func (v Values) With(others Values) Values {
	all := slices.Concat(v, others)
	slices.Sort(all)
	return slices.Compact(all)
}

// Includes reports whether the set has all values of another.
func (v Values) Includes(others Values) bool {
	return !slices.ContainsFunc(others, func(value uint64) bool {
		_, found := slices.BinarySearch(v, value)
		return !found
	})
}
