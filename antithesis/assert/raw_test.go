//go:build !antithesis_before_0_8 && !antithesis_before_0_9

package assert_test

import (
	"math"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/terrella-go/terrella/sim"
)

func raw(cond, hit, mustHit bool, assertType string) func() {
	return func() {
		assert.AssertRaw(cond, "raw", map[string]any{"a": 1}, "class", "f", "f.go", 1, 1,
			hit, mustHit, assertType, "", "id")
	}
}

// calls are assertions, and what the report says of those that fail their world.
var calls = []struct {
	name  string
	call  func()
	fails string
}{
	{"less", func() { assert.AlwaysLessThan(math.NaN(), 5, "nan", nil) }, "left=NaN"},
	{"at-most", func() { assert.AlwaysLessThanOrEqualTo(math.NaN(), math.NaN(), "nan", nil) }, "left=NaN"},
	{"greater", func() { assert.AlwaysGreaterThan(5, math.NaN(), "nan", nil) }, "right=NaN"},
	{"at-least", func() { assert.AlwaysGreaterThanOrEqualTo(5, math.NaN(), "nan", nil) }, "right=NaN"},
	{"equal", func() { assert.AlwaysGreaterThanOrEqualTo(5, 5, "equal", nil) }, ""},
	{"always-true", raw(true, true, true, "always"), ""},
	{"always-false", raw(false, true, true, "always"), "a=1"},
	{"optional-false", raw(false, true, false, "always"), "a=1"},
	{"declared", raw(false, false, true, "always"), ""},
	{"sometimes", raw(false, true, true, "sometimes"), ""},
	{"reachable", raw(true, true, true, "reachability"), ""},
	{"unreachable", raw(false, true, false, "reachability"), "a=1"},
	{"unknown", raw(true, true, true, "often"), "often"},
	{"rich", func() {
		assert.RichAssertRaw(false, "raw", nil, map[string]any{"b": 2}, "", "", "", 0, 0,
			true, true, "always", "", "id")
	}, "b=2"},
	{"guidance", func() {
		assert.NumericGuidanceRaw(1, 2, "m", "id", "", "", "", 0, 0, "maximize", true)
		assert.BooleanGuidanceRaw([]assert.NamedBool{{First: "a"}}, "m", "id", "", "", "", 0, 0, "all", true)
	}, ""},
}

func TestVerdicts(t *testing.T) {
	if os.Getenv("ASSERT_CALLS") != "" {
		for _, c := range calls {
			t.Run(c.name, func(t *testing.T) { sim.Config{Runs: 1}.Test(t, func(*sim.World) { c.call() }) })
		}
		return
	}
	for _, c := range calls {
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^TestVerdicts$/^"+c.name+"$",
			"-sim.dir=none", "-sim.shrinktime=0")
		cmd.Env = append(os.Environ(), "ASSERT_CALLS=1")
		out, err := cmd.CombinedOutput()
		text := string(out)
		if (err != nil) != (c.fails != "") || !strings.Contains(text, c.fails) || !strings.Contains(text, c.name) {
			t.Errorf("%s: %v; want a failure only with %q:\n%s", c.name, err, c.fails, out)
		}
	}
}
