package secrets

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// The text of a value often lacks the names that tell its secrets: %v prints {ann hunter2}, and a String method prints
// what it likes. The value itself still has these names.

// A Named is a value whose name stands elsewhere.
type Named struct {
	Name  string
	Value any
}

// InValues returns the secrets in Go values, for [Set.With]. They are the strings and bytes under the name of a
// secret, which may be that of a field, its name in JSON, the key in a map, or a field Key or Name beside the value.
// It calls no method of the values.
func InValues(values ...any) []string {
	w := walk{seen: make(map[visit]bool), fields: make(map[reflect.Type][]field)}
	for _, v := range values {
		w.value(reflect.ValueOf(v), ordinary, 0)
	}
	return w.found
}

var (
	// keyFields say what the other fields of their struct are about, as in {Key: "db_password", Value: "hunter2"}.
	keyFields = strings.Fields("key name")
	// valueFields have the name that a key gives them, or else that of their struct.
	valueFields = strings.Fields("value values val old new data string out")
)

// maxDepth bounds the recursion in a long list.
const maxDepth = 64

// A walk collects the secrets of values.
type walk struct {
	found  []string
	seen   map[visit]bool
	fields map[reflect.Type][]field
}

// A visit is a pointer, a map or a slice under a kind of name. Values may share them, or contain themselves.
type visit struct {
	at     uintptr
	length int
	of     reflect.Type
	kind   kind
}

// A field is what the name of a struct's field says.
type field struct {
	kind                    kind
	isKey, isValue, isInput bool
}

// value looks through a value whose name is of some kind.
func (w *walk) value(v reflect.Value, k kind, depth int) {
	if depth++; depth > maxDepth {
		return
	}
	switch v.Kind() {
	case reflect.String:
		w.found = append(w.found, k.secretsOf(v.String())...)
	case reflect.Interface:
		w.value(v.Elem(), k, depth)
	case reflect.Pointer:
		// Neither fmt nor JSON prints what an unexported field points to, and it may be in use elsewhere.
		if (v.CanInterface() || k != ordinary) && w.isNew(v, 0, k) {
			w.value(v.Elem(), k, depth)
		}
	case reflect.Struct:
		k = max(k, w.kindOfKey(v))
		for i, f := range w.fieldsOf(v.Type()) {
			if f.isValue {
				f.kind = max(f.kind, k)
			}
			w.value(v.Field(i), f.kind, depth)
		}
	case reflect.Map:
		if w.isNew(v, 0, k) {
			for key, element := range v.Seq2() {
				// A map of credentials may hold the name of a user too, so its own name counts for less.
				w.value(element, max(min(k, ifRandom), kindOfText(key)), depth)
			}
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			w.bytes(v, k)
		} else if v.Kind() == reflect.Array || w.isNew(v, v.Len(), k) {
			for i := range v.Len() {
				w.value(v.Index(i), k, depth)
			}
		}
	}
}

// bytes notes a secret that is a slice or an array of bytes, also as the numbers that %v prints.
func (w *walk) bytes(v reflect.Value, k kind) {
	if k == ordinary || v.IsZero() {
		return
	}
	data := make([]byte, min(v.Len(), longest))
	for i := range data {
		data[i] = byte(v.Index(i).Uint())
	}
	if found := k.secretsOf(string(data)); found != nil && distinctive(string(data)) {
		w.found = append(append(w.found, found...), strings.Trim(fmt.Sprint(data), "[]"))
	}
}

func (w *walk) isNew(v reflect.Value, length int, k kind) bool {
	at := visit{v.Pointer(), length, v.Type(), k}
	seen := w.seen[at]
	w.seen[at] = true
	return !seen
}

// kindOfKey returns the kind of the key that a struct has. The key of an operation is in its input, and names
// its output too.
func (w *walk) kindOfKey(v reflect.Value) (k kind) {
	for i, f := range w.fieldsOf(v.Type()) {
		if f.isKey {
			k = max(k, kindOfText(v.Field(i)))
		} else if f.isInput && v.Field(i).Kind() == reflect.Struct {
			k = max(k, w.kindOfKey(v.Field(i)))
		}
	}
	return k
}

// kindOfText returns the kind of a value as a name. Only strings have one.
func kindOfText(v reflect.Value) kind {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if v.Kind() != reflect.String {
		return ordinary
	}
	return kindOf(v.String())
}

func (w *walk) fieldsOf(t reflect.Type) []field {
	fields, ok := w.fields[t]
	if ok {
		return fields
	}
	for i := range t.NumField() {
		f := t.Field(i)
		name := strings.ToLower(f.Name)
		inJSON, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		fields = append(fields, field{
			kind:    max(kindOf(f.Name), kindOf(inJSON)),
			isKey:   slices.Contains(keyFields, name),
			isValue: slices.Contains(valueFields, name),
			isInput: name == "in",
		})
	}
	w.fields[t] = fields
	return fields
}
