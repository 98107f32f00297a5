package place

import (
	"runtime"
	"testing"
)

// The linker escapes the dots in the last element of an import path.
func TestPlacesInAModuleWithADotInItsName(t *testing.T) {
	defer func(m, t string) { module, tests = m, t }(module, tests)
	module, tests = "example.com/shop.go", "example.com/shop.go"
	for _, tt := range []struct {
		function, file, want string
		own                  bool
	}{
		{"example.com/shop%2ego.Order", "/src/shop/order.go", "order.go:7", true},
		{"example.com/shop%2ego_test.TestOrder", "/src/shop/order_test.go", "order_test.go:7", true},
		{"example.com/shop.go/store.Put", "/src/shop/store/put.go", "store/put.go:7", true},
		{"example.com/other%2ego.Dial", "/src/other/dial.go", "other/dial.go:7", false},
	} {
		name, own := Name(&runtime.Frame{Function: tt.function, File: tt.file, Line: 7}), Owns(tt.function)
		if name != tt.want || own != tt.own {
			t.Errorf("%s is at %s and own is %v, want %s and %v", tt.function, name, own, tt.want, tt.own)
		}
	}
}
