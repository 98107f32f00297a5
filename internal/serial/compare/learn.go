package compare

import (
	"cmp"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Group has states that the same requests have led to, in runs without faults.
type Group struct {
	States []state.State
	// Idle says that no request can be to blame if they have different numbers of rows.
	Idle bool
}

// A sample is one column in one state.
type sample struct {
	values map[string]int // how often each occurs
	rows   int
}

// A learner has the samples of each column, group by group.
type learner struct {
	*Model
	samples   map[column][][]sample
	generated map[column]bool
	keys      map[string]bool // the values that identify a row in any state
}

// Learn returns the strictest model by which the states of each group agree.
func Learn(o Options, groups []Group) *Model {
	m := &Model{
		Options: o, rules: make(map[column]*rule), names: make(map[string]string),
		restless: make(map[string]bool), uneven: make(map[string]bool), steady: make(map[shape]bool),
	}
	l := &learner{m, make(map[column][][]sample), make(map[column]bool), make(map[string]bool)}
	for _, g := range groups {
		l.add(g)
	}
	for c, samples := range l.samples {
		m.rules[c] = l.ruleFor(samples)
		if l.generated[c] {
			m.rules[c] = &rule{level: patterned, idLength: 1}
		}
	}
	for _, g := range groups {
		m.learnSteady(g)
	}
	for _, g := range groups {
		m.learnLinks(g)
	}
	return m
}

func (l *learner) add(g Group) {
	versions := make(map[string][]*state.Table)
	for _, t := range slices.Concat(g.States...) {
		versions[t.ID()] = append(versions[t.ID()], t)
	}
	for id, tables := range versions {
		first := tables[0]
		l.names[id] = first.Name
		differs := slices.ContainsFunc(tables, func(t *state.Table) bool { return len(t.Rows) != len(first.Rows) })
		absent := len(tables) < len(g.States) && len(first.Rows) > 0 && first.Origin == state.Stored
		if differs || absent {
			l.uneven[id], l.restless[id] = true, l.restless[id] || g.Idle
		}
		l.addTables(id, slices.DeleteFunc(tables, func(t *state.Table) bool { return len(t.Rows) == 0 }))
	}
}

// addTables adds the versions that one table has in a group.
func (l *learner) addTables(id string, tables []*state.Table) {
	byName := make(map[string][]sample)
	for i, t := range tables {
		for _, name := range t.Generated {
			l.generated[column{id, name}] = true
		}
		for _, row := range t.Rows {
			for _, c := range row {
				if byName[c.Column] == nil {
					byName[c.Column] = emptySamples(tables)
				}
				byName[c.Column][i].values[c.Value]++
				if slices.Contains(t.Key, c.Column) || slices.Contains(t.Generated, c.Column) {
					l.keys[c.Value] = true
				}
			}
		}
	}
	for name, samples := range byName {
		l.samples[column{id, name}] = append(l.samples[column{id, name}], samples)
	}
}

func emptySamples(tables []*state.Table) (samples []sample) {
	for _, t := range tables {
		samples = append(samples, sample{values: make(map[string]int), rows: len(t.Rows)})
	}
	return samples
}

// ruleFor returns the strictest rule by which the samples of each group agree.
func (l *learner) ruleFor(groups [][]sample) *rule {
	if r := (&rule{level: exact}); l.agree(r, groups) {
		return r
	}
	if r := l.pattern(groups); r != nil && l.agree(r, groups) {
		return r
	}
	if r := (&rule{level: opaque}); l.agree(r, groups) {
		return r
	}
	return &rule{level: leftOut}
}

func (l *learner) agree(r *rule, groups [][]sample) bool {
	masked := func(s sample) map[string]int {
		counts := make(map[string]int)
		for value, n := range s.values {
			value, _ = r.mask(value, l.Start)
			counts[value] += n
		}
		return counts
	}
	for _, samples := range groups {
		first := samples[0]
		for _, other := range samples[1:] {
			asOften := func(a, b int) bool { return a == b || first.rows != other.rows }
			if !maps.Equal(first.values, other.values) && !maps.EqualFunc(masked(first), masked(other), asOften) {
				return false
			}
		}
	}
	return true
}

// pattern returns the rule that masks the words which vary, or nil unless all of them are times or ids.
func (l *learner) pattern(groups [][]sample) *rule {
	r, varying := &rule{level: patterned, constant: make(map[string]bool)}, make(map[string]bool)
	for _, samples := range groups {
		for word, n := range samplesByWord(samples) {
			if n < len(samples) {
				varying[word] = true
			} else if n > 1 {
				r.constant[word] = true
			}
		}
	}
	for word := range varying {
		delete(r.constant, word)
		switch {
		case isTime(word, l.Start):
		case mayBeID(word) || l.keys[word] && len(word) >= shortestID:
			length := max(len(word)*3/4, shortestID) // another run may draw a shorter one
			r.idLength = min(cmp.Or(r.idLength, length), length)
		default:
			return nil
		}
	}
	return r
}

// samplesByWord counts how many of some samples have each word.
func samplesByWord(samples []sample) map[string]int {
	counts := make(map[string]int)
	for _, s := range samples {
		seen := make(map[string]bool)
		for value := range s.values {
			for _, word := range words(value) {
				seen[word] = true
			}
		}
		for word := range seen {
			counts[word]++
		}
	}
	return counts
}
