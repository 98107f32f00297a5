package state

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// The elements of nested JSON are child rows, and each list is a table of such rows. So an element that nothing has
// touched costs nothing, and one that a run has added counts as an inserted row. An object whose names are data is a
// list of its values.

// A Tree is a row or an element that has lists. Its cells tell it from others whose own cells are alike.
type Tree struct {
	// Cells has those of its elements too, with the names of their lists as paths. They are as the run has found them,
	// whatever it has done to them since, or else as it has inserted them.
	Cells Row
	// Outer is the tree that holds this one, or nil.
	Outer *Tree
	// IsEarlier says that it was there before the run, and IsLasting that it is still there too.
	IsEarlier, IsLasting bool
}

// A Lineage says where a row of split changes belongs. Owner is nil unless the row is an element, and Self is nil
// unless it has elements.
type Lineage struct {
	Owner, Self *Tree
	// Place counts from 1 where an earlier element without a name has been in its list. It is 0 for any other row.
	Place int
}

// An Order is that of a list in which the earlier elements have moved, or in which a new one comes before one of them.
type Order struct {
	Owner *Tree
	// Places has for each element its earlier place among those that are left, or NewElement.
	Places []int
	// Columns are those of the elements.
	Columns []string
}

// NewElement stands in an order for any element that a run has added.
const NewElement = -1

// Split returns the changes with a delta for each list. It follows the delta of its table, whose rows keep only their
// own cells.
func (all Changes) Split() (split Changes) {
	if !slices.ContainsFunc(all, (*Delta).hasElements) {
		return all
	}
	var start State // the earlier elements
	lineages := make(map[*Cell]Lineage)
	for _, d := range all {
		if !d.hasElements() {
			split = append(split, d)
			continue
		}
		s := &splitter{table: d, lists: make(map[string]*Delta), lineages: lineages}
		own, lists := s.split()
		split = append(append(split, own), lists...)
		for _, list := range lists {
			start = append(start, new(list.Table))
			list.Rows = nil
		}
	}
	NewTracker(start, time.Time{}).addEarlierRows(split)
	for _, d := range split {
		if d.List != "" {
			for _, row := range d.Rows {
				d.Lineages = append(d.Lineages, lineages[&row[0]])
			}
		}
	}
	return split
}

func (d *Delta) hasElements() bool {
	hasAny := func(row Row) bool { return slices.ContainsFunc(row, func(c Cell) bool { return c.Path != "" }) }
	changesAny := func(c Change) bool { return hasAny(c.Before) || hasAny(c.After) }
	return slices.ContainsFunc(d.Changes, changesAny) || slices.ContainsFunc(d.Rows, hasAny)
}

// A splitter takes the elements out of the rows of one table.
type splitter struct {
	table *Delta
	// lists has the deltas by their values of [Table.List]. Their Rows are all earlier elements.
	lists map[string]*Delta
	// lineages has those of the earlier elements, by their first cells.
	lineages map[*Cell]Lineage
}

func (s *splitter) split() (own *Delta, lists Changes) {
	own = s.deltaOf("")
	isChanged := make(map[string]bool)
	for _, c := range s.table.Changes {
		if c.Before != nil || c.After != nil {
			isChanged[c.Before.Text()] = true
			s.add(own, elementOf(c.Before, nil), elementOf(c.After, c.Seen), nil)
		}
	}
	for _, row := range s.table.Rows {
		earlier := elementOf(row, nil)
		self := s.treeOf(earlier, earlier, nil)
		own.Rows, own.Lineages = append(own.Rows, earlier.cells), append(own.Lineages, Lineage{Self: self})
		if !isChanged[row.Text()] {
			s.addLists(earlier, earlier, self)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.lists))[1:] {
		lists = append(lists, s.lists[name])
	}
	return own, lists
}

// treeOf returns nil if neither version of a row or an element has a list.
func (s *splitter) treeOf(before, after *element, outer *Tree) *Tree {
	if before.names() == nil && after.names() == nil {
		return nil
	}
	t := &Tree{Outer: outer, IsEarlier: before != nil, IsLasting: before != nil && after != nil}
	if e := cmp.Or(before, after); outer != nil || !s.isWrapper(e) {
		t.Cells = e.allCells("")
	}
	return t
}

// isWrapper reports whether a row only holds the lists of a document, such as the result of a GET request. Any other
// row is a record, even without cells of its own.
func (s *splitter) isWrapper(row *element) bool {
	isDocument := s.table.Server == "" && !s.table.Sent
	return isDocument && row.cells == nil && row.lists != nil
}

func (s *splitter) deltaOf(list string) *Delta {
	if s.lists[list] == nil {
		d := new(*s.table)
		d.List, d.Rows, d.Changes = list, nil, nil
		if list != "" && d.Origin != Response {
			d.Key, d.Generated = nil, nil
		}
		s.lists[list] = d
	}
	return s.lists[list]
}

// add notes what has become of a row or an element. Either version may be nil, and so is the owner of a row.
func (s *splitter) add(d *Delta, before, after *element, owner *Tree) {
	lineage := Lineage{Owner: owner, Self: s.treeOf(before, after, owner)}
	if before != nil && owner != nil && before.key == "" {
		lineage.Place = before.index + 1
	}
	c := Change{Before: s.rowOf(before, owner), After: s.rowOf(after, owner), Lineage: lineage}
	if c.After != nil {
		inherited := make([]time.Duration, len(c.After)-len(after.cells))
		c.Seen = slices.Concat(after.seen, inherited)
	}
	if c.Before != nil && owner != nil {
		d.Rows, s.lineages[&c.Before[0]] = append(d.Rows, c.Before), lineage
	}
	if !slices.Equal(c.Before, c.After) || (c.Before == nil) != (c.After == nil) {
		d.Changes = append(d.Changes, c)
	}
	s.addLists(before, after, lineage.Self)
}

// rowOf returns nil for an element that only holds others. One in a response also gets the key of that response.
func (s *splitter) rowOf(e *element, owner *Tree) Row {
	switch {
	case e == nil, owner == nil && s.isWrapper(e):
		return nil
	case owner == nil:
		return present(e.cells)
	case e.cells == nil, s.table.Origin != Response:
		return e.cells
	}
	for owner.Outer != nil {
		owner = owner.Outer
	}
	return slices.Concat(e.cells, owner.Cells[:len(s.table.Key)]) // the key comes first
}

func (s *splitter) addLists(before, after *element, owner *Tree) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(before.names(), after.names())))) {
		s.addList(s.deltaOf(name), before.list(name), after.list(name), owner)
	}
}

func (s *splitter) addList(d *Delta, before, after []*element, owner *Tree) {
	places, isLeft := earlierPlaces(before, after), make([]bool, len(before))
	for i, place := range places {
		if place == NewElement {
			s.add(d, nil, after[i], owner)
		} else {
			isLeft[place] = true
			s.add(d, before[place], after[i], owner)
		}
	}
	for i, e := range before {
		if !isLeft[i] {
			s.add(d, e, nil, owner)
		}
	}
	if strings.HasSuffix(d.List, keyStep) { // an object has no order
		if d.Origin != Response {
			d.Key = []string{join(d.ListName(), KeyField)}
		}
	} else if places := orderOf(places); places != nil {
		d.Orders = append(d.Orders, Order{owner, places, columnsOf(after)})
	}
}

// orderOf returns [Order.Places] for the earlier places of some elements, or nil if they need no order.
func orderOf(places []int) []int {
	left := slices.DeleteFunc(slices.Clone(places), func(place int) bool { return place == NewElement })
	if slices.IsSorted(left) && slices.Equal(left, places[:len(left)]) {
		return nil
	}
	slices.Sort(left)
	order := slices.Clone(places)
	for i, place := range places {
		if place != NewElement {
			order[i], _ = slices.BinarySearch(left, place)
		}
	}
	return order
}

// FullName returns the name of a table, or that of a list together with its table, such as "orders.lines".
func (t *Table) FullName() string { return strings.TrimSuffix(t.Name+"."+t.ListName(), ".") }

// ListName returns what a list is called within its table, such as "lines".
func (t *Table) ListName() string {
	return strings.TrimPrefix(strings.ReplaceAll(t.List, indexMark, ""), ".")
}
