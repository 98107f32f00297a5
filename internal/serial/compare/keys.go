package compare

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// An id may be a part of a name: the key of an object in JSON, or a segment in the path of an outside request. No other
// run has such a column or such a table. So wherever a twin has other names than its original, the names become values,
// as in the table "PUT search.example/docs/*" and the column "cards.*.key". The same goes for a part of a key
// in Redis (families.go).

// A stem is what comes before a part of a name. It is the beginning of a table's name within a server, or an object
// within a table.
type stem struct {
	scope, text string
	isOfName    bool
}

// keyedNames has the stems after which names are data, each with the parts that are the same in all runs.
type keyedNames map[stem]map[string]bool

func (k keyedNames) isKey(s stem, part string) bool { return k[s] != nil && !k[s][part] }

func (k keyedNames) add(s stem, part string) {
	if k[s] == nil {
		k[s] = make(map[string]bool)
	}
	k[s][part] = true
}

// pathColumn has what a star in the name of a table stands for. The fakes of outside services have it too.
const pathColumn = "(path)"

// learnKeys finds the names that are data, and returns the groups with those names as values.
func (m *Model) learnKeys(groups []Group) []Group {
	const maxDepth = 4 // of names that are data within others
	m.keys = make(keyedNames)
	m.keyed, m.families = new(Recent[[2]*state.Delta, *state.Delta]), new(Recent[*state.Delta, []*state.Delta])
	for range maxDepth {
		found := m.findKeys(groups)
		if maps.EqualFunc(found, m.keys, maps.Equal) {
			break
		}
		m.keys = found
	}
	m.learnHeaders(groups)
	groups = slices.Clone(groups)
	for i, g := range groups {
		groups[i].Runs, groups[i].Twins = m.allWithKeys(g.Runs), m.allWithKeys(g.Twins)
		groups[i].Anew = m.WithKeys(g.Anew)
	}
	return groups
}

func (m *Model) allWithKeys(runs []state.Changes) (all []state.Changes) {
	for _, run := range runs {
		all = append(all, m.WithKeys(run))
	}
	return all
}

// findKeys returns the stems after which a twin lacks a part of its original, and has another one instead.
func (m *Model) findKeys(groups []Group) keyedNames {
	starred, constant := m.Ignore.declaredKeys()
	replaced, ofSetup := make(keyedNames), make(keyedNames)
	for _, g := range groups {
		if g.Twins == nil || g.IsReread {
			continue
		}
		own := m.partsOf(g.Runs[0])
		twins := make([]keyedNames, len(g.Twins))
		for i, run := range g.Twins {
			twins[i] = m.partsOf(run)
		}
		anew := m.partsOf(g.Anew)
		for s, parts := range own {
			for part := range parts {
				// The twins of an existing test share the ids that it has made before they part.
				if s.scope == familyScope && !anew[s][part] && hasMore(anew[s], parts) {
					replaced.add(s, part)
					ofSetup.add(s, part)
				}
				lacking := slices.IndexFunc(twins, func(other keyedNames) bool { return !other[s][part] })
				if lacking < 0 {
					constant.add(s, part)
				} else if hasMore(twins[lacking][s], parts) {
					replaced.add(s, part)
				}
			}
		}
	}
	found := make(keyedNames)
	for s, parts := range constant {
		maps.DeleteFunc(parts, func(part string, _ bool) bool { return ofSetup[s][part] })
		if s.isOfName && s.text != "" && parts["*"] { // a store has taken other parts there for ids
			found[s] = parts
		}
	}
	for s, parts := range replaced {
		if hasMore(parts, constant[s]) { // otherwise some work was only not done yet
			constant.add(s, state.KeyField)
			found[s] = constant[s]
		}
	}
	for _, s := range starred {
		constant.add(s, "*")
		found[s] = constant[s]
	}
	return found
}

func hasMore(own, others map[string]bool) bool {
	for part := range own {
		if !others[part] {
			return true
		}
	}
	return false
}

// partsOf returns the parts of all names in a run, by their stems.
func (m *Model) partsOf(run state.Changes) keyedNames {
	parts := make(keyedNames)
	note := func(s stem, part string) bool {
		parts.add(s, part)
		return m.keys.isKey(s, part)
	}
	for _, d := range run {
		for _, d := range byFamily(d, note) {
			withKeys(d, note)
		}
	}
	return parts
}

// WithKeys returns some changes with the names that are data as values, and with the headers that differ.
func (m *Model) WithKeys(run state.Changes) (all state.Changes) {
	run = m.withHeaders(run)
	if len(m.keys) == 0 {
		return run
	}
	indexes := make(map[string]int) // by the IDs of tables
	for _, d := range m.allByFamily(run) {
		alone := m.addKeyed(nil, d)
		if i, isKnown := indexes[alone.ID()]; isKnown {
			all[i] = m.addKeyed(all[i], d)
		} else {
			indexes[alone.ID()] = len(all)
			all = append(all, alone)
		}
	}
	return all
}

// allByFamily applies byFamily to each delta of a run. Like addKeyed, it returns the same deltas each time.
func (m *Model) allByFamily(run state.Changes) (all state.Changes) {
	for _, d := range run {
		all = append(all, m.families.Get(d, func() []*state.Delta { return byFamily(d, m.keys.isKey) })...)
	}
	return all
}

// addKeyed returns the rows of a table that has its keys already, which may be nil, together with those of a delta. It
// returns the same delta each time, so that its rows are masked only once.
func (m *Model) addKeyed(table, d *state.Delta) *state.Delta {
	return m.keyed.Get([2]*state.Delta{table, d}, func() *state.Delta {
		own := withKeys(d, m.keys.isKey)
		if table == nil {
			return own
		}
		both := *table
		both.Changes, both.Rows = slices.Concat(table.Changes, own.Changes), slices.Concat(table.Rows, own.Rows)
		return &both
	})
}

// RowWithKeys is like [Model.WithKeys] for one row of a table.
func (m *Model) RowWithKeys(table state.Table, row state.Row) state.Row {
	if len(m.keys) > 0 {
		row, _ = row.WithKeys(func(object, field string) bool {
			return m.keys.isKey(stem{scope: table.ID(), text: object}, field)
		})
	}
	return row
}

func withKeys(d *state.Delta, isKey func(stem, string) bool) *state.Delta {
	keyed := new(*d)
	keyed.Name, keyed.Rows, keyed.Changes = nameWithKeys(d, isKey), nil, nil
	convert := func(row state.Row) (state.Row, []int) {
		row, from := row.WithKeys(func(object, field string) bool {
			return isKey(stem{scope: keyed.ID(), text: object}, field)
		})
		_, hasPath := row.Value(pathColumn)
		if row == nil || keyed.Name == d.Name || hasPath {
			return row, from
		}
		return append(row, state.Cell{Column: pathColumn, Value: d.Name[pathStart(d.Name):]}), append(from, 0)
	}
	for _, row := range d.Rows {
		row, _ = convert(row)
		keyed.Rows = append(keyed.Rows, row)
	}
	for _, c := range d.Changes {
		var own state.Change
		var from []int
		own.Before, _ = convert(c.Before)
		own.After, from = convert(c.After)
		for _, i := range from {
			var seen time.Duration // unless a tracker has noted it
			if i < len(c.Seen) {
				seen = c.Seen[i]
			}
			own.Seen = append(own.Seen, seen)
		}
		keyed.Changes = append(keyed.Changes, own)
	}
	return keyed
}

func pathStart(name string) int { return max(strings.IndexByte(name, '/'), 0) }

// nameWithKeys returns the name of a table with a star for each part that is data.
func nameWithKeys(d *state.Delta, isKey func(stem, string) bool) (name string) {
	if d.Origin != state.Stored { // the test has named it
		return d.Name
	}
	if d.MayBeCache { // byFamily has named it
		return d.Name
	}
	parts := splitName(d.Name)
	actual := parts
	if d.Sent && d.Changes != nil { // its store may have put some stars there already
		path, _ := d.Changes[0].After.Value(pathColumn)
		if own := splitName(d.Name[:pathStart(d.Name)] + path); len(own) == len(parts) {
			actual = own
		}
	}
	for i, part := range parts {
		text := strings.TrimRight(part, separators)
		if isKey(stem{d.Server + "/" + d.Database, name, true}, strings.TrimRight(actual[i], separators)) {
			part = "*" + part[len(text):]
		}
		name += part
	}
	return name
}

const separators = "/:"

// splitName splits the name of a table after each separator.
func splitName(name string) (parts []string) {
	for name != "" {
		end := strings.IndexAny(name, separators) + 1
		if end == 0 {
			end = len(name)
		}
		parts, name = append(parts, name[:end]), name[end:]
	}
	return parts
}
