package paths

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
)

// A sighting is a value at one place in an item.
type sighting struct {
	visit
	name   string // This is the text at that place, which is the value or an alias.
	part   *part
	column *column // It is nil for the value's own name, unless that is a number.
	// The shape of a random id says little about its kind, so its sightings also note the field and the label.
	field, label string
}

func (t *token) sightingOf(value string) sighting {
	return sighting{visit: visit{value, t.part.item}, name: t.text, part: t.part, column: t.column}
}

// sightWords returns where the values of a pattern's shape appear under their own names, in order.
func (v *vocabulary) sightWords(run *flow.Run, p match.Pattern) (seen []sighting) {
	for _, it := range run.Items {
		for n, f := range it.Fields {
			text := flow.Unescaped(f)
			for i, value := range p.All(text) {
				s := sighting{visit: visit{value, it}, name: value, part: v.partAt(it, n, i)}
				if p.Random && it.Decoded != nil {
					s.field, s.label = f.Name, labelOf(it, n, text, i)
				}
				seen = append(seen, s)
			}
		}
	}
	return seen
}

// sightNumbers returns the numbers that stand for the same kind of thing as a pattern's number, in order.
func (v *vocabulary) sightNumbers(p match.Pattern) (seen []sighting) {
	for _, c := range v.columnsOf(p) {
		for _, t := range c.tokens {
			seen = append(seen, t.sightingOf(t.text))
		}
	}
	slices.SortStableFunc(seen, func(a, b sighting) int { return cmp.Compare(a.item.Event, b.item.Event) })
	return seen
}

// bareNumbers returns all items that have a pattern's number, if no noun says which of them are meant.
func (v *vocabulary) bareNumbers(p match.Pattern) (items []*flow.Item) {
	if p.Number && p.Noun == "" {
		for _, t := range v.byText[p.Value] {
			items = append(items, v.withRepeats(t.part.item)...)
		}
	}
	return items
}

// columnsOf returns the columns that a number's noun labels, and the ids of a table or route of that name. If there are
// none, it takes the first write that has the number as its id. Without a noun, it takes the number's first column.
func (v *vocabulary) columnsOf(p match.Pattern) []*column {
	numeric := flow.Filter(v.columns, func(c *column) bool { return c.number && p.Noun != "" })
	named := flow.Filter(numeric, func(c *column) bool {
		ownID := c.labelledID() && !c.nested && p.IsNoun(c.hop.Collection())
		return ownID || p.IsNoun(c.label)
	})
	if named != nil {
		return named
	}
	for _, t := range v.byText[p.Value] {
		if p.Noun == "" || t.column.labelledID() && t.part.item.Writes() {
			return []*column{t.column}
		}
	}
	label := synonym(numeric, p)
	return flow.Filter(numeric, func(c *column) bool { return label != "" && c.label == label })
}

// synonym returns the label of the numbers in the requests that are named after a pattern's noun, such as "turn" for
// POST /commands with the body "turn 7". It returns "" unless exactly one label has the value and repeats no number.
func synonym(numeric []*column, p match.Pattern) string {
	byLabel := make(map[string][]string)
	for _, c := range numeric {
		if c.sample().Writes() && p.IsNoun(c.hop.Collection()) {
			for _, t := range c.tokens {
				byLabel[c.label] = append(byLabel[c.label], t.text)
			}
		}
	}
	var labels []string
	for label, numbers := range byLabel {
		distinct := slices.Compact(slices.Sorted(slices.Values(numbers)))
		if len(numbers) > 1 && len(distinct) == len(numbers) && slices.Contains(numbers, p.Value) {
			labels = append(labels, label)
		}
	}
	if len(labels) != 1 {
		return ""
	}
	return labels[0]
}
