package redis

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A layout says how the keys of one data type are read, and which rows they become.
type layout struct {
	verb      string
	arguments []string // that follow the key
	// element is the column that tells the rows of one key apart, or "" if a key has one row.
	element string
	// rows returns the rows of a value, without the columns that all types have.
	rows func(value reply) []state.Row
}

var layouts = map[string]layout{
	"string":    {"GET", nil, "", stringRows},
	"hash":      {"HGETALL", nil, "field", pairRows("field", "value")},
	"set":       {"SMEMBERS", nil, "member", setRows},
	"zset":      {"ZRANGE", []string{"0", "-1", "WITHSCORES"}, "member", pairRows("member", "score")},
	"list":      {"LRANGE", []string{"0", "-1"}, "index", listRows},
	"stream":    {"XRANGE", []string{"-", "+"}, "index", streamRows},
	"ReJSON-RL": {"JSON.GET", nil, "", stringRows},
}

func layoutOf(dataType string) layout {
	if l, ok := layouts[dataType]; ok {
		return l
	}
	return layout{"DUMP", nil, "", stringRows} // the type of a module is compared as the bytes of its value
}

func (l layout) command(key string) []string { return append([]string{l.verb, key}, l.arguments...) }

// tablesOf returns a table for each family of keys. A family has one in each database, and for each data type.
func tablesOf(keys []key) (all state.State) {
	tables := make(map[string]*state.Table)
	for _, k := range keys {
		l := layoutOf(k.dataType)
		t := &state.Table{
			Name: k.Family(), Database: fmt.Sprintf("db%d %s", k.database, k.dataType),
			Key: []string{state.FamilyColumn}, MayBeCache: true,
		}
		if l.element != "" {
			t.Key = append(t.Key, l.element)
		}
		if tables[t.ID()] == nil {
			tables[t.ID()] = t
			all = append(all, t)
		}
		t = tables[t.ID()]
		t.Rows = append(t.Rows, k.rows()...)
	}
	return all
}

func (k key) rows() (all []state.Row) {
	for _, cells := range layoutOf(k.dataType).rows(k.value) {
		row := append(state.Row{{Column: state.FamilyColumn, Value: printable(k.name)}}, cells...)
		if !k.deadline.IsZero() {
			row = row.With("expires", "true")
		}
		all = append(all, row)
	}
	return all
}

// printable returns a text as valid UTF-8.
func printable(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	return strconv.Quote(text)
}

func stringRows(value reply) []state.Row {
	text := value.text
	// The header of a HyperLogLog ends with a cached count, which even PFCOUNT writes.
	const countAt, headerLen = 8, 16
	if strings.HasPrefix(text, "HYLL") && len(text) > headerLen && text[countAt-1] == 0 {
		text = text[:countAt] + text[headerLen:]
	}
	return []state.Row{state.Row{}.With("value", text)}
}

// pairRows reads a list in which each name is followed by its value.
func pairRows(nameColumn, valueColumn string) func(reply) []state.Row {
	return func(value reply) (rows []state.Row) {
		for i := 0; i < len(value.elements); i += 2 {
			rows = append(rows, state.Row{}.With(nameColumn, value.at(i).text).With(valueColumn, value.at(i+1).text))
		}
		return sorted(rows)
	}
}

func setRows(value reply) (rows []state.Row) {
	for _, member := range value.elements {
		rows = append(rows, state.Row{}.With("member", member.text))
	}
	return sorted(rows)
}

// sorted puts rows into an order that does not depend on the server's hash function.
func sorted(rows []state.Row) []state.Row {
	slices.SortFunc(rows, func(a, b state.Row) int { return strings.Compare(a.Text(), b.Text()) })
	return rows
}

func listRows(value reply) (rows []state.Row) {
	for i, element := range value.elements {
		rows = append(rows, state.Row{}.With("index", strconv.Itoa(i)).With("value", element.text))
	}
	return rows
}

// streamRows leaves out the id of each entry, which says only when the entry was added. Its fields count as JSON.
func streamRows(value reply) (rows []state.Row) {
	for i, entry := range value.elements {
		fields, list := make(map[string]string), entry.at(1)
		for k := 0; k < len(list.elements); k += 2 {
			name := printable(list.at(k).text)
			if _, isRepeated := fields[name]; isRepeated {
				fields[name] += ", "
			}
			fields[name] += printable(list.at(k + 1).text)
		}
		text, _ := json.Marshal(fields) // these are texts
		rows = append(rows, state.Row{}.With("index", strconv.Itoa(i)).With("value", string(text)))
	}
	return rows
}
