// Package patched finds the functions that Terrella's Go toolchain has added to the standard
// library.
//
// A program can't name them: it would not link on any other toolchain. The patched runtime hands
// over a table of them as the value of a metric that no other runtime knows. So the same source
// builds everywhere, without a build tag, and tells at run time which toolchain built it.
package patched

import (
	"runtime/metrics"
	"unsafe"
)

// An offer is declared again in package runtime; see internal/build/toolchain/inserts/runtime.
type offer struct {
	name  string
	value any
}

// offers points to the runtime's own table: packages of the standard library add to it in their
// init functions, some of which run after that of this package.
var offers = table()

func table() *[]offer {
	sample := []metrics.Sample{{Name: "/terrella/offers"}}
	metrics.Read(sample)
	if sample[0].Value.Kind() != metrics.KindFloat64Histogram {
		return new([]offer)
	}
	return (*[]offer)(unsafe.Pointer(sample[0].Value.Float64Histogram()))
}

// Version returns the version of the patch that this program was built with; "" is none.
func Version() string {
	for _, o := range *offers {
		if o.name == "version" {
			return o.value.(string)
		}
	}
	return ""
}

// Func returns the function called name, such as "runtime.simFork", or stock if this program was
// not built with the patch. The caller's package imports that of the function, or one that does. F
// has to be the function's type, with types of the same layout in place of those that only the
// standard library can name; the tests compare them.
func Func[F any](name string, stock F) F {
	bound = append(bound, binding{name, stock})
	for _, o := range *offers {
		if o.name == name {
			// A function is a pointer, which an interface holds in its second word.
			return *(*F)(unsafe.Pointer(&(*[2]unsafe.Pointer)(unsafe.Pointer(&o.value))[1]))
		}
	}
	return stock
}

// Value returns a value that a package has offered under a name, or the zero value.
func Value[T any](name string) (value T) {
	for _, o := range *offers {
		if o.name == name {
			value, _ = o.value.(T)
		}
	}
	return value
}

// A binding is the type that a caller of Func has declared for a function.
type binding struct {
	name string
	as   any
}

var bound []binding

// Offered returns what the standard library offers, by name.
//
// Offered and Declared are for tests. In a test file of this package, they would make the go command compile the whole
// simulator a second time.
func Offered() map[string]any {
	values := make(map[string]any)
	for _, o := range *offers {
		values[o.name] = o.value
	}
	return values
}

// Declared yields the name and the stock function of each call of [Func] so far.
func Declared(yield func(name string, stock any) bool) {
	for _, b := range bound {
		if !yield(b.name, b.as) {
			return
		}
	}
}
