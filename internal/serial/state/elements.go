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

// An Owner is the row or the element that holds the elements of one list.
type Owner struct {
	// Cells has its own cells and those of its own owners, as the run has left them.
	Cells Row
	// IsEarlier says that it was there before the run, and IsLasting that it is still there too.
	IsEarlier, IsLasting bool
	// Order is nil if the earlier elements have kept their order, and all new ones come after them. Otherwise it has for
	// each element its earlier place among those that are left, or NewElement. Columns has their columns then.
	Order   []int
	Columns []string
}

// NewElement stands in an order for any element that a run has added.
const NewElement = -1

// Split returns the changes with a delta for each list. It follows the delta of its table, whose rows keep only their
// own cells. For whole, see [Tracker.Whole].
func (all Changes) Split(whole func(table string) bool) (split Changes) {
	var start State // the earlier elements
	owners := make(map[*Cell]*Owner)
	for _, d := range all {
		if !d.hasElements() {
			split = append(split, d)
			continue
		}
		s := &splitter{table: d, lists: make(map[string]*Delta), owners: owners}
		own, lists := s.split()
		split = append(append(split, own), lists...)
		for _, list := range lists {
			start = append(start, new(list.Table))
			list.Rows = nil
		}
	}
	if start == nil {
		return all
	}
	tracker := NewTracker(start, time.Time{})
	tracker.Whole = whole
	tracker.addEarlierRows(split)
	for _, d := range split {
		if d.List != "" {
			for _, row := range d.Rows {
				d.RowOwners = append(d.RowOwners, owners[&row[0]])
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
	// owners has those of the earlier elements, by their first cells.
	owners map[*Cell]*Owner
}

func (s *splitter) split() (own *Delta, lists Changes) {
	own = s.deltaOf("")
	for _, row := range s.table.Rows {
		own.Rows = append(own.Rows, treeOf(row, nil).cells)
	}
	for _, row := range Subtract(s.table.Rows, s.table.Replaced(), Row.Text) {
		untouched := treeOf(row, nil)
		s.addLists(untouched, untouched, nil)
	}
	for _, c := range s.table.Changes {
		s.add(own, treeOf(c.Before, nil), treeOf(c.After, c.Seen), nil)
	}
	for _, name := range slices.Sorted(maps.Keys(s.lists))[1:] {
		lists = append(lists, s.lists[name])
	}
	return own, lists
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
func (s *splitter) add(d *Delta, before, after *element, owner *Owner) {
	c := Change{Before: s.rowOf(before, owner), After: s.rowOf(after, owner), Owner: owner}
	if c.After != nil {
		inherited := make([]time.Duration, len(c.After)-len(after.cells))
		c.Seen = slices.Concat(after.seen, inherited)
	}
	if c.Before != nil && owner != nil {
		d.Rows, s.owners[&c.Before[0]] = append(d.Rows, c.Before), owner
	}
	if !slices.Equal(c.Before, c.After) || (c.Before == nil) != (c.After == nil) {
		d.Changes = append(d.Changes, c)
	}
	s.addLists(before, after, owner)
}

// rowOf returns nil for an element that only holds others. One in a response also names its caller.
func (s *splitter) rowOf(e *element, owner *Owner) Row {
	switch {
	case e == nil, e.cells == nil && e.lists != nil:
		return nil
	case owner == nil || s.table.Origin != Response:
		return present(e.cells)
	}
	isNoKey := func(c Cell) bool { return !slices.Contains(s.table.Key, c.Column) }
	return slices.Concat(e.cells, slices.DeleteFunc(slices.Clone(owner.Cells), isNoKey))
}

func (s *splitter) addLists(before, after *element, outer *Owner) {
	cells := cmp.Or(after, before).cells
	if outer != nil && (before.names() != nil || after.names() != nil) {
		cells = slices.Concat(outer.Cells, cells)
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(before.names(), after.names())))) {
		owner := &Owner{Cells: cells, IsEarlier: before != nil, IsLasting: before != nil && after != nil}
		s.addList(s.deltaOf(name), before.list(name), after.list(name), owner)
	}
}

func (s *splitter) addList(d *Delta, before, after []*element, owner *Owner) {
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
	if first := slices.Concat(before, after)[0]; first.key != "" {
		d.Key = []string{first.cells[0].Column}
	} else if owner.Order = orderOf(places); owner.Order != nil {
		owner.Columns = columnsOf(after)
		d.Reordered = append(d.Reordered, owner)
	}
}

// orderOf returns [Owner.Order] for the earlier places of some elements.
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
