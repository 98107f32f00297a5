package patched_test

import (
	"fmt"
	"reflect"
	"strings"
)

// Difference returns how the layout of two types differs, or the names of their fields; "" if they
// do not. Names of types don't count, nor do capitals, nor "sim" in front of a name.
func Difference(a, b reflect.Type) string {
	return difference(a, b, make(map[[2]reflect.Type]bool))
}

func difference(a, b reflect.Type, seen map[[2]reflect.Type]bool) string {
	pair := [2]reflect.Type{a, b}
	if a == b || seen[pair] {
		return ""
	}
	seen[pair] = true
	if a.Kind() != b.Kind() {
		return fmt.Sprintf("%v is %v", a, b)
	}
	switch a.Kind() {
	case reflect.Pointer, reflect.Slice:
		return difference(a.Elem(), b.Elem(), seen)
	case reflect.Array:
		if a.Len() != b.Len() {
			return fmt.Sprintf("%v is %v", a, b)
		}
		return difference(a.Elem(), b.Elem(), seen)
	case reflect.Func:
		return ofFuncs(a, b, seen)
	case reflect.Struct:
		return ofStructs(a, b, seen)
	case reflect.Map, reflect.Chan, reflect.Interface:
		return fmt.Sprintf("%v is %v, and such types are not compared", a, b)
	}
	return "" // numbers, strings and the like of one kind
}

func ofFuncs(a, b reflect.Type, seen map[[2]reflect.Type]bool) string {
	if a.NumIn() != b.NumIn() || a.NumOut() != b.NumOut() {
		return fmt.Sprintf("it has %d parameters and %d results, not %d and %d", a.NumIn(), a.NumOut(), b.NumIn(), b.NumOut())
	}
	for i := range a.NumIn() {
		if d := difference(a.In(i), b.In(i), seen); d != "" {
			return fmt.Sprintf("parameter %d: %s", i, d)
		}
	}
	for i := range a.NumOut() {
		if d := difference(a.Out(i), b.Out(i), seen); d != "" {
			return fmt.Sprintf("result %d: %s", i, d)
		}
	}
	return ""
}

func ofStructs(a, b reflect.Type, seen map[[2]reflect.Type]bool) string {
	if a.NumField() != b.NumField() {
		return fmt.Sprintf("%v has %d fields, not %d", a, a.NumField(), b.NumField())
	}
	for i := range a.NumField() {
		fa, fb := a.Field(i), b.Field(i)
		if plain(fa.Name) != plain(fb.Name) {
			return fmt.Sprintf("%v: field %d is called %s, not %s", a, i, fa.Name, fb.Name)
		}
		if d := difference(fa.Type, fb.Type, seen); d != "" {
			return fmt.Sprintf("%v.%s: %s", a, fa.Name, d)
		}
	}
	return ""
}

func plain(name string) string { return strings.ToLower(strings.TrimPrefix(name, "sim")) }
