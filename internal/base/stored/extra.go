package stored

import (
	"bytes"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Extra holds the members that a struct has no fields for. A struct keeps them in a field
//
//	Extra stored.Extra `json:"-"`
//
// which also serves the structs inside of it that have none. The keys are the paths of the objects
// from that struct on. The values are their members as JSON, each after a comma.
type Extra map[string][]byte

// An Unknown is a member that no field was found for.
type Unknown struct {
	Line int
	// In is the path of its object, as in "plan.operations[2]". It is empty at the top.
	In   string
	Name string
	// Like is a known member that the object lacks, and whose name is one slip of the finger away.
	// Required says that writers never leave that one out.
	Like     string
	Required bool
}

func (u Unknown) String() string {
	text := fmt.Sprintf("line %d: unknown member %.60q", u.Line, u.Name)
	if u.In != "" {
		text += " in " + u.In
	}
	if u.Like != "" {
		text += fmt.Sprintf("; did you mean %q?", u.Like)
	}
	return text
}

// Unmarshal is json.Unmarshal for a pointer to a zero struct. It returns the unknown members, and
// keeps them in the fields of type [Extra].
func Unmarshal(data []byte, v any) ([]Unknown, error) {
	strict := json.NewDecoder(bytes.NewReader(data))
	strict.DisallowUnknownFields()
	if strict.Decode(v) == nil && len(bytes.TrimSpace(data[strict.InputOffset():])) == 0 {
		return nil, nil
	}
	reflect.ValueOf(v).Elem().SetZero()
	if err := json.Unmarshal(data, v); err != nil {
		return nil, err
	}
	var all []Unknown
	walk(data, v, func(o *object) {
		for _, m := range o.unknown {
			u := Unknown{Line: m.line, In: strings.TrimPrefix(o.path, "."), Name: m.name}
			for _, f := range o.missing {
				if alike(m.name, f.name) {
					u.Like, u.Required = f.name, f.required
				}
			}
			all = append(all, u)
			if o.extra == nil {
				continue
			}
			if *o.extra == nil {
				*o.extra = make(Extra)
			}
			name, _ := json.Marshal(m.name)
			var value bytes.Buffer
			_ = json.Compact(&value, m.value) // it was read before
			(*o.extra)[o.within] = fmt.Appendf((*o.extra)[o.within], ",%s:%s", name, &value)
		}
	})
	slices.SortStableFunc(all, func(a, b Unknown) int { return a.Line - b.Line })
	return all, nil
}

// Restore returns data, which package json has made of v, with the members that the fields of type
// [Extra] hold.
func Restore(data []byte, v any) []byte {
	var out []byte
	done := 0
	walk(data, v, func(o *object) {
		if o.extra == nil || len((*o.extra)[o.within]) == 0 {
			return
		}
		members := (*o.extra)[o.within]
		if o.empty {
			members = members[1:]
		}
		out = append(append(out, data[done:o.end]...), members...)
		done = o.end
	})
	return append(out, data[done:]...)
}

// alike reports whether two names differ in no more than letter case, the marks between words, and
// one letter that is missing, wrong, or swapped with the next.
func alike(a, b string) bool {
	a, b = wordMarks.Replace(strings.ToLower(a)), wordMarks.Replace(strings.ToLower(b))
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return len(a) <= 1 && len(b) <= 1 || len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
}

var wordMarks = strings.NewReplacer("_", "", "-", "", " ", "")

// An object is a JSON object that belongs to a struct.
type object struct {
	path    string
	extra   *Extra // that serves it, or nil
	within  string // its path from the struct that has that field
	unknown []member
	missing []field
	empty   bool
	end     int // the offset of its closing brace
}

type member struct {
	line  int
	name  string
	value json.RawMessage
}

// walk reads valid JSON beside the value that it belongs to, and visits each object at its end.
func walk(data []byte, v any, visit func(*object)) {
	w := walker{Decoder: json.NewDecoder(bytes.NewReader(data)), data: data, line: 1, visit: visit}
	w.value(reflect.ValueOf(v), object{})
}

type walker struct {
	*json.Decoder
	data          []byte
	line, counted int // the line at an offset
	visit         func(*object)
}

// value reads the next value. The place at says where it is.
func (w *walker) value(v reflect.Value, at object) {
	for v.Kind() == reflect.Pointer {
		v = v.Elem()
	}
	next := bytes.TrimLeft(w.data[w.InputOffset():], " \t\r\n,:")
	switch {
	case bytes.HasPrefix(next, []byte("{")) && v.Kind() == reflect.Struct && !decodesItself(v):
		w.object(v, at)
	case bytes.HasPrefix(next, []byte("[")) && v.Kind() == reflect.Slice && !decodesItself(v):
		_, _ = w.Token()
		for i := 0; w.More(); i++ {
			var element reflect.Value // of a member that stands twice, only the last was kept
			if i < v.Len() {
				element = v.Index(i)
			}
			w.value(element, at.below("["+strconv.Itoa(i)+"]"))
		}
		_, _ = w.Token()
	default:
		_ = w.Decode(new(json.RawMessage))
	}
}

func (o *object) below(step string) object {
	return object{path: o.path + step, extra: o.extra, within: o.within + step}
}

func (w *walker) object(v reflect.Value, o object) {
	if f, ok := v.Type().FieldByName("Extra"); ok && f.Type == reflect.TypeFor[Extra]() {
		o.extra, o.within = v.FieldByIndex(f.Index).Addr().Interface().(*Extra), ""
	}
	fields := fieldsOf(v.Type())
	o.missing = slices.Clone(fields)
	_, _ = w.Token()
	o.empty = !w.More()
	for w.More() {
		token, _ := w.Token()
		name, _ := token.(string)
		named := func(f field) bool { return strings.EqualFold(f.name, name) }
		if i := slices.IndexFunc(fields, named); i >= 0 {
			o.missing = slices.DeleteFunc(o.missing, named)
			w.value(v.FieldByIndex(fields[i].index), o.below("."+fields[i].name))
			continue
		}
		w.line += bytes.Count(w.data[w.counted:w.InputOffset()], []byte("\n"))
		w.counted = int(w.InputOffset())
		m := member{line: w.line, name: name}
		_ = w.Decode(&m.value)
		o.unknown = append(o.unknown, m)
	}
	_, _ = w.Token()
	o.end = int(w.InputOffset()) - 1
	w.visit(&o)
}

func decodesItself(v reflect.Value) bool {
	switch v.Addr().Interface().(type) {
	case json.Unmarshaler, encoding.TextUnmarshaler:
		return true
	}
	return false
}

// A field is a field of a struct that has a JSON tag, as all of stored formats do.
type field struct {
	name     string
	index    []int
	required bool
}

var fieldsByType sync.Map

func fieldsOf(t reflect.Type) []field {
	if fields, ok := fieldsByType.Load(t); ok {
		return fields.([]field)
	}
	var fields []field
	for _, f := range reflect.VisibleFields(t) {
		if name, options, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			fields = append(fields, field{name, f.Index, !strings.Contains(options, "omit")})
		}
	}
	fieldsByType.Store(t, fields)
	return fields
}
