package paths

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
)

// A family is a set of numbers that stand for values, such as the ids of one table.
type family struct {
	source *column
	// For each number, these have its value and the event that paired the two.
	value map[string]string
	since map[string]uint64
}

// define adds a number to the family of a column, unless the family already has it.
func (a *aliasSearch) define(c *column, number, value string, event uint64) {
	f := a.defines[c]
	if f == nil {
		f = &family{source: c, value: make(map[string]string), since: make(map[string]uint64)}
		a.defines[c] = f
		a.families = append(a.families, f)
	}
	if f.value[number] == "" {
		f.value[number], f.since[number] = value, event
	}
}

func (a *aliasSearch) unclaimed(t *token) bool { return len(a.about[t.part]) == 0 }

// contradicts reports whether a family maps the numbers of a column to other values than those beside them.
func (a *aliasSearch) contradicts(f *family, c *column) bool {
	agree, differ := 0, 0
	for _, t := range c.tokens {
		switch value := f.value[t.text]; {
		case value == "" || a.unclaimed(t):
		case slices.Contains(a.about[t.part], value):
			agree++
		default:
			differ++
		}
	}
	return 10*differ > agree
}

// matchByLabel applies the families that are called like a column, as order_id and the id of orders are.
func (a *aliasSearch) matchByLabel(c *column) {
	if !c.number {
		return
	}
	thing := c.thing()
	for _, f := range a.families {
		sameThing := thing != "" && f.source.thing() == thing
		if a.uses[c] == f || sameThing && !a.contradicts(f, c) {
			a.apply(f, c)
		}
	}
}

// apply marks the numbers of a family in a column.
func (a *aliasSearch) apply(f *family, c *column) {
	if request := c.sample().Request; request != nil && request.Writes() && c.hop.Verb == f.source.hop.Verb {
		return // The server hands out the numbers here, so a number that comes again belongs to something new.
	}
	// The id of a row is the same at all times, but other numbers count only after they were paired.
	timeless := c.identifies() && f.source.identifies() && a.uses[c] != f
	for _, t := range flow.Filter(c.tokens, a.unclaimed) {
		value, it := f.value[t.text], t.part.item
		valid := value != "" && (timeless || it.Event >= f.since[t.text])
		if valid && (it.Kind != action.Write || value == t.text) {
			a.mark(t, value)
		}
	}
}

// nextByFlow returns the first column for which familyByFlow finds a family, or nil.
func (a *aliasSearch) nextByFlow() (*column, *family) {
	for _, c := range a.columns {
		undecided := c.number && a.uses[c] == nil && slices.ContainsFunc(c.tokens, a.unclaimed)
		if !undecided || c.sample().OnlyReads() {
			continue
		}
		if f := a.familyByFlow(c); f != nil {
			return c, f
		}
	}
	return nil, nil
}

// familyByFlow returns the family from which the senders of a column got their numbers, or nil. The sender must have
// known nearly each number as an alias, and for most numbers that must have been their most recent use.
func (a *aliasSearch) familyByFlow(c *column) (best *family) {
	var distinct []*token
	seen := make(map[string]bool)
	for _, t := range c.tokens {
		if !seen[t.text] {
			seen[t.text] = true
			distinct = append(distinct, t)
		}
	}
	mostRecent := len(distinct) / 2
	for _, f := range a.families {
		plausible := f.source != c && !c.excludes(f.source.slot) && f.coveredBy(c, distinct)
		if !plausible || a.contradicts(f, c) {
			continue
		}
		known, recent := 0, 0
		for _, t := range distinct {
			knew, last := a.senderKnew(t, f.value[t.text])
			if knew {
				known++
			}
			if last {
				recent++
			}
		}
		if known >= 2 && 10*(len(distinct)-known) <= known && recent > mostRecent {
			best, mostRecent = f, recent
		}
	}
	return best
}

// coveredBy reports whether a column has at least half of the numbers that the family had by the column's end.
func (f *family) coveredBy(c *column, distinct []*token) bool {
	end := c.tokens[len(c.tokens)-1].part.item.Event
	due := 0
	for _, event := range f.since {
		if event <= end {
			due++
		}
	}
	present := len(flow.Filter(distinct, func(t *token) bool { return f.value[t.text] != "" }))
	return present >= 2 && 2*present >= due
}

// senderKnew reports whether the sender of a number had sent or received it together with a value, and whether that
// was the last time that it saw the number.
func (a *aliasSearch) senderKnew(t *token, value string) (knew, last bool) {
	if value == "" {
		return false, false
	}
	sender, event := t.part.item.From, t.part.item.Event
	var latest *flow.Item
	for _, other := range slices.Backward(a.byText[t.text]) {
		it := other.part.item
		seenBySender := it.From == sender || it.To == sender && it.Arrival <= event
		if other.column == t.column || it.Event >= event || !seenBySender {
			continue
		}
		latest = cmp.Or(latest, it)
		if slices.Contains(a.about[other.part], value) || a.subject(other.part) == value {
			return true, it == latest
		}
	}
	return false, false
}
