package compare

import (
	"maps"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Group has the changes that the same steps have made, in runs without faults.
type Group struct {
	Runs []state.Changes
	// Twins have the schedule of the first run, and differ from it only in their random bytes or in their clocks.
	Twins []state.Changes
	// Anew is nil unless all of those are one world until their steps begin. It has differed from its very start.
	Anew state.Changes
	// Idle says that no request can be to blame if they have different numbers of rows.
	Idle bool
	// IsPrepared says that requests have come before the start. Their late work may have come before it in one run,
	// and after it in another; see findBackground.
	IsPrepared bool
	// IsReread says that the only twin is a second reading of the only run, and so has the same ids.
	IsReread bool
	// IsFinal says that all work has had its time.
	IsFinal bool
	// HasWork says that the runs have changes all the same that must be checked, such as the writes of a scheduled job.
	HasWork bool
}

// all returns the runs, and then the twins.
func (g Group) all() []state.Changes { return slices.Concat(g.Runs, g.Twins) }

// A role says what a run is within its group.
type role uint8

const (
	original role = iota
	variation
	twin
)

func (g Group) roleOf(run int) role {
	switch {
	case run == 0:
		return original
	case run < len(g.Runs):
		return variation
	}
	return twin
}

// A sample has the values of a column or a cell in one run.
type sample struct {
	values map[value]int // how often each occurs
	rows   int
	run    int // its index among all of its group
	role   role
	began  time.Time
	isIdle bool // see Group.Idle
}

func (s sample) hasEmptyValue() bool {
	for v := range s.values {
		if v.text == "" {
			return true
		}
	}
	return false
}

// A part has corresponding rows of one table, for each run of a group: the written rows, the replaced rows, the
// earlier rows or the trees.
type part struct {
	table string // its ID, as the rules have it
	list  string // see [state.Table.List]
	group Group
	runs  [][]*Row
}

// A learner finds the rules of a model.
type learner struct {
	*Model
	parts     []part
	generated map[column]bool
	keyValues map[string]bool // the values that identify a row in any run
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
		Options: o, rules: make(map[column]*rule), cells: make(map[cell]*rule), tables: make(map[string]state.Table),
		background: make(map[string]bool), uneven: make(map[string]bool), steady: make(map[shape]bool),
		routine: make(map[string][]*Row), anyOrder: make(map[string]bool),
	}
	l := &learner{Model: m, generated: make(map[column]bool), keyValues: make(map[string]bool)}
	groups = m.learnKeys(groups)
	for _, g := range groups {
		l.add(g)
	}
	l.findBackground()
	l.counted = l.findCounters()
	l.addSeededIDs()
	l.learnColumns()
	l.learnCells()
	m.memo = new(memo)
	for _, learn := range []func(Group){m.learnSteady, m.learnTimes, m.learnLinks, m.learnExtensions} {
		for _, g := range groups {
			learn(g)
		}
	}
	m.memo = new(memo) // some ids are no longer followed
	m.learnCopies(groups)
	return m
}

func (l *learner) add(g Group) {
	runs := l.allSplit(g.all())
	versions := make(map[string][]*state.Delta) // by the IDs of tables and lists, for each run
	for i, changes := range runs {
		for _, d := range changes {
			id := d.ListID()
			if versions[id] == nil {
				versions[id] = make([]*state.Delta, len(runs))
			}
			versions[id][i] = d
			table := d.Table
			table.Rows = nil
			l.tables[id] = table
		}
	}
	for id, deltas := range versions {
		l.addTable(g, l.tables[id], deltas)
	}
}

// addTable is given a delta for each run of a group, or nil.
func (l *learner) addTable(g Group, table state.Table, deltas []*state.Delta) {
	var gained []int
	all := make([]rows, len(deltas))
	for i, d := range deltas {
		if d != nil {
			all[i] = rawRows(d)
			l.addKeys(d, all[i].all())
			gained = append(gained, len(all[i].written)-len(all[i].replaced))
		} else if table.Origin == state.Stored { // a table may appear with its first row
			gained = append(gained, 0)
		}
	}
	l.growths = append(l.growths, growth{g, table.ListID(), slices.Min(gained), slices.Max(gained)})
	add := func(suffix string, choose func(rows) []*Row) {
		p := part{table: table.ID() + suffix, list: table.List, group: g}
		for _, r := range all {
			p.runs = append(p.runs, choose(r))
		}
		l.parts = append(l.parts, p)
	}
	add(treeRows, func(r rows) []*Row { return r.trees }) // first, since the kinds of elements depend on theirs
	add("", func(r rows) []*Row { return r.written })
	add("", func(r rows) []*Row { return r.replaced })
	add(earlierRows, func(r rows) []*Row { return r.earlier })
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
		for _, suffix := range []string{"", earlierRows, treeRows} {
			l.generated[column{d.ID() + suffix, name}] = true
		}
	}
	for _, row := range rows {
		for _, c := range row.Raw {
			if slices.Contains(d.Key, c.Column) || slices.Contains(d.Generated, c.Column) {
				l.keyValues[c.Value] = true
			}
		}
	}
}

// learnColumns gives each column one rule for all of its rows.
func (l *learner) learnColumns() {
	samples := make(map[column][][]sample)
	for _, p := range l.parts {
		columnOf := func(_ *Row, c state.Cell) (column, bool) { return column{p.table, c.Column}, true }
		for c, own := range samplesOf(p, columnOf) {
			samples[c] = append(samples[c], own)
		}
	}
	for c, groups := range samples {
		levels := []level{exact, patterned, opaque}
		if l.hasCounted(groups) {
			levels = []level{patterned, exact, opaque}
		}
		l.rules[c] = l.ruleFor(groups, levels...)
		if l.generated[c] {
			l.rules[c] = &rule{level: patterned, pattern: pattern{idLength: 1}}
		}
	}
}

// learnCells finds stricter rules for the kinds of rows in which a nondeterministic column does not vary.
func (l *learner) learnCells() {
	samples := make(map[cell][][]sample)
	for _, p := range l.parts {
		kinds := l.countKinds(p)
		cellOf := func(row *Row, c state.Cell) (cell, bool) {
			if !l.rules[column{p.table, c.Column}].isNondeterministic() {
				return cell{}, false
			}
			return row.cellOf(c, p.table), true
		}
		for c, own := range samplesOf(p, cellOf) {
			samples[c] = append(samples[c], ofKind(own, c.kind, kinds))
		}
	}
	for c, groups := range samples {
		l.cells[c] = l.ruleForCell(c, groups)
	}
	// Whether a run has written any value at all is a question for the second pass.
	for c := range samples {
		found := cell{c.column, c.kind, false}
		if r := l.cells[c]; c.written && r.level >= opaque && (l.cells[found] == nil || l.cells[found].level < r.level) {
			l.cells[found] = &rule{level: r.level}
		}
	}
}

// countKinds masks the rows of a part, and counts for each run how many rows it has of each kind.
func (l *learner) countKinds(p part) []map[string]int {
	counts := make([]map[string]int, len(p.runs))
	for i, rows := range p.runs {
		counts[i] = make(map[string]int)
		for _, row := range rows {
			counts[i][l.mask(row, p.table).kind]++
		}
	}
	return counts
}

// ofKind returns the samples of the runs that have rows of a kind, and counts only those rows.
func ofKind(samples []sample, kind string, counts []map[string]int) (own []sample) {
	for _, s := range samples {
		if s.rows = counts[s.run][kind]; s.rows > 0 {
			own = append(own, s)
		}
	}
	return own
}

func (l *learner) ruleForCell(c cell, groups [][]sample) *rule {
	if !slices.ContainsFunc(groups, func(runs []sample) bool { return len(runs) > 1 }) {
		return l.rules[c.column] // one run alone shows nothing of what varies
	}
	checked := []level{exact, patterned, relative, unordered}
	r := l.ruleFor(groups, append(checked, opaque)...)
	if r.level < opaque {
		return r
	}
	idle := slices.DeleteFunc(slices.Clone(groups), func(runs []sample) bool { return !runs[0].isIdle })
	r.hasVaried = l.ruleFor(idle, checked...).level != leftOut
	r.pattern, _ = l.patternOf(groups)
	if r.level == opaque {
		l.findCommonChunks(r, groups)
		r.isNeverEmpty = !slices.ContainsFunc(slices.Concat(groups...), sample.hasEmptyValue)
	}
	return r
}

// findCommonChunks notes in an opaque rule which chunks all values of some samples have in common.
func (l *learner) findCommonChunks(r *rule, groups [][]sample) {
	var all, reversed [][]string
	for _, s := range slices.Concat(groups...) {
		for v := range s.values {
			masked, _ := r.apply(v.text, l.Start)
			all = append(all, chunksOf(masked))
		}
	}
	r.head = commonPrefix(all)
	for _, chunks := range all {
		rest := slices.Clone(chunks[r.head:])
		slices.Reverse(rest)
		reversed = append(reversed, rest)
	}
	r.tail = commonPrefix(reversed)
	for i := r.head; i < len(all[0])-r.tail; i++ {
		differs := func(chunks []string) bool { return len(chunks) != len(all[0]) || chunks[i] != all[0][i] }
		if !slices.ContainsFunc(all, differs) {
			r.between = append(r.between, all[0][i])
		}
	}
}

// commonPrefix returns how many items all lists begin with. There is at least one list.
func commonPrefix(lists [][]string) (n int) {
	differs := func(list []string) bool { return n == len(list) || list[n] != lists[0][n] }
	for !slices.ContainsFunc(lists, differs) {
		n++
	}
	return n
}

// samplesOf returns for each key a sample from each run of a part that has rows. It takes only the cells with a key.
func samplesOf[K comparable](p part, keyOf func(*Row, state.Cell) (K, bool)) map[K][]sample {
	var blanks []sample
	for i, rows := range p.runs {
		if len(rows) > 0 {
			blanks = append(blanks, sample{
				run: i, rows: len(rows), role: p.group.roleOf(i), began: rows[0].Table.Began, isIdle: p.group.Idle,
			})
		}
	}
	byKey := make(map[K][]sample)
	for i, blank := range blanks {
		for _, row := range p.runs[blank.run] {
			for _, c := range row.Raw {
				key, ok := keyOf(row, c)
				if !ok {
					continue
				}
				if byKey[key] == nil {
					byKey[key] = slices.Clone(blanks)
				}
				if byKey[key][i].values == nil {
					byKey[key][i].values = make(map[value]int)
				}
				byKey[key][i].values[row.value(c)]++
			}
		}
	}
	return byKey
}

// ruleFor returns the rule with the first of some levels by which the samples of each group agree.
func (l *learner) ruleFor(groups [][]sample, levels ...level) *rule {
	for _, level := range levels {
		r, isExplained := &rule{level: level}, true
		if level == patterned || level == unordered {
			r.pattern, isExplained = l.patternOf(groups)
		}
		if isExplained && l.agree(r, groups) {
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
