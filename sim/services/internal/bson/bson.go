// Package bson reads and writes the documents of MongoDB, so that the main module needs no driver.
package bson

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"
)

// A Document has fields in an order.
type Document []Field

// A Field has a value that is nil, a bool, an int32, an int64, a float64, a string, a time.Time, a Document, a []any, a
// Binary or an Opaque.
type Field struct {
	Name  string
	Value any
}

// A Binary is a string of bytes.
type Binary struct {
	Subtype byte
	Data    string
}

// An Opaque is a value of any other type, such as an ObjectId, as it is encoded.
type Opaque struct {
	Type byte
	Data string
}

// The types, with the numbers of the specification.
const (
	typeDouble byte = iota + 1
	typeString
	typeDocument
	typeArray
	typeBinary
	typeUndefined
	typeObjectID
	typeBoolean
	typeDateTime
	typeNull
	typeRegex
	typeDBPointer
	typeCode
	typeSymbol
	typeCodeWithScope
	typeInt32
	typeTimestamp
	typeInt64
	typeDecimal128
	typeMaxKey byte = 0x7f
	typeMinKey byte = 0xff
)

// New returns the document that has some names, each followed by its value.
func New(namesAndValues ...any) (d Document) {
	for i := 0; i+1 < len(namesAndValues); i += 2 {
		d = append(d, Field{namesAndValues[i].(string), namesAndValues[i+1]})
	}
	return d
}

// Get returns the field at the end of some names, or the zero value if that is missing or no T.
func Get[T any](d Document, names ...string) T {
	var value any = d
	for _, name := range names {
		outer, _ := value.(Document)
		value = nil
		for _, f := range outer {
			if f.Name == name {
				value = f.Value
			}
		}
	}
	result, _ := value.(T)
	return result
}

// Number returns a value of any type of number but Decimal128.
func Number(value any) (_ float64, ok bool) {
	switch v := value.(type) {
	case int32:
		return float64(v), true
	case int64:
		return float64(v), true
	case float64:
		return v, true
	}
	return 0, false
}

var little = binary.LittleEndian

// Append adds the encoded document to some data. It panics for a value that no Field may have.
func (d Document) Append(data []byte) []byte {
	start := len(data)
	data = little.AppendUint32(data, 0)
	for _, f := range d {
		typeAt := len(data)
		var valueType byte
		data, valueType = appendValue(fmt.Appendf(data, "\x00%s\x00", f.Name), f.Value)
		data[typeAt] = valueType
	}
	data = append(data, 0)
	little.PutUint32(data[start:], uint32(len(data)-start))
	return data
}

func appendValue(data []byte, value any) (_ []byte, valueType byte) {
	switch v := value.(type) {
	case nil:
		return data, typeNull
	case bool:
		if v {
			return append(data, 1), typeBoolean
		}
		return append(data, 0), typeBoolean
	case int32:
		return little.AppendUint32(data, uint32(v)), typeInt32
	case int64:
		return little.AppendUint64(data, uint64(v)), typeInt64
	case float64:
		return little.AppendUint64(data, math.Float64bits(v)), typeDouble
	case string:
		return append(little.AppendUint32(data, uint32(len(v)+1)), v+"\x00"...), typeString
	case time.Time:
		return little.AppendUint64(data, uint64(v.UnixMilli())), typeDateTime
	case Document:
		return v.Append(data), typeDocument
	case []any:
		var elements Document
		for i, element := range v {
			elements = append(elements, Field{strconv.Itoa(i), element})
		}
		return elements.Append(data), typeArray
	case Binary:
		return append(append(little.AppendUint32(data, uint32(len(v.Data))), v.Subtype), v.Data...), typeBinary
	case Opaque:
		return append(data, v.Data...), v.Type
	}
	panic(fmt.Sprintf("bson: a document has a %T", value))
}

var errMalformed = errors.New("a document is malformed")

// maxDepth is how far MongoDB lets documents be nested, with room for the reply around them.
const maxDepth = 200

// Parse reads the document that is all of some data.
func Parse(data []byte) (Document, error) { return parse(data, 0) }

func parse(data []byte, depth int) (Document, error) {
	const emptySize = 5
	if len(data) < emptySize || sizeAt(data) != len(data) || depth > maxDepth {
		return nil, errMalformed
	}
	d := Document{}
	for rest := data[4 : len(data)-1]; len(rest) > 0; {
		valueType := rest[0]
		name, after, hasName := bytes.Cut(rest[1:], []byte{0})
		size := sizeOf(valueType, after)
		if !hasName || size < 0 || size > len(after) {
			return nil, errMalformed
		}
		value, err := parseValue(valueType, after[:size], depth)
		if err != nil {
			return nil, err
		}
		d = append(d, Field{string(name), value})
		rest = after[size:]
	}
	return d, nil
}

// sizeAt returns the size that some data begins with. Without a valid one, it returns more than the data has.
func sizeAt(data []byte) int {
	if len(data) < 4 || int64(little.Uint32(data)) > int64(len(data)) {
		return len(data) + 1
	}
	return int(little.Uint32(data))
}

// sizeOf returns the size of the value that some data begins with, or -1 if that can't be known.
func sizeOf(valueType byte, data []byte) int {
	const objectIDSize = 12
	switch valueType {
	case typeUndefined, typeNull, typeMinKey, typeMaxKey:
		return 0
	case typeBoolean:
		return 1
	case typeInt32:
		return 4
	case typeDouble, typeDateTime, typeTimestamp, typeInt64:
		return 8
	case typeObjectID:
		return objectIDSize
	case typeDecimal128:
		return 16
	case typeDocument, typeArray, typeCodeWithScope:
		return sizeAt(data)
	case typeString, typeCode, typeSymbol:
		return 4 + sizeAt(data)
	case typeBinary:
		return 4 + 1 + sizeAt(data)
	case typeDBPointer:
		return 4 + sizeAt(data) + objectIDSize
	case typeRegex: // its pattern and its options each end in a zero
		if parts := bytes.SplitN(data, []byte{0}, 3); len(parts) == 3 {
			return len(data) - len(parts[2])
		}
	}
	return -1
}

// parseValue is given as many bytes as sizeOf says.
func parseValue(valueType byte, data []byte, depth int) (any, error) {
	switch valueType {
	case typeNull:
		return nil, nil
	case typeBoolean:
		return data[0] != 0, nil
	case typeInt32:
		return int32(little.Uint32(data)), nil
	case typeInt64:
		return int64(little.Uint64(data)), nil
	case typeDouble:
		return math.Float64frombits(little.Uint64(data)), nil
	case typeString:
		return string(bytes.TrimSuffix(data[4:], []byte{0})), nil
	case typeDateTime:
		return time.UnixMilli(int64(little.Uint64(data))).UTC(), nil
	case typeBinary:
		return Binary{Subtype: data[4], Data: string(data[5:])}, nil
	case typeDocument:
		return parse(data, depth+1)
	case typeArray:
		d, err := parse(data, depth+1)
		elements := []any{}
		for _, f := range d {
			elements = append(elements, f.Value)
		}
		return elements, err
	}
	return Opaque{Type: valueType, Data: string(data)}, nil
}
