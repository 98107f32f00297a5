package delve

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
)

// A Value is what an expression has come to. Delve loads only the beginning of a long value, and the outer levels of
// a nested one.
type Value struct {
	Name, Type string
	Kind       reflect.Kind
	Value      string // of a number, a boolean, a string, a function or a time
	Addr, Base uint64
	OnlyAddr   bool
	Len, Cap   int64
	Children   []Value // fields, elements, keys and values in turn, or what it points to
	Unreadable string  // why there is no value
}

// String returns the value in one line, much as the verb %+v of package fmt would. "…" stands for what was not loaded.
func (v Value) String() string {
	switch {
	case v.Unreadable != "":
		return "(" + v.Unreadable + ")"
	case v.isNil():
		return "nil"
	case v.Type == "time.Duration":
		return v.duration()
	case v.Kind == reflect.String:
		return strconv.Quote(v.Value) + v.rest(len(v.Value), "")
	case v.Kind == reflect.Chan:
		return v.channel()
	case v.Value != "" && v.Kind != reflect.Pointer && v.Kind != reflect.UnsafePointer:
		return v.Value
	}
	var parts []string
	for _, c := range v.Children {
		parts = append(parts, c.String())
	}
	switch v.Kind {
	case reflect.Pointer, reflect.UnsafePointer:
		if len(parts) == 0 || v.Children[0].OnlyAddr { // its address differs from run to run
			return "&…"
		}
		return "&" + parts[0]
	case reflect.Interface:
		if len(parts) == 0 {
			return "…"
		}
		return v.Children[0].Type + "(" + parts[0] + ")"
	case reflect.Struct:
		for i, c := range v.Children {
			parts[i] = c.Name + ":" + parts[i]
		}
		return "{" + strings.Join(parts, " ") + v.rest(len(parts), " ") + "}"
	case reflect.Map:
		var pairs []string
		for i := 1; i < len(parts); i += 2 {
			pairs = append(pairs, parts[i-1]+":"+parts[i])
		}
		return "map[" + strings.Join(pairs, " ") + v.rest(len(pairs), " ") + "]"
	}
	if text, ok := v.bytes(); ok {
		return strconv.Quote(text) + v.rest(len(text), "")
	}
	return "[" + strings.Join(parts, " ") + v.rest(len(parts), " ") + "]"
}

func (v Value) isNil() bool {
	switch v.Kind {
	case reflect.Invalid:
		return true
	case reflect.Pointer, reflect.UnsafePointer:
		return len(v.Children) > 0 && v.Children[0].Addr == 0
	case reflect.Interface:
		return len(v.Children) > 0 && v.Children[0].Kind == reflect.Invalid
	case reflect.Chan, reflect.Func:
		return v.Base == 0 && v.Value == ""
	}
	return false
}

// rest marks that a value has more parts than those that were loaded.
func (v Value) rest(loaded int, separator string) string {
	switch {
	case int64(loaded) >= v.Len:
		return ""
	case loaded == 0:
		return "…"
	}
	return fmt.Sprintf("%s… %d more", separator, v.Len-int64(loaded))
}

// duration spells out a time.Duration. Delve names a constant that has the value, as in "Second (1000000000)".
func (v Value) duration() string {
	n, err := strconv.ParseInt(strings.TrimSuffix(v.Value[strings.IndexByte(v.Value, '(')+1:], ")"), 10, 64)
	if err != nil {
		return v.Value
	}
	return time.Duration(n).String()
}

// channel says how full a channel is. Its children are the fields of the runtime's hchan.
func (v Value) channel() string {
	fields := make(map[string]string)
	for _, c := range v.Children {
		fields[c.Name] = c.Value
	}
	switch {
	case fields["qcount"] == "":
		return "chan(…)"
	case fields["closed"] != "0":
		return fmt.Sprintf("chan(%s of %s, closed)", fields["qcount"], fields["dataqsiz"])
	}
	return fmt.Sprintf("chan(%s of %s)", fields["qcount"], fields["dataqsiz"])
}

// bytes returns the contents of a slice or an array of bytes.
func (v Value) bytes() (text string, ok bool) {
	data := make([]byte, len(v.Children))
	for i, c := range v.Children {
		n, err := strconv.ParseUint(c.Value, 10, 8)
		if err != nil || c.Type != "uint8" {
			return "", false
		}
		data[i] = byte(n)
	}
	return string(data), len(data) > 0
}
