package state

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// An element is a row or an entry of one of its lists, with the lists that it has itself.
type element struct {
	// cells are its own, without their paths. Seen has a time for each; see [Change.Seen].
	cells Row
	seen  []time.Duration
	// key is its name if that is data, together with a mark. Otherwise index is its place in its list.
	key   string
	index int
	lists map[string][]*element // by [Table.List]
}

// elementOf returns nil for a row that is nil. Seen may be nil.
func elementOf(row Row, seen []time.Duration) *element {
	if row == nil {
		return nil
	}
	byPath := map[string]*element{"": {}}
	var find func(path string) *element
	find = func(path string) *element {
		if byPath[path] == nil {
			e, parent := new(element), find(parentOf(path))
			e.key, e.index = lastStepOf(path)
			if parent.lists == nil {
				parent.lists = make(map[string][]*element)
			}
			list := listOf(path)
			byPath[path], parent.lists[list] = e, append(parent.lists[list], e)
		}
		return byPath[path]
	}
	for i, c := range row {
		e := find(innermostElement(c.Path))
		e.cells, e.seen = append(e.cells, c.Bare()), append(e.seen, 0)
		if i < len(seen) {
			e.seen[len(e.seen)-1] = seen[i]
		}
	}
	for _, e := range byPath {
		for _, list := range e.lists {
			slices.SortStableFunc(list, func(a, b *element) int { return a.index - b.index })
		}
	}
	return byPath[""]
}

// names returns those of the element's lists, in order. The element may be nil.
func (e *element) names() []string {
	if e == nil || e.lists == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(e.lists))
}

func (e *element) list(name string) []*element {
	if e == nil {
		return nil
	}
	return e.lists[name]
}

// identity is the same for an element that has kept its name, or that has no name and has not changed.
func (e *element) identity() string {
	if e.key != "" {
		return e.key
	}
	return e.text()
}

func (e *element) text() string {
	var b strings.Builder
	b.WriteString(e.cells.Text())
	for _, name := range e.names() {
		for _, inner := range e.lists[name] {
			b.WriteString("\xfd" + inner.text() + "\xfc") // no cell has these bytes
		}
	}
	return b.String()
}

// allCells returns its own cells with some path, and then those of its elements with the names of their lists as paths.
func (e *element) allCells(path string) (all Row) {
	for _, c := range e.cells {
		all = append(all, Cell{c.Column, c.Value, path})
	}
	for _, name := range e.names() {
		for _, inner := range e.lists[name] {
			all = append(all, inner.allCells(name)...)
		}
	}
	return all
}

func columnsOf(elements []*element) []string {
	var all []Row
	for _, e := range elements {
		all = append(all, e.allCells(""))
	}
	return Columns(all...)
}

// earlierPlaces returns for each element of a list where it has been in an earlier version, or NewElement. An element
// without a name that has changed is found as the row of a table without a key is.
func earlierPlaces(before, after []*element) (places []int) {
	places = slices.Repeat([]int{NewElement}, len(after))
	if len(before) == 0 {
		return places
	}
	free := make(map[string][]int)
	for i, e := range before {
		identity := e.identity()
		free[identity] = append(free[identity], i)
	}
	var added []int
	for i, e := range after {
		if identity := e.identity(); len(free[identity]) > 0 {
			places[i], free[identity] = free[identity][0], free[identity][1:]
		} else if e.key == "" {
			added = append(added, i)
		}
	}
	gone := slices.Sorted(slices.Values(slices.Concat(slices.Collect(maps.Values(free))...)))
	var removed []Row
	for _, i := range gone {
		removed = append(removed, present(before[i].cells))
	}
	find := finder(removed, nil, len(added) == 1)
	for _, i := range added {
		if k := find(after[i].cells); k >= 0 {
			places[i], removed[k] = gone[k], nil
		}
	}
	return places
}
