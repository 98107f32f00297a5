package compare

import (
	"math/big"
	"slices"
	"strings"
	"time"
)

// A level says how much of a value is compared. The package comment describes the levels.
type level uint8

const (
	exact level = iota
	patterned
	relative
	unordered
	opaque
	leftOut
)

// A rule says how the values of a column or a cell are compared.
type rule struct {
	level level
	pattern
	// head and tail are how many chunks at the beginning and at the end of an opaque value are compared all the same.
	head, tail int
	// between has the chunks that all values have in the same places between those.
	between []string
	// isNeverEmpty says that the empty text is no such value, as NULL is none.
	isNeverEmpty bool
	// hasVaried says that requests have left different values in a cell, and that an idle system leaves it alone.
	hasVaried bool

	// These are set only for columns.
	unlinked bool // its ids lead to other rows from run to run
	anyTime  bool // its times vary by more than the delays explain
	optional bool // some runs replace its value, and others don't
	// extensions has the amounts by which runs have moved its times. One is true if no later request has moved them
	// further, which shows that they are computed from the earlier ones, and not from the clock.
	extensions map[time.Duration]bool
}

// A pattern finds the ids and the times among the words of a value.
type pattern struct {
	// constant has the words that neither the random bytes nor the clock have changed.
	constant map[string]bool
	// unexplained has those among them that differ between variations all the same.
	unexplained map[string]bool
	// Any other word is an id if it has at least idLength bytes. That is 0 if there are no ids.
	idLength int
	// foreign has letters that none of the ids has had, although they would have if their alphabet had them.
	foreign string
	roots
	// hasUnixTimes says that numbers have moved with the clock.
	hasUnixTimes bool
}

// Blank stands in a row for what may vary.
const Blank = "…"

// A value has the new and the old text of a cell. The field was is empty in an inserted row.
type value struct{ text, was string }

// mask returns a value as it is compared, and the ids that it has left out.
func (r *rule) mask(v value, start time.Time) (masked string, ids []string) {
	switch r.level {
	case exact:
		return v.text, nil
	case relative:
		return v.increase(), nil
	case leftOut:
		return Blank, nil
	}
	if r.isNeverEmpty && v.text == "" {
		return "", nil
	}
	if r.level == opaque && r.head+r.tail+len(r.between) == 0 {
		return Blank, nil
	}
	masked, ids = r.apply(v.text, start)
	switch r.level {
	case unordered:
		return strings.Join(slices.Sorted(slices.Values(chunksOf(masked))), " "), ids
	case opaque:
		return r.withoutMiddle(masked), nil
	}
	return masked, ids
}

// apply returns a text with a Blank for each time and each id, and the ids.
func (p pattern) apply(text string, start time.Time) (masked string, ids []string) {
	var b strings.Builder
	done := 0
	for at, word := range p.words(text) {
		switch {
		case p.constant[word], isZeroTime(word), isZeroID(word):
			continue
		case p.isTime(word, start):
		case p.idLength > 0 && len(word) >= p.idLength && !strings.ContainsAny(word, p.foreign):
			ids = append(ids, word)
		default:
			continue
		}
		b.WriteString(text[done:at] + Blank)
		done = at + len(word)
	}
	return b.String() + text[done:], ids
}

func (p pattern) isTime(word string, start time.Time) bool {
	if isNumber(word) && !p.hasUnixTimes {
		return false
	}
	return isTime(word, start)
}

func chunksOf(text string) (all []string) {
	for _, chunk := range chunks(text) {
		all = append(all, chunk)
	}
	return all
}

// withoutMiddle leaves of a text its first and its last chunks, and those that it should have between them. With a head
// of 2 and a tail of 1, "your code: 4821, thanks" becomes "your code…thanks".
func (r *rule) withoutMiddle(text string) string {
	var starts, ends []int
	for at, chunk := range chunks(text) {
		starts, ends = append(starts, at), append(ends, at+len(chunk))
	}
	if len(starts) < r.head+r.tail {
		return text
	}
	before, after := "", ""
	if r.head > 0 {
		before = text[:ends[r.head-1]]
	}
	if r.tail > 0 {
		after = text[starts[len(starts)-r.tail]:]
	}
	found := 0
	for _, chunk := range chunks(text[len(before) : len(text)-len(after)]) {
		if found < len(r.between) && chunk == r.between[found] {
			found++
		}
	}
	if found == 0 {
		return before + Blank + after
	}
	return before + Blank + strings.Join(r.between[:found], " ") + Blank + after
}

// isAmount reports whether a number has replaced another one.
func (v value) isAmount() bool { return v.text != v.was && isNumber(v.text) && isNumber(v.was) }

// increase returns a text such as "…-2" for a number that has changed, and any other value as it is.
func (v value) increase() string {
	now, was := parseNumber(v.text), parseNumber(v.was)
	if now == nil || was == nil {
		return v.text
	}
	by := now.Sub(now, was)
	digits, _ := by.FloatPrec()
	if by.Sign() >= 0 {
		return Blank + "+" + by.FloatString(digits)
	}
	return Blank + by.FloatString(digits)
}

// parseNumber returns nil unless a text is a decimal number.
func parseNumber(text string) *big.Rat {
	if !isNumber(text) {
		return nil
	}
	n, _ := new(big.Rat).SetString(text)
	return n
}
