package paths

import (
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
)

const (
	// minPairs is how many values have to confirm that a column holds aliases. Two are enough for long ids.
	minPairs = 3
	// maxRounds limits the search. Each round finds the aliases that appear beside those of the round before.
	maxRounds = 24
)

// An aliasSearch works out which parts of a run are about which values.
type aliasSearch struct {
	*vocabulary
	about map[*part][]string
	// valueOf has the value for each name that is not a number. Such names match wherever they appear.
	valueOf map[string]string
	// A column defines the family of the numbers that it pairs with values. Other columns may use that family.
	families      []*family
	defines, uses map[*column]*family

	// The results are where the aliases appear, and for each value the tokens that have introduced its aliases.
	found    []sighting
	pairings map[string][]*token
}

// findAliases starts from the sightings of some values, and finds where else those values are.
func findAliases(v *vocabulary, seen []sighting) *aliasSearch {
	a := &aliasSearch{
		vocabulary: v,
		about:      make(map[*part][]string),
		valueOf:    make(map[string]string),
		defines:    make(map[*column]*family),
		uses:       make(map[*column]*family),
		pairings:   make(map[string][]*token),
	}
	for _, s := range seen {
		if s.part != nil && !slices.Contains(a.about[s.part], s.value) {
			a.about[s.part] = append(a.about[s.part], s.value)
		}
		if s.column != nil { // The values are numbers themselves.
			a.define(s.column, s.value, s.value, s.item.Event)
		} else {
			a.valueOf[s.value] = s.value
		}
	}
	// The argument of a read is often a cursor, which names the previous value. So such columns are paired last.
	inRead := func(c *column) bool { return c.sample().OnlyReads() }
	columns := append(slices.DeleteFunc(slices.Clone(v.columns), inRead), flow.Filter(v.columns, inRead)...)
	for range maxRounds {
		before := len(a.found)
		for _, c := range columns {
			a.pair(c)
		}
		for _, c := range v.columns {
			a.matchByLabel(c)
		}
		if len(a.found) > before {
			continue
		}
		// All that is certain has been found, so the families may now compete for a column without a telling label.
		c, f := a.nextByFlow()
		if f == nil {
			break
		}
		a.uses[c] = f
		a.apply(f, c)
	}
	return a
}

// subject returns the one value that a part is about, or else the one that its partner is about. It returns "" if there
// is no value, or if there are several.
func (a *aliasSearch) subject(p *part) string {
	values := a.about[p]
	if len(values) == 0 {
		values = a.about[p.partner]
	}
	if len(values) != 1 {
		return ""
	}
	return values[0]
}

// mark notes that a token stands for a value.
func (a *aliasSearch) mark(t *token, value string) {
	if !slices.Contains(a.about[t.part], value) {
		a.about[t.part] = append(a.about[t.part], value)
		a.found = append(a.found, t.sightingOf(value))
	}
}

// pair takes the tokens of a column as aliases, if they and the values beside them correspond one to one.
func (a *aliasSearch) pair(c *column) {
	if c.sample().Decoded == nil {
		return
	}
	var firsts []*token
	beside := make(map[string]string)
	values, ambiguous := make(map[string]bool), make(map[string]bool)
	for i, t := range c.tokens {
		value := a.subject(t.part)
		if value == "" || c.number && c.inList(i) {
			continue
		}
		if beside[t.text] == "" {
			beside[t.text] = value
			values[value] = true
			firsts = append(firsts, t)
		}
		if known := a.valueOf[t.text]; beside[t.text] != value || known != "" && known != value {
			ambiguous[t.text] = true
		}
	}
	if firsts == nil || !c.holdsAliases(firsts, len(values), len(ambiguous)) {
		return
	}
	for _, t := range firsts {
		if !ambiguous[t.text] {
			a.addAlias(t, beside[t.text])
		}
	}
}

func (a *aliasSearch) addAlias(t *token, value string) {
	if !slices.Contains(a.pairings[value], t) {
		a.pairings[value] = append(a.pairings[value], t)
	}
	switch {
	case t.column.number:
		since := t.part.item.Event
		if partner := t.part.partner; partner != nil && partner.item.IsResponse {
			since = partner.item.Event
		}
		a.define(t.column, t.text, value, since)
	case a.valueOf[t.text] == "":
		a.valueOf[t.text] = value
		for _, same := range a.byText[t.text] {
			a.mark(same, value)
		}
	}
}

// inList reports whether the token at an index has a different token next to it in the same part.
func (c *column) inList(i int) bool {
	t, around := c.tokens[i], c.tokens[max(0, i-1):min(len(c.tokens), i+2)]
	return slices.ContainsFunc(around, func(other *token) bool { return other.part == t.part && other.text != t.text })
}

// holdsAliases judges the distinct tokens of a column, given how many values they appear beside, and how many of them
// appear beside several. It tolerates some of both, because a value that is sent again may get a second id, and an id
// may be used again after a crash.
func (c *column) holdsAliases(distinct []*token, values, ambiguous int) bool {
	needed := minPairs
	if !c.number && len(distinct[0].text) >= match.LongID {
		needed = 2
	}
	switch {
	case assignsID(distinct[0].part.item):
		return true
	case values < needed || 10*ambiguous > len(distinct) || len(distinct) > 2*values:
		return false
	}
	mayBeAmounts := c.number && c.label != "" && c.field != "path"
	return !mayBeAmounts || c.identifies() || mostlyRising(distinct)
}

// assignsID reports whether an item is a response that holds nothing but the id of what was written.
func assignsID(it *flow.Item) bool {
	addsEntry := it.Speaks("redis") && it.Verb == "XADD"
	return addsEntry && it.IsResponse && !it.Decoded.Failed
}

// mostlyRising tells serial numbers from amounts, which may all differ by chance but don't count up.
func mostlyRising(numbers []*token) bool {
	rising := 0
	for i := 1; i < len(numbers); i++ {
		if a, b := numbers[i-1].text, numbers[i].text; len(a) < len(b) || len(a) == len(b) && a < b {
			rising++
		}
	}
	return 10*rising >= 8*(len(numbers)-1)
}
