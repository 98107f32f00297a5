package follow

// This file finds the other names of values, such as the id of an order's row or of its entry in a stream.

import (
	"slices"
	"strings"
)

// Limits of the search for names.
const (
	fewestPairs = 3  // values that have to confirm that a slot holds names; two are enough for long ids
	mostRounds  = 24 // each finds the names that stand beside those of the round before
)

// A naming says which parts of a run are about which values.
type naming struct {
	*vocabulary
	about    map[*part][]string
	names    map[string]string // the value for each name that is no number; these match wherever they stand
	families []*family
	own      map[*column]*family // the numbers that a column has paired with values
	holds    map[*column]*family // the numbers that a column has been found to repeat
	found    []sighting          // of values under other names, and of numbers in other slots

	// These say in which columns values have got their other names.
	pairings map[pairing][]*column
	paired   map[pairedIn]bool
}

type pairing struct{ value, name string }

type pairedIn struct {
	value  string
	column *column
}

// A family is a set of numbers that stand for values, such as the ids of one table.
type family struct {
	source *column
	value  map[string]string // by number
	since  map[string]uint64 // the event that paired each number
}

// name starts from the sightings of some values, and finds where else they are.
func name(v *vocabulary, seen []sighting) *naming {
	n := &naming{
		vocabulary: v, about: make(map[*part][]string), names: make(map[string]string),
		own: make(map[*column]*family), holds: make(map[*column]*family),
		pairings: make(map[pairing][]*column), paired: make(map[pairedIn]bool),
	}
	for _, s := range seen {
		if s.part != nil && !slices.Contains(n.about[s.part], s.value) {
			n.about[s.part] = append(n.about[s.part], s.value)
		}
		if s.column != nil { // the values are numbers themselves
			n.family(s.column).add(s.value, s.value, s.by.Event)
		} else {
			n.names[s.value] = s.value
		}
	}
	// What a read asks with is often a cursor, which names the value before. So such columns are the last to pair.
	var columns, questions []*column
	for _, c := range v.columns {
		if c.tokens[0].part.by.OnlyReads() {
			questions = append(questions, c)
		} else {
			columns = append(columns, c)
		}
	}
	columns = append(columns, questions...)
	for range mostRounds {
		before := len(n.found)
		for _, c := range columns {
			n.pair(c)
		}
		for _, c := range v.columns {
			n.matchByLabel(c)
		}
		// Only when all that is certain has been found do the families compete for a column without a telling label.
		if len(n.found) == before && !slices.ContainsFunc(v.columns, n.matchByFlow) {
			break
		}
	}
	return n
}

func (n *naming) family(c *column) *family {
	if n.own[c] == nil {
		n.own[c] = &family{source: c, value: make(map[string]string), since: make(map[string]uint64)}
		n.families = append(n.families, n.own[c])
	}
	return n.own[c]
}

func (f *family) add(number, value string, event uint64) {
	if _, ok := f.value[number]; !ok {
		f.value[number], f.since[number] = value, event
	}
}

// subject returns the one value that a part is about, or else its request or answer. It is empty if there is none, or
// if there are several.
func (n *naming) subject(p *part) string {
	values := n.about[p]
	if len(values) == 0 && p.partner != nil {
		values = n.about[p.partner]
	}
	if len(values) != 1 {
		return ""
	}
	return values[0]
}

// mark notes that a token stands for a value.
func (n *naming) mark(t *token, value string) {
	if !slices.Contains(n.about[t.part], value) {
		n.about[t.part] = append(n.about[t.part], value)
		n.found = append(n.found, sighting{value: value, name: t.text, by: t.part.by, part: t.part, column: t.column})
	}
}

// pair takes the tokens of a column as names, if they and the values beside them belong together one to one.
func (n *naming) pair(c *column) {
	if c.tokens[0].part.by.Decoded == nil {
		return
	}
	var pairs []*token // the first for each text
	valueOf, count, shared := make(map[string]string), make(map[string]int), make(map[string]bool)
	for i, t := range c.tokens {
		value := n.subject(t.part)
		differs := func(j int) bool {
			return j >= 0 && j < len(c.tokens) && c.tokens[j].part == t.part && c.tokens[j].text != t.text
		}
		if value == "" || c.number && (differs(i-1) || differs(i+1)) {
			continue
		}
		if valueOf[t.text] == "" {
			valueOf[t.text], pairs = value, append(pairs, t)
			count[value]++
		}
		if other := n.names[t.text]; valueOf[t.text] != value || other != "" && other != value {
			shared[t.text] = true
		}
	}
	if len(pairs) == 0 || !c.confirmed(pairs, len(count), len(shared)) {
		return
	}
	for _, t := range pairs {
		value := valueOf[t.text]
		if shared[t.text] {
			continue
		}
		if key := (pairing{value, t.text}); !slices.Contains(n.pairings[key], c) {
			n.pairings[key], n.paired[pairedIn{value, c}] = append(n.pairings[key], c), true
		}
		switch {
		case c.number:
			n.family(c).add(t.text, value, later(t.part).Event)
		case n.names[t.text] == "":
			n.names[t.text] = value
			for _, same := range n.byText[t.text] {
				n.mark(same, value)
			}
		}
	}
}

// later returns the carrier of a part, or its answer if there is one.
func later(p *part) *carrier {
	if p.partner != nil && p.partner.by.answer {
		return p.partner.by
	}
	return p.by
}

// confirmed reports whether the tokens of a column are names, given how many values they stand beside, and how many of
// them stand beside several. A value that is sent again may get a second id, and an id may be used again after a crash.
func (c *column) confirmed(pairs []*token, values, shared int) bool {
	if pairs[0].part.by.assignsID() {
		return true
	}
	fewest := fewestPairs
	if !c.number && len(pairs[0].text) >= longID {
		fewest = 2
	}
	if values < fewest || 10*shared > len(pairs) || len(pairs) > 2*values {
		return false
	}
	if !c.number || c.identifies() || c.label == "" || c.field == "path" {
		return true
	}
	// Amounts may all differ by chance, but they don't count up.
	rising := 0
	for i := 1; i < len(pairs); i++ {
		if a, b := pairs[i-1].text, pairs[i].text; len(a) < len(b) || len(a) == len(b) && a < b {
			rising++
		}
	}
	return 10*rising >= 8*(len(pairs)-1)
}

// contradicts reports whether a family gives other values to the numbers of a column than those that they stand beside.
func (n *naming) contradicts(f *family, c *column) bool {
	agree, differ := 0, 0
	for _, t := range c.tokens {
		if value, about := f.value[t.text], n.about[t.part]; value != "" && slices.Contains(about, value) {
			agree++
		} else if value != "" && len(about) > 0 {
			differ++
		}
	}
	return 10*differ > agree
}

// matchByLabel finds the numbers of a column in the families that are called the same, as order_id
// and the id of orders are.
func (n *naming) matchByLabel(c *column) {
	if !c.number {
		return
	}
	thing := c.thing()
	for _, f := range n.families {
		if n.holds[c] == f || thing != "" && f.source.thing() == thing && !n.contradicts(f, c) {
			n.apply(f, c)
		}
	}
}

// apply marks the numbers of a family in a column. The id of a row is the same at all times. Other numbers count only
// after they were paired. Where a server hands out the numbers, one that comes again belongs to something new.
func (n *naming) apply(f *family, c *column) {
	if request := c.tokens[0].part.by.request; request != nil && request.writes() && c.hop.verb == f.source.hop.verb {
		return
	}
	var matches []*token
	for _, t := range c.tokens {
		value, by := f.value[t.text], t.part.by
		inTime := by.Event >= f.since[t.text] || c.identifies() && f.source.identifies() && n.holds[c] != f
		if value != "" && inTime && len(n.about[t.part]) == 0 && (by.kind != File || value == t.text) {
			matches = append(matches, t)
		}
	}
	for _, t := range matches {
		n.mark(t, f.value[t.text])
	}
}

// matchByFlow finds the family of a column from where its senders have got their numbers, and reports whether there is
// one. Nearly each number has to be one that its sender had as the name of a value, and mostly as the last use of it.
func (n *naming) matchByFlow(c *column) bool {
	free := func(t *token) bool { return len(n.about[t.part]) == 0 }
	if !c.number || n.holds[c] != nil || c.tokens[0].part.by.OnlyReads() || !slices.ContainsFunc(c.tokens, free) {
		return false
	}
	var firsts []*token
	seen := make(map[string]bool)
	for _, t := range c.tokens {
		if !seen[t.text] {
			seen[t.text], firsts = true, append(firsts, t)
		}
	}
	best := 0
	for _, f := range n.families {
		if f.source == c || c.excludes(f.source.slot) || !f.covered(c, firsts) || n.contradicts(f, c) {
			continue
		}
		known, fresh := 0, 0
		for _, t := range firsts {
			had, last := n.had(t, f.value[t.text])
			if had {
				known++
			}
			if last {
				fresh++
			}
		}
		if known >= 2 && 10*(len(firsts)-known) <= known && 2*fresh > len(firsts) && fresh > best {
			best, n.holds[c] = fresh, f
		}
	}
	if n.holds[c] != nil {
		n.apply(n.holds[c], c)
	}
	return n.holds[c] != nil
}

// covered reports whether a column has at least half of the numbers that a family had by the column's end.
func (f *family) covered(c *column, firsts []*token) bool {
	end, due, present := c.tokens[len(c.tokens)-1].part.by.Event, 0, 0
	for _, event := range f.since {
		if event <= end {
			due++
		}
	}
	for _, t := range firsts {
		if f.value[t.text] != "" {
			present++
		}
	}
	return present >= 2 && 2*present >= due
}

// had reports whether the sender of a number has sent or received it beside a value before, and whether that was the
// last time that it met the number.
func (n *naming) had(t *token, value string) (had, last bool) {
	if value == "" {
		return false, false
	}
	node, event := t.part.by.From, t.part.by.Event
	var latest *carrier
	for _, o := range slices.Backward(n.byText[t.text]) {
		by := o.part.by
		if o.column == t.column || by.Event >= event || by.From != node && (by.To != node || by.Arrival > event) {
			continue
		}
		if latest == nil {
			latest = by
		}
		if slices.Contains(n.about[o.part], value) || n.subject(o.part) == value {
			return true, by == latest
		}
	}
	return false, false
}

// identifies reports whether the label of a slot says that it holds ids.
func (s slot) identifies() bool { return strings.EqualFold(s.label, "id") || s.refersTo() != "" }

// refersTo returns order for labels such as order_id and OrderID, and else "".
func (s slot) refersTo() string {
	for _, suffix := range []string{"_id", "_ids", "ID", "Id", "_no", "_number"} {
		if rest, ok := strings.CutSuffix(s.label, suffix); ok {
			return strings.ToLower(rest)
		}
	}
	return ""
}

// thing returns what the numbers of a slot count, in the singular, as far as its label, table or route says it.
func (s slot) thing() string {
	word := strings.ToLower(s.label)
	switch {
	case s.refersTo() != "":
		word = s.refersTo()
	case word == "id" && !s.nested:
		word = strings.ToLower(collection(s.hop.verb))
	case word == "id" || strings.HasPrefix(word, "$"):
		return ""
	}
	if rest, ok := strings.CutSuffix(word, "ies"); ok {
		return rest + "y"
	}
	return strings.TrimSuffix(word, "s")
}

// excludes reports whether a slot says that it has the ids of something else than another slot has. A request may use
// one thing's id as that of another, but an answer with the ids of a table has just these.
func (s slot) excludes(other slot) bool {
	a, b := s.thing(), other.thing()
	return a != "" && a != b && (s.refersTo() != "" && b != "" || s.identifies() && s.refersTo() == "" && s.hop.answer)
}
