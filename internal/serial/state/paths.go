package state

import (
	"strconv"
	"strings"
)

// A column says too little about a value of nested JSON, since all elements of a list share their columns. So such a
// cell also has a path, which is a step for each field, list and key on the way to it. Each step begins with stepMark,
// and then with its kind.
const (
	stepMark = "\x1f"

	fieldStep = "." // a field of an object
	indexStep = "#" // an element of a list
	keyStep   = "*" // a field whose name is data, so that its object is a list of its values
)

// KeyField is the field that holds a name which is data; see [Row.WithKeys].
const KeyField = "key"

// indexMark stands for an index in [Table.List].
const indexMark = "[]"

// parentOf returns the path of the element that holds another one, or "" for the row itself.
func parentOf(element string) string {
	return innermostElement(element[:strings.LastIndex(element, stepMark)])
}

// lastStepOf returns the last step to an element if that is a name, or else its index.
func lastStepOf(element string) (key string, index int) {
	last := element[strings.LastIndex(element, stepMark)+len(stepMark):]
	if number, ok := strings.CutPrefix(last, indexStep); ok {
		index, _ = strconv.Atoi(number) // flatten has written it
		return "", index
	}
	return last, 0
}

// listOf returns the [Table.List] that has an element.
func listOf(element string) (list string) {
	for _, step := range strings.Split(element, stepMark)[1:] {
		switch step[:1] {
		case indexStep:
			list += indexMark
		case keyStep:
			list += fieldStep + keyStep
		default:
			list += step
		}
	}
	return list
}

// innermostElement returns the path of the innermost element on a path. It is "" for the row itself.
func innermostElement(path string) string {
	for path != "" {
		last := strings.LastIndex(path, stepMark)
		if !strings.HasPrefix(path[last:], stepMark+fieldStep) {
			return path
		}
		path = path[:last]
	}
	return ""
}

// Bare returns the cell without its path, so that it equals the same value in any other element.
func (c Cell) Bare() Cell { return Cell{Column: c.Column, Value: c.Value} }

// Set returns the bare cells of the row.
func (r Row) Set() map[Cell]bool {
	set := make(map[Cell]bool, len(r))
	for _, c := range r {
		set[c.Bare()] = true
	}
	return set
}

// A position is where a value is in a row. Its path is empty until it has entered an element.
type position struct{ column, path string }

func (p position) cell(value string) Cell { return Cell{p.column, value, p.path} }

// fullPath returns the path even outside of all elements.
func (p position) fullPath() string {
	if p.path != "" || p.column == "" {
		return p.path
	}
	return fieldSteps(p.column)
}

func fieldSteps(name string) string {
	return stepMark + fieldStep + strings.ReplaceAll(withoutMarks(name), ".", stepMark+fieldStep)
}

func withoutMarks(name string) string { return strings.ReplaceAll(name, stepMark, "?") }

func (p position) field(name string) position {
	if p.path != "" {
		p.path += fieldSteps(name)
	}
	return position{join(p.column, name), p.path}
}

func (p position) index(number string) position {
	return position{p.column, p.fullPath() + stepMark + indexStep + number}
}

func (p position) key(name string) position {
	return position{join(p.column, keyStep), p.fullPath() + stepMark + keyStep + withoutMarks(name)}
}

func join(column, field string) string {
	if column == "" {
		return field
	}
	return column + "." + field
}

// WithKeys returns the row with the names of some fields as data. If "cards" has such a field "xyz", its columns begin
// with "cards.*", and the column "cards.*.key" has the value "xyz". IsKey is given the column of each object with each
// of its fields, also those that are keys already. From has the index in r for each of the new cells.
func (r Row) WithKeys(isKey func(object, field string) bool) (keyed Row, from []int) {
	if r == nil {
		return nil, nil
	}
	keyed = Row{}
	added := make(map[position]bool)
	for i, c := range r {
		var at position
		for _, step := range strings.Split(position{c.Column, c.Path}.fullPath(), stepMark)[1:] {
			switch kind, name := step[:1], step[1:]; {
			case kind == indexStep:
				at = at.index(name)
			case isKey(at.column, name) && kind == fieldStep:
				if at = at.key(name); !added[at] {
					added[at] = true
					keyed, from = append(keyed, at.field(KeyField).cell(name)), append(from, i)
				}
			case kind == keyStep:
				at = at.key(name)
			default:
				at = at.field(name)
			}
		}
		keyed, from = append(keyed, at.cell(c.Value)), append(from, i)
	}
	return keyed, from
}
