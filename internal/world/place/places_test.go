package place

import (
	"runtime"
	"testing"
)

// The linker escapes the dots in the last element of an import path.
func TestPlacesInAModuleWithADotInItsName(t *testing.T) {
	defer func(was string) { tests = was }(tests)
	tests = "example.com/shop.go"
	for _, tt := range []struct {
		function, file, want string
	}{
		{"example.com/shop%2ego.Order", "/src/shop/order.go", "order.go:7"},
		{"example.com/shop%2ego_test.TestOrder", "/src/shop/order_test.go", "order_test.go:7"},
		{"example.com/shop.go/store.Put", "/src/shop/store/put.go", "store/put.go:7"},
		{"example.com/other%2ego.Dial", "/src/other/dial.go", "other/dial.go:7"},
	} {
		if name := Name(&runtime.Frame{Function: tt.function, File: tt.file, Line: 7}); name != tt.want {
			t.Errorf("%s is at %s, want %s", tt.function, name, tt.want)
		}
	}
}
