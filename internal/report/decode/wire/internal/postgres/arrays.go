package postgres

import (
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

const (
	mostDimensions = 6 // MAXDIM in PostgreSQL
	// deepest limits how arrays and records nest, because each level may double the text by quoting it.
	deepest = 4
	spaces  = " \t\n\r\v\f"
)

type array struct {
	oid        uint32 // of the elements
	dimensions []dimension
	elements   [][]byte // with the last dimension changing fastest
}

type dimension struct{ length, lower int }

// parseArray reads the binary form of an array: the number of dimensions, whether it has a NULL, the type of its
// elements, the length and lower bound of each dimension, and the elements.
func parseArray(data []byte) (a array, ok bool) {
	r := &talk.Reader{Rest: data}
	dimensions, flags := r.Big(4), r.Big(4)
	if a.oid = uint32(r.Big(4)); dimensions > mostDimensions || flags > 1 || a.oid == 0 {
		return a, false
	}
	count := min(dimensions, 1)
	for range dimensions {
		length, lower := r.Big(4), int32(r.Big(4))
		count = min(count*length, uint64(len(data))) // more would not fit, and might overflow
		a.dimensions = append(a.dimensions, dimension{int(length), int(lower)})
	}
	for ; count > 0 && !r.Bad; count-- {
		a.elements = append(a.elements, sized(r))
	}
	return a, !r.Bad && len(r.Rest) == 0
}

// show returns an array in the syntax of PostgreSQL, such as {{1,2},{3,NULL}} or [0:1]={"a b",c}.
func (a array) show(depth int) string {
	if len(a.elements) == 0 {
		return "{}"
	}
	delimiter := ","
	if a.oid == pgtype.BoxOID {
		delimiter = ";"
	}
	parts := make([]string, len(a.elements))
	for i, data := range a.elements {
		if parts[i] = "NULL"; data == nil {
			continue
		}
		text := binaryValue(a.oid, data, depth+1)
		if text == "" || strings.EqualFold(text, "NULL") || strings.ContainsAny(text, `{}"\`+delimiter+spaces) {
			text = `"` + arrayEscapes.Replace(text) + `"`
		}
		parts[i] = text
	}
	bounds, usual := "", true
	for i := len(a.dimensions) - 1; i >= 0; i-- {
		d := a.dimensions[i]
		bounds, usual = fmt.Sprintf("[%d:%d]", d.lower, d.lower+d.length-1)+bounds, usual && d.lower == 1
		groups := make([]string, len(parts)/d.length)
		for j := range groups {
			groups[j] = "{" + strings.Join(parts[j*d.length:][:d.length], delimiter) + "}"
		}
		parts = groups
	}
	if usual {
		return parts[0]
	}
	return bounds + "=" + parts[0]
}

var (
	arrayEscapes  = strings.NewReplacer(`\`, `\\`, `"`, `\"`)
	recordEscapes = strings.NewReplacer(`\`, `\\`, `"`, `""`)
)

// A field is a part of a record, which is a value of a composite type.
type field struct {
	oid  uint32
	data []byte
}

// parseRecord reads the binary form of a record: the number of fields, and the type and value of each.
func parseRecord(data []byte) (fields []field, ok bool) {
	r := &talk.Reader{Rest: data}
	for count := r.Big(4); count > 0 && !r.Bad; count-- {
		f := field{oid: uint32(r.Big(4))}
		if f.data = sized(r); f.oid == 0 {
			return nil, false
		}
		fields = append(fields, f)
	}
	return fields, len(fields) > 0 && !r.Bad && len(r.Rest) == 0
}

// showRecord returns a record in the syntax of PostgreSQL, such as (1,"a b",), where the last field is NULL.
func showRecord(fields []field, depth int) string {
	parts := make([]string, len(fields))
	for i, f := range fields {
		if f.data == nil {
			continue
		}
		parts[i] = binaryValue(f.oid, f.data, depth+1)
		if parts[i] == "" || strings.ContainsAny(parts[i], `()"\,`+spaces) {
			parts[i] = `"` + recordEscapes.Replace(parts[i]) + `"`
		}
	}
	return "(" + strings.Join(parts, ",") + ")"
}
