package compare

import (
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// The elements of nested JSON are child rows. Their order does not count, but their values stay
// together. So a flag that moves from one address to another is a difference, although each column
// has the same values as before.

// byElement returns the cells of a row by their elements. An element that only holds others has no cells.
func byElement(row state.Row) map[string]state.Row {
	all := map[string]state.Row{"": nil}
	for _, c := range row {
		element := c.Element()
		all[element] = append(all[element], c.Bare())
		for element != "" {
			element = state.Parent(element)
			if _, isKnown := all[element]; isKnown {
				break
			}
			all[element] = nil
		}
	}
	return all
}

// outermostFirst returns some elements so that each comes before those that it holds.
func outermostFirst(elements map[string]state.Row) []string {
	return slices.Sorted(maps.Keys(elements))
}

// textsOf returns a text for each element of a sorted row. It stands for the element's cells and for its own elements.
func textsOf(row state.Row) map[string]string {
	elements := byElement(row)
	texts, children := make(map[string]string), make(map[string][]string)
	for _, element := range slices.Backward(outermostFirst(elements)) {
		slices.Sort(children[element])
		texts[element] = shortened(elements[element].Text() + strings.Join(children[element], ""))
		parent := state.Parent(element)
		children[parent] = append(children[parent], "\xfd"+texts[element]+"\xfc") // no cell has these bytes
	}
	return texts
}

// kindsOf returns Row.kinds, given the row as its columns' rules mask it.
func kindsOf(raw, masked state.Row) map[string]string {
	kinds, cells := make(map[string]string), byElement(masked)
	for _, element := range outermostFirst(byElement(raw)) {
		kinds[element] = shortened(kinds[state.Parent(element)] + strings.Map(withoutDigits, cells[element].Text()))
	}
	return kinds
}

// shortened returns a hash in the place of a long text, so that using it takes no time that grows with its row.
func shortened(text string) string {
	const maxLen = 512
	if len(text) <= maxLen {
		return text
	}
	sum := sha256.Sum256([]byte(text))
	return text[:maxLen/2] + string(sum[:])
}

// movedColumns returns the columns that differ between the elements of two rows which have the same values. It pairs
// the elements without an equal one in the order of their lists.
func (r *Row) movedColumns(other *Row) (columns []string) {
	own, others := r.elementsInOrder(), other.elementsInOrder()
	extra, missing := state.Subtract(own, others, state.Row.Text), state.Subtract(others, own, state.Row.Text)
	for i := range min(len(extra), len(missing)) {
		columns = append(columns, differingColumns(extra[i], missing[i])...)
	}
	if columns == nil { // whole elements have moved to other parents
		inElements := slices.DeleteFunc(slices.Clone(r.Masked), func(c state.Cell) bool {
			return state.Parent(c.Element()) == ""
		})
		columns = state.Columns(slices.Concat(inElements, slices.Concat(extra...), slices.Concat(missing...)))
	}
	slices.Sort(columns)
	return slices.Compact(columns)
}

// elementsInOrder returns the masked cells of each element, in the order in which the elements were read.
func (r *Row) elementsInOrder() (all []state.Row) {
	left := byElement(r.Masked)
	for _, c := range r.Raw {
		if cells := left[c.Element()]; cells != nil {
			all = append(all, cells)
			delete(left, c.Element())
		}
	}
	return all
}

// replacedIn returns Row.replaced for an updated row. An element follows the earlier one with which it shares a value
// that no other has, wherever that was in its list.
func replacedIn(c state.Change) map[state.Cell]string {
	if c.Before == nil {
		return nil
	}
	before, old := byElement(c.Before), c.Before.Set()
	earlier := earlierElements(c.Before, c.After)
	sets, values := make(map[string]map[state.Cell]bool), make(map[string]map[string]string)
	replaced := make(map[state.Cell]string)
	for _, cell := range c.After {
		element, isPaired := earlier[cell.Element()]
		if !isPaired {
			if !old[cell.Bare()] {
				replaced[cell] = ""
			}
			continue
		}
		if sets[element] == nil {
			sets[element], values[element] = before[element].Set(), singleValues(before[element])
		}
		if !sets[element][cell.Bare()] {
			replaced[cell] = values[element][cell.Column]
		}
	}
	return replaced
}

// earlierElements returns for each element of an updated row the one that it has been, if that is known.
func earlierElements(before, after state.Row) map[string]string {
	was, now := holders(before), holders(after)
	earlier := map[string]string{"": ""}
	for _, c := range after {
		_, isPaired := earlier[c.Element()]
		if !isPaired && len(now[c.Bare()]) == 1 && len(was[c.Bare()]) == 1 {
			earlier[c.Element()] = was[c.Bare()][0]
		}
	}
	return earlier
}

func holders(row state.Row) map[state.Cell][]string {
	elements := make(map[state.Cell][]string)
	for _, c := range row {
		elements[c.Bare()] = append(elements[c.Bare()], c.Element())
	}
	return elements
}

// singleValues returns the values of an element by their columns, and "" for a column that has several.
func singleValues(element state.Row) map[string]string {
	values := make(map[string]string)
	for _, c := range element {
		if _, isList := values[c.Column]; isList {
			values[c.Column] = ""
		} else {
			values[c.Column] = c.Value
		}
	}
	return values
}
