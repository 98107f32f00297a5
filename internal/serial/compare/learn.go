package compare

import (
	"cmp"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Group has the changes that the same steps have made, in runs without faults.
type Group struct {
	Runs []state.Changes
	// Idle says that no request can be to blame if they have different numbers of rows.
	Idle bool
	// IsPrepared says that requests have come before the start. Their late work may have come before it in one run,
	// and after it in another; see findBackground.
	IsPrepared bool
	// IsFinal says that all work has had its time.
	IsFinal bool
	// HasWork says that the runs have changes all the same that must be checked, such as the writes of a scheduled job.
	HasWork bool
}

// A sample has the values of a column or a cell in one run.
type sample struct {
	values map[value]int // how often each occurs
	rows   int
}

// A part has corresponding rows of one table, for each run of a group: the written rows, the replaced rows or the
// earlier rows.
type part struct {
	table string // its ID, as the rules have it
	runs  [][]*Row
}

// A learner finds the rules of a model.
type learner struct {
	*Model
	parts     []part
	generated map[column]bool
	keys      map[string]bool // the values that identify a row in any run
	counted   map[string]bool // see findCounters
	growths   []growth
}

// A growth says how many rows a table has gained in the runs of a group.
type growth struct {
	Group
	table       string
	least, most int
}

// Learn returns the strictest model by which the runs of each group agree.
func Learn(o Options, groups []Group) *Model {
	m := &Model{
		Options: o, rules: make(map[column]*rule), cells: make(map[cell]*rule), names: make(map[string]string),
		background: make(map[string]bool), uneven: make(map[string]bool), steady: make(map[shape]bool),
	}
	l := &learner{Model: m, generated: make(map[column]bool), keys: make(map[string]bool)}
	for _, g := range groups {
		l.add(g)
	}
	l.findBackground()
	l.counted = l.findCounters()
	if o.SameBeginning {
		l.addDrawnWords()
	}
	l.learnColumns()
	l.learnCells()
	for _, learn := range []func(Group){m.learnSteady, m.learnTimes, m.learnLinks} {
		for _, g := range groups {
			learn(g)
		}
	}
	m.masked = make(map[*state.Delta]rows)
	return m
}

func (l *learner) add(g Group) {
	versions := make(map[string][]*state.Delta)
	for _, d := range slices.Concat(g.Runs...) {
		versions[d.ID()] = append(versions[d.ID()], d)
	}
	for id, deltas := range versions {
		l.names[id] = deltas[0].Name
		var gained []int
		if len(deltas) < len(g.Runs) && deltas[0].Origin == state.Stored { // a table may appear with its first row
			gained = append(gained, 0)
		}
		var written, replaced, earlier [][]*Row
		for _, d := range deltas {
			r := rawRows(d)
			l.addKeys(d, r.all())
			gained = append(gained, len(r.written)-len(r.replaced))
			written = append(written, r.written)
			replaced = append(replaced, r.replaced)
			earlier = append(earlier, r.earlier)
		}
		l.parts = append(l.parts, part{id, written}, part{id, replaced}, part{id + earlierRows, earlier})
		l.growths = append(l.growths, growth{g, id, slices.Min(gained), slices.Max(gained)})
	}
}

// findBackground notes the tables whose numbers of rows vary, and which of them get rows by themselves. After a setup,
// each idle run has to get some for that, and they must not be what a request alone leaves in the end.
func (l *learner) findBackground() {
	isWork := make(map[string]bool)
	for _, g := range l.growths {
		if g.IsFinal && !g.Idle && !g.IsPrepared && (g.least != 0 || g.most != 0) {
			was, known := isWork[g.table]
			isWork[g.table] = (was || !known) && g.least == g.most
		}
	}
	for _, g := range l.growths {
		if g.least != g.most {
			mayBeOfSetup := g.IsPrepared && (g.least == 0 || isWork[g.table])
			l.uneven[g.table] = true
			l.background[g.table] = l.background[g.table] || g.Idle && !mayBeOfSetup
		}
	}
}

func (l *learner) addKeys(d *state.Delta, rows []*Row) {
	for _, name := range d.Generated {
		l.generated[column{d.ID(), name}] = true
		l.generated[column{d.ID() + earlierRows, name}] = true
	}
	for _, row := range rows {
		for _, c := range row.Raw {
			if slices.Contains(d.Key, c.Column) || slices.Contains(d.Generated, c.Column) {
				l.keys[c.Value] = true
			}
		}
	}
}

// learnColumns gives each column one rule for all of its rows.
func (l *learner) learnColumns() {
	samples := make(map[column][][]sample)
	for _, p := range l.parts {
		for name, own := range samplesOf(p.runs, func(*Row, state.Cell) bool { return true }) {
			samples[column{p.table, name}] = append(samples[column{p.table, name}], own)
		}
	}
	for c, groups := range samples {
		levels := []level{exact, patterned, opaque}
		if l.hasCounted(groups) {
			levels = []level{patterned, exact, opaque}
		}
		l.rules[c] = l.ruleFor(groups, levels...)
		if l.generated[c] {
			l.rules[c] = &rule{level: patterned, idLength: 1}
		}
	}
}

// learnCells finds stricter rules for the kinds of rows in which a nondeterministic column does not vary.
func (l *learner) learnCells() {
	samples := make(map[cell][][]sample)
	for _, p := range l.parts {
		for kind, runs := range l.byKind(p) {
			for _, written := range []bool{false, true} {
				counts := func(row *Row, c state.Cell) bool {
					return row.isWritten(c) == written && l.rules[column{p.table, c.Column}].isNondeterministic()
				}
				for name, own := range samplesOf(runs, counts) {
					key := cell{column{p.table, name}, kind, written}
					samples[key] = append(samples[key], own)
				}
			}
		}
	}
	for c, groups := range samples {
		// One run alone shows nothing of what varies.
		if slices.ContainsFunc(groups, func(runs []sample) bool { return len(runs) > 1 }) {
			l.cells[c] = l.ruleFor(groups, exact, patterned, relative, opaque)
		} else {
			l.cells[c] = l.rules[c.column]
		}
	}
	// Whether a run has written any value at all is a question for the second pass.
	for c := range samples {
		found := cell{c.column, c.kind, false}
		if r := l.cells[c]; c.written && r.level >= opaque && (l.cells[found] == nil || l.cells[found].level < r.level) {
			l.cells[found] = r
		}
	}
}

// byKind returns the rows of each run of a part that have a nondeterministic column, by their kinds.
func (l *learner) byKind(p part) map[string][][]*Row {
	kinds := make(map[string][][]*Row)
	for i, rows := range p.runs {
		for _, row := range rows {
			kind := l.mask(row, p.table).kind
			if kind == "" {
				continue
			}
			if kinds[kind] == nil {
				kinds[kind] = make([][]*Row, len(p.runs))
			}
			kinds[kind][i] = append(kinds[kind][i], row)
		}
	}
	return kinds
}

// samplesOf returns for each column a sample from each run that has rows. It takes only the cells that count.
func samplesOf(runs [][]*Row, counts func(*Row, state.Cell) bool) map[string][]sample {
	runs = slices.DeleteFunc(slices.Clone(runs), func(rows []*Row) bool { return len(rows) == 0 })
	byColumn := make(map[string][]sample)
	for i, rows := range runs {
		for _, row := range rows {
			for _, c := range row.Raw {
				if !counts(row, c) {
					continue
				}
				if byColumn[c.Column] == nil {
					byColumn[c.Column] = emptySamples(runs)
				}
				byColumn[c.Column][i].values[row.value(c)]++
			}
		}
	}
	return byColumn
}

func emptySamples(runs [][]*Row) (samples []sample) {
	for _, rows := range runs {
		samples = append(samples, sample{values: make(map[value]int), rows: len(rows)})
	}
	return samples
}

// ruleFor returns the rule with the first of some levels by which the samples of each group agree.
func (l *learner) ruleFor(groups [][]sample, levels ...level) *rule {
	for _, level := range levels {
		r := &rule{level: level}
		if level == patterned {
			r = l.pattern(groups)
		}
		if r != nil && l.agree(r, groups) {
			return r
		}
	}
	return &rule{level: leftOut}
}

// agree reports whether the samples of each group have the same masked values. A run with fewer rows than another
// may lack some of them.
func (l *learner) agree(r *rule, groups [][]sample) bool {
	masked := func(s sample) map[string]int {
		counts := make(map[string]int)
		for v, n := range s.values {
			text, _ := r.mask(v, l.Start)
			counts[text] += n
		}
		return counts
	}
	for _, samples := range groups {
		largest := slices.MaxFunc(samples, func(a, b sample) int { return a.rows - b.rows })
		all := masked(largest)
		for _, s := range samples {
			own := masked(s)
			if s.rows == largest.rows && !maps.Equal(own, all) {
				return false
			}
			for text := range own {
				if all[text] == 0 {
					return false
				}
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
			if n < len(samples) || l.counted[word] {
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
		case mayBeID(word) || l.counted[word] || l.keys[word] && len(word) >= minIDLen:
			length := max(len(word)*3/4, minIDLen) // another run may draw a shorter one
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
		for v := range s.values {
			for _, word := range words(v.text) {
				seen[word] = true
			}
		}
		for word := range seen {
			counts[word]++
		}
	}
	return counts
}
