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
	// MaxValues, unless it is zero, is how many values these failures may name in one world.
	MaxValues int `json:"max_values,omitempty"`
	// Words are those of the signature, which don't count as values.
	Words Values `json:"words,omitempty"`
	// File names the known failure that the waiver is for, if there is one.
	File string `json:"file,omitempty"`
}

// Covers reports whether the waiver is for a failure with some key and values. Earlier is what the failures with that
// key have named before it.
func (w Waiver) Covers(key uint64, named, earlier Values) bool {
	switch {
	case key != w.Key:
		return false
	case len(w.Only) > 0 && !w.Only.Includes(named):
		return false
	}
	return w.MaxValues == 0 || w.Count(earlier.With(named)) <= w.MaxValues
}

// IsLimited reports whether a world can still fail with the waiver's key.
func (w Waiver) IsLimited() bool { return len(w.Only) > 0 || w.MaxValues > 0 }

// Count returns how many values there are among what some failures name.
func (w Waiver) Count(named Values) int { return len(named.With(w.Words)) - len(w.Words) }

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
