package patched_test

import (
	"reflect"
	"strings"
	"testing"

	_ "github.com/terrella-go/terrella/internal/build/existing"
	"github.com/terrella-go/terrella/internal/build/reexec"
	_ "github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
	_ "github.com/terrella-go/terrella/internal/world/kernel/turn"
	_ "github.com/terrella-go/terrella/internal/world/machine/goproc"
	_ "github.com/terrella-go/terrella/sim"
)

func init() { reexec.Init() }

// Structures that are passed to the patched standard library are declared there again. Nothing but
// this test compares the two.
func TestTypesAreTheSame(t *testing.T) {
	patched.Func("net/http.simCloseIdle", func() {}) // package sim asks for it only when a test has left goroutines
	offered, compared := patched.Offered(), make(map[string]bool)
	for name, stock := range patched.Declared {
		compared[name] = true
		if offered[name] == nil {
			t.Errorf("%s: there is no such function", name)
		} else if d := Difference(reflect.TypeOf(stock), reflect.TypeOf(offered[name])); d != "" {
			t.Errorf("%s: %s", name, d)
		}
	}
	for name, value := range offered {
		if reflect.TypeOf(value).Kind() == reflect.Func && !compared[name] {
			t.Errorf("nobody uses %s", name)
		}
	}
	if len(compared) < 30 {
		t.Errorf("%d functions compared; there are more", len(compared))
	}
}

// The test above must be able to fail.
func TestDifferencesAreFound(t *testing.T) {
	type step struct {
		hash  uint64
		stack uint32
		group uint32
	}
	type config struct {
		seed  uint64
		steps []step
		next  *config
	}
	of := reflect.TypeFor[func(*config, int) bool]()
	for _, test := range []struct {
		other any
		want  string
	}{
		{func(*config, int) bool { return false }, ""},
		{func(*struct {
			seed  uint64
			steps []step
			next  *config
		}, int) bool {
			return false
		}, ""},
		{func(*config) bool { return false }, "2 parameters and 1 results, not 1 and 1"},
		{func(*config, int64) bool { return false }, "parameter 1: int is int64"},
		{func(*struct{ seed uint64 }, int) bool { return false }, "has 3 fields, not 1"},
		{func(*struct {
			seed  uint64
			steps []struct {
				hash         uint64
				group, stack uint32
			}
			next *config
		}, int) bool {
			return false
		}, "field 1 is called stack, not group"},
		{func(*struct {
			seed  uint64
			steps []struct{ hash, stack, group uint64 }
			next  *config
		}, int) bool {
			return false
		}, "step.stack: uint32 is uint64"},
	} {
		got := Difference(of, reflect.TypeOf(test.other))
		if (got == "") != (test.want == "") || !strings.Contains(got, test.want) {
			t.Errorf("got %q; want %q", got, test.want)
		}
	}
}
