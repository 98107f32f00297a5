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
	// Barred has values that the waiver never covers.
	Barred Values `json:"barred,omitempty"`
	// Limit is that of the baseline.
	Limit Limit `json:"limit,omitzero"`
	// Words are those of the signature, which don't count as values.
	Words Values `json:"words,omitempty"`
	// File names the known failure that the waiver is for, if there is one.
	File string `json:"file,omitempty"`
	// GoesOn says that the world even goes past a failed Eventually or a check of package prop, since no world is
	// free of that failure.
	GoesOn bool `json:"goes_on,omitempty"`
}

// A Limit says which values a known failure may name in one world. The zero Limit allows all.
type Limit struct {
	// Count, unless it is zero, is how many there may be.
	Count int `json:"count,omitempty"`
	// Among, unless it is empty, has all that there may be.
	Among Values `json:"among,omitempty"`
	// Steady has the only values that most fault-free worlds may name. No single world can tell that, so the search
	// checks it. It applies only beside a Count.
	Steady Values `json:"steady,omitempty"`
	// Census has how many values the failure's check has named in each of some fixed worlds; see search.TakeCensus.
	Census []int `json:"-"`
}

// IsZero reports whether the limit allows all values.
func (l Limit) IsZero() bool { return l.Count == 0 && len(l.Among) == 0 }

// Includes reports whether the limit allows all that another one does, as far as the two can be compared.
func (l Limit) Includes(other Limit) bool {
	allowsCount := l.Count == 0 || other.Count > 0 && other.Count <= l.Count
	allowsValues := len(l.Among) == 0 || len(other.Among) > 0 && l.Among.Includes(other.Among)
	allowsSteady := l.Count == 0 || l.Steady.Includes(other.Steady)
	return allowsCount && allowsValues && allowsSteady
}

// Equal reports whether two limits are the same.
func (l Limit) Equal(other Limit) bool {
	hasSameValues := slices.Equal(l.Among, other.Among) && slices.Equal(l.Steady, other.Steady)
	return l.Count == other.Count && hasSameValues && slices.Equal(l.Census, other.Census)
}

func (l Limit) allows(values Values) bool {
	if l.Count > 0 && len(values) > l.Count {
		return false
	}
	return len(l.Among) == 0 || l.Among.Includes(values)
}

// Covers reports whether the waiver is for a failure with some key and values. Earlier is what the failures with that
// key have named before it.
func (w Waiver) Covers(key uint64, named, earlier Values) bool {
	switch {
	case key != w.Key:
		return false
	case len(w.Only) > 0 && !w.Only.Includes(named):
		return false
	case slices.ContainsFunc(named, w.Barred.has):
		return false
	}
	return w.Limit.allows(earlier.With(named).Without(w.Words))
}

// IsLimited reports whether a world can still fail with the waiver's key.
func (w Waiver) IsLimited() bool { return len(w.Only) > 0 || !w.Limit.IsZero() }

// Values is the set of what failures name. It holds sorted digests, since a value may be a secret.
type Values []uint32

// ValuesOf returns the set of some texts. Baselines store these digests, so they must not change.
func ValuesOf(texts []string) Values {
	var digests Values
	for _, text := range texts {
		sum := fnv.New32a()
		sum.Write([]byte(text))
		digests = append(digests, sum.Sum32())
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

// Without returns the values that another set lacks.
func (v Values) Without(others Values) Values { return slices.DeleteFunc(slices.Clone(v), others.has) }

// Within returns the values that another set has too.
func (v Values) Within(others Values) Values { return v.Without(v.Without(others)) }

// Includes reports whether the set has all values of another.
func (v Values) Includes(others Values) bool {
	return !slices.ContainsFunc(others, func(value uint32) bool { return !v.has(value) })
}

func (v Values) has(value uint32) bool {
	_, found := slices.BinarySearch(v, value)
	return found
}
