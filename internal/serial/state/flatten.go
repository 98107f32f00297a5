package state

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Body is the column of a text that is no JSON, and has no column of its own.
const Body = "body"

// maxValueLen is the size from which on a text is kept only as a hash.
const maxValueLen = 256 << 10

// With returns the row with a further value. A text that is a JSON object or list becomes a cell for
// each of its values.
func (r Row) With(column, text string) Row { return r.with(position{column: column}, text) }

func (r Row) with(at position, text string) Row {
	if v, ok := decode(text); ok {
		return r.flatten(at, v, nil)
	}
	if len(text) > maxValueLen || !utf8.ValidString(text) {
		text = fmt.Sprintf("sha256-%x", sha256.Sum256([]byte(text)))
	}
	if at.column == "" {
		at = at.field(Body)
	}
	at.column, at.path = strings.ToValidUTF8(at.column, "?"), strings.ToValidUTF8(at.path, "?")
	return append(r, at.cell(text))
}

// Document returns the rows of a text, such as the body of a response. In JSON, each element of an
// outermost list is a row, and what is left over is one more.
func Document(text string) (rows []Row) {
	v, ok := decode(text)
	if !ok {
		return []Row{Row{}.With("", text)}
	}
	rest := Row{}.flatten(position{}, v, &rows)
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
		if json.Unmarshal(fields[field], &elements) != nil {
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
func (r Row) flatten(at position, v any, split *[]Row) Row {
	switch v := v.(type) {
	case nil:
	case map[string]any:
		isSet := at.column != "" && hasOnlyEmptyObjects(v) // as Go encodes a map[string]struct{}
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if isSet || hasManyDigits(name) {
				r = r.flattenEntry(at.key(name), name, v[name], split)
			} else {
				r = r.flatten(at.field(name), v[name], split)
			}
		}
	case []any:
		for i, element := range v {
			if split != nil {
				*split = append(*split, Row{}.flatten(at, element, nil))
			} else {
				r = r.flatten(at.index(strconv.Itoa(i)), element, nil)
			}
		}
	default:
		r = r.with(at, fmt.Sprint(v))
	}
	return r
}

// flattenEntry is like flatten for the value of a field whose name is data. Each row that it adds to gets that name.
func (r Row) flattenEntry(at position, name string, v any, split *[]Row) Row {
	key := at.field(KeyField).cell(name)
	if split == nil {
		return append(r, key).flatten(at, v, nil)
	}
	var rows []Row
	own := Row{}.flatten(at, v, &rows)
	for _, row := range rows {
		*split = append(*split, append(Row{key}, row...))
	}
	if len(own) == 0 && rows != nil {
		return r
	}
	return append(append(r, key), own...)
}

func hasOnlyEmptyObjects(object map[string]any) bool {
	for _, v := range object {
		if fields, ok := v.(map[string]any); !ok || len(fields) > 0 {
			return false
		}
	}
	return true
}

// hasManyDigits reports whether the name of a field is data rather than a column, so that findings can do without it.
// This hides nothing, since the name is then compared as a value. Package compare finds the other such names.
func hasManyDigits(name string) bool {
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
