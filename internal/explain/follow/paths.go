package follow

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// A sighting is a value in a carrier.
type sighting struct {
	value  string
	name   string // what stands there: the value, or another name of it
	by     *carrier
	part   *part
	column *column // nil for the value itself, unless that is a number
}

// An origin is where a value first appears. Similar values have the same.
type origin struct {
	hop          hop
	field, label string // set for random ids, because their shape says little
}

// A survey has the paths of all values that are alike.
type survey struct {
	paths   map[string][]*carrier
	renamed map[string]map[*carrier]string // by value: the carriers that have it only under another name
	used    map[hop]bool                   // the hops in which any value has its own name
	known   map[*carrier]bool              // the carriers that are on any path
	*naming
}

// findPaths finds the paths of the value and of the similar ones, under all their names.
func (q *inquiry) findPaths() {
	p := q.pattern
	seen, origins := q.sightings()
	start, ok := origins[p.value]
	if !ok {
		return
	}
	key := surveyed{p.shape(), start}
	if q.survey = q.surveys[key]; q.survey == nil {
		q.survey = q.newSurvey(seen, func(value string) bool { return p.number || origins[value] == start })
		q.surveys[key] = q.survey
	}
	q.sure, q.renamed = q.survey.paths[p.value], q.survey.renamed[p.value]
	q.path = inOrder(slices.Concat(q.path, q.sure))
	for _, value := range slices.Sorted(maps.Keys(origins)) {
		path := q.survey.paths[value]
		setOut := slices.ContainsFunc(path, func(c *carrier) bool { return c.kind == Message && c.done() })
		if value != p.value && setOut && origins[value] == start {
			q.others, q.otherValues = append(q.others, path), append(q.otherValues, value)
		}
	}
}

// surveyed is what a survey depends on.
type surveyed struct {
	shape string
	start origin
}

// sightings returns where the values of the pattern's shape stand under their own names, and where each does so first.
// A number without a noun may stand for anything, so all its places are added to the path.
func (q *inquiry) sightings() (seen []sighting, origins map[string]origin) {
	p, origins := q.pattern, make(map[string]origin)
	if p.number {
		v := q.vocabulary(true)
		for _, t := range v.byText[p.value] {
			if p.noun == "" {
				q.path = append(append(q.path, t.part.by), v.repeats[t.part.by]...)
			}
		}
		q.path = inOrder(q.path)
		for _, c := range p.columns(v) {
			for _, t := range c.tokens {
				seen = append(seen, sighting{value: t.text, name: t.text, by: t.part.by, part: t.part, column: c})
			}
		}
		slices.SortStableFunc(seen, func(a, b sighting) int { return cmp.Compare(a.by.Event, b.by.Event) })
		for _, s := range slices.Backward(seen) {
			origins[s.value] = origin{hop: s.by.hop()}
		}
		return seen, origins
	}
	v := q.vocabulary(false)
	for _, c := range q.carriers {
		for n, f := range c.Fields {
			text := searched(f)
			for i, value := range p.in(text) {
				seen = append(seen, sighting{value: value, name: value, by: c, part: v.partAt(c, n, i)})
				if _, ok := origins[value]; ok {
					continue
				}
				if origins[value] = (origin{hop: c.hop()}); p.random && c.Decoded != nil {
					origins[value] = origin{c.hop(), f.Name, labelOf(c, n, text, i)}
				}
			}
		}
	}
	return seen, origins
}

// newSurvey finds the other names of the values that are alike, and the paths of all.
func (q *inquiry) newSurvey(seen []sighting, alike func(value string) bool) *survey {
	s := &survey{
		paths: make(map[string][]*carrier), renamed: make(map[string]map[*carrier]string), used: make(map[hop]bool),
		known: make(map[*carrier]bool),
	}
	v := q.vocabulary(q.pattern.number)
	n := name(v, slices.DeleteFunc(slices.Clone(seen), func(s sighting) bool { return !alike(s.value) }))
	s.naming = n
	type visit struct {
		value string
		by    *carrier
	}
	visited := make(map[visit]bool)
	for _, one := range slices.Concat(seen, n.found) {
		if slices.ContainsFunc(v.byText[one.value], func(t *token) bool { return q.pattern.number && t.part == one.part }) {
			one.name = one.value // another name has shown that the number stands for the value there
		}
		for _, c := range append([]*carrier{one.by}, v.repeats[one.by]...) {
			if visited[visit{one.value, c}] {
				break
			}
			visited[visit{one.value, c}], s.known[c] = true, true
			s.paths[one.value] = append(s.paths[one.value], c)
			if one.name == one.value {
				s.used[c.hop()] = true
				continue
			}
			if s.renamed[one.value] == nil {
				s.renamed[one.value] = make(map[*carrier]string)
			}
			s.renamed[one.value][c] = one.name
		}
	}
	for value, path := range s.paths {
		s.paths[value] = inOrder(path)
	}
	return s
}

// inOrder sorts carriers as the record has them, and drops those that repeat.
func inOrder(path []*carrier) []*carrier {
	slices.SortFunc(path, func(a, b *carrier) int { return a.index - b.index })
	return slices.Compact(path)
}

func appendOnce(path []*carrier, c *carrier) []*carrier {
	if len(path) > 0 && path[len(path)-1] == c {
		return path
	}
	return append(path, c)
}

// columns returns where numbers surely stand for the same kind of thing as the pattern's. These are the slots that its
// noun labels, and the ids of a table or route of that name. If there are none, it is the first request that has the
// number as its id. Without a noun it is the first slot that has the number.
func (p pattern) columns(v *vocabulary) (sure []*column) {
	for _, c := range v.columns {
		ownID := strings.EqualFold(c.label, "id") && !c.nested && p.names(collection(c.hop.verb))
		if c.number && p.noun != "" && (p.names(c.label) || ownID) {
			sure = append(sure, c)
		}
	}
	if len(sure) > 0 {
		return sure
	}
	for _, t := range v.byText[p.value] {
		if p.noun == "" || strings.EqualFold(t.column.label, "id") && t.part.by.writes() {
			return []*column{t.column}
		}
	}
	label := p.otherLabel(v)
	for _, c := range v.columns {
		if c.number && label != "" && c.label == label {
			sure = append(sure, c)
		}
	}
	return sure
}

// otherLabel returns the label of the numbers in requests that are named after the pattern's noun, such as "turn" for
// POST /commands with the body "turn 7". It is empty unless just one label has the value, and no number twice.
func (p pattern) otherLabel(v *vocabulary) (name string) {
	numbers := make(map[string][]string) // by label
	for _, c := range v.columns {
		if c.number && p.noun != "" && c.tokens[0].part.by.writes() && p.names(collection(c.hop.verb)) {
			for _, t := range c.tokens {
				numbers[c.label] = append(numbers[c.label], t.text)
			}
		}
	}
	for label, all := range numbers {
		slices.Sort(all)
		if slices.Contains(all, p.value) && len(all) > 1 && len(slices.Compact(all)) == len(all) {
			if name != "" || label == "" {
				return ""
			}
			name = label
		}
	}
	return name
}
