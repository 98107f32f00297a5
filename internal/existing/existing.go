// Package existing has a test binary run its tests in worlds, as they are. Their packages need not
// import it: terrella flaky puts it into the standard library of a toolchain, where it is linked
// into each test.
package existing

import (
	"testing"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/kernel/patched"
	"github.com/terrella-go/terrella/sim"
)

// instead has package testing run other tests than those of the program.
var instead = patched.Func("testing.simInstead", func(func([]testing.InternalTest) []testing.InternalTest) {})

func init() {
	if source.Library() {
		instead(inWorlds)
	}
}

// inWorlds returns tests of the same names that run those given in worlds.
func inWorlds(tests []testing.InternalTest) []testing.InternalTest {
	in := make([]testing.InternalTest, len(tests))
	for i, test := range tests {
		in[i] = testing.InternalTest{Name: test.Name, F: func(t *testing.T) { sim.Config{}.Existing(t, test.F) }}
	}
	return in
}
