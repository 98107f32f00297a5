package state

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"
)

// Body is the column of a text that is no JSON, and has no column of its own.
const Body = "body"

// maxValueLen is the size from which on a text is kept only as a hash.
const maxValueLen = 256 << 10

// With returns the row with a further value. A text that is a JSON object or list becomes a cell for
// each of its values.
func (r Row) With(column, text string) Row {
	if v, ok := decode(text); ok {
		return r.flatten(column, v, nil)
	}
	if len(text) > maxValueLen || !utf8.ValidString(text) {
		text = fmt.Sprintf("sha256-%x", sha256.Sum256([]byte(text)))
	}
	if column == "" {
		column = Body
	}
	return append(r, Cell{strings.ToValidUTF8(column, "?"), text})
}

// Document returns the rows of a text, such as the body of a response. In JSON, each element of an
// outermost list is a row, and what is left over is one more.
func Document(text string) (rows []Row) {
	v, ok := decode(text)
	if !ok {
		return []Row{Row{}.With("", text)}
	}
	rest := Row{}.flatten("", v, &rows)
	if len(rest) > 0 {
		rows = append(rows, rest)
	}
	return rows
}

// Tables is like Document, but a list in a field of a JSON object is a table with the name of that
// field. The rest of the text gets the given name.
func Tables(name, text string) (s State) {
	var fields map[string]json.RawMessage
	if json.Unmarshal([]byte(text), &fields) != nil {
		return State{{Name: name, Rows: Document(text)}}
	}
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		var elements []json.RawMessage
		if IsGeneratedName(field) || json.Unmarshal(fields[field], &elements) != nil {
			continue
		}
		t := s.Table(Table{Name: field})
		if elements != nil { // an empty list may be null
			t.Rows = Document(string(fields[field]))
		}
		delete(fields, field)
	}
	rest, _ := json.Marshal(fields) // they were JSON
	return append(s, &Table{Name: name, Rows: Document(string(rest))})
}

// decode reads a JSON object or list, and keeps the digits of its numbers.
func decode(text string) (v any, ok bool) {
	text = strings.TrimSpace(text)
	if text == "" || text[0] != '{' && text[0] != '[' {
		return nil, false
	}
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	err := d.Decode(&v)
	return v, err == nil && d.InputOffset() == int64(len(text))
}

// flatten adds a decoded value to the row. The elements of its lists become rows of their own, unless
// split is nil.
func (r Row) flatten(column string, v any, split *[]Row) Row {
	switch v := v.(type) {
	case nil:
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			field := join(column, name)
			if IsGeneratedName(name) { // the object is a list of its values, by their ids
				field = join(column, "*")
				r = append(r, Cell{field + ".key", name})
			}
			r = r.flatten(field, v[name], split)
		}
	case []any:
		for _, element := range v {
			if split != nil {
				*split = append(*split, Row{}.flatten(column, element, nil))
			} else {
				r = r.flatten(column, element, split)
			}
		}
	default:
		r = r.With(column, fmt.Sprint(v))
	}
	return r
}

func join(column, field string) string {
	if column == "" {
		return field
	}
	return column + "." + field
}

// IsGeneratedName reports whether a field of JSON or a part of a path looks like an id. Such a name
// is compared as a value, since no other run would have a column or a table that is called so.
func IsGeneratedName(name string) bool {
	const manyDigits, longName = 4, 16
	digits := 0
	for _, c := range name {
		if '0' <= c && c <= '9' {
			digits++
		}
	}
	return digits >= manyDigits || digits > 0 && len(name) >= longName && !strings.Contains(name[len(name)/2:], "_")
}

// Hex is a value that JSON has in hexadecimal. The client of a database can print any bytes that way.
type Hex string

// UnmarshalText implements [encoding.TextUnmarshaler].
func (h *Hex) UnmarshalText(text []byte) error {
	data, err := hex.AppendDecode(nil, text)
	*h = Hex(data)
	return err
}
