package source

import "testing"

// The linker escapes a dot in the last part of an import path.
func TestOwnFunctionsOfAModuleWithADotInItsName(t *testing.T) {
	defer func(pkg, module string) { tests, testModule = pkg, module }(tests, testModule)
	tests, testModule = "example.com/shop.go", "example.com/shop.go"
	for fn, want := range map[string]bool{
		"example.com/shop%2ego.Pay":          true,
		"example.com/shop%2ego_test.TestPay": true,
		"example.com/shop.go/store.Put":      true,
		"example.com/other%2ego.Dial":        false,
		"net/http.Get":                       false,
	} {
		if got := Own(fn); got != want {
			t.Errorf("%s is the module's own: %t; want %t", fn, got, want)
		}
	}
}
