package mongodb

import (
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"

	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A document is one of BSON that is known to be whole. A value in it is a document, an array, a string, or a literal.
type (
	document []element
	array    []any
	literal  string // stands in JSON as it is
)

type element struct {
	name  string
	value any
}

// deepest is how far MongoDB lets documents be nested, with room for the command around them.
const deepest = 200

func parse(raw bsoncore.Document, depth int) (d document, ok bool) {
	if depth > deepest || raw.Validate() != nil {
		return nil, false
	}
	elements, err := raw.Elements()
	for _, e := range elements {
		v, ok := valueOf(e.Value(), depth)
		if !ok {
			return nil, false
		}
		d = append(d, element{e.Key(), v})
	}
	return d, err == nil
}

// valueOf gives a value the form in which programs print it, so that a report finds it again. The library's extended
// JSON would wrap each number and id in an object of its own.
func valueOf(v bsoncore.Value, depth int) (value any, ok bool) {
	switch v.Type {
	case bsoncore.TypeEmbeddedDocument:
		return parse(v.Data, depth+1)
	case bsoncore.TypeArray:
		d, ok := parse(v.Data, depth+1)
		list := make(array, len(d))
		for i, e := range d {
			list[i] = e.value
		}
		return list, ok
	case bsoncore.TypeString:
		return v.StringValueOK()
	case bsoncore.TypeInt32, bsoncore.TypeInt64:
		n, ok := v.AsInt64OK()
		return literal(strconv.FormatInt(n, 10)), ok
	case bsoncore.TypeDouble:
		n, ok := v.DoubleOK()
		return literal(strconv.FormatFloat(n, 'f', -1, 64)), ok
	case bsoncore.TypeObjectID:
		return hex.EncodeToString(v.Data), true
	case bsoncore.TypeDateTime:
		t, ok := v.TimeOK()
		return t.UTC().Format(time.RFC3339Nano), ok
	case bsoncore.TypeBinary:
		const uuid = 4
		subtype, b, ok := v.BinaryOK()
		if subtype == uuid && len(b) == 16 {
			return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:]), ok
		}
		return talk.Show(b), ok
	case bsoncore.TypeCodeWithScope, bsoncore.TypeDBPointer: // both are deprecated
		return talk.Show(v.Data), true
	}
	return literal(v.String()), true
}

// get returns the value at the end of a path of names, or nil.
func (d document) get(name string, further ...string) any {
	for _, e := range d {
		if e.name != name {
			continue
		}
		if len(further) == 0 {
			return e.value
		}
		inner, _ := e.value.(document)
		return inner.get(further[0], further[1:]...)
	}
	return nil
}

// plain returns a value without quotes, and "" for a missing one.
func plain(value any) string {
	if text, ok := value.(string); ok || value == nil {
		return text
	}
	return show(value)
}

// show returns a value as JSON.
func show(value any) string {
	var b strings.Builder
	write(&b, value)
	return b.String()
}

func write(b *strings.Builder, value any) {
	switch v := value.(type) {
	case document:
		b.WriteByte('{')
		for i, e := range v {
			if i > 0 {
				b.WriteByte(',')
			}
			b.WriteString(strconv.Quote(e.name) + ":")
			write(b, e.value)
		}
		b.WriteByte('}')
	case array:
		b.WriteByte('[')
		for i, item := range v {
			if i > 0 {
				b.WriteByte(',')
			}
			write(b, item)
		}
		b.WriteByte(']')
	case string:
		b.WriteString(strconv.Quote(v))
	case literal:
		b.WriteString(string(v))
	}
}
