package planted

import (
	"fmt"
	"regexp"
	"testing"
)

// Repeats runs a test with the variable env, given as NAME=1, until a world fails. The seed that
// the report prints must then fail so many times with the same message, step and virtual time.
// Repeats returns these.
func Repeats(t *testing.T, test, env string, times int) string {
	t.Helper()
	b := &Bug{Test: test, Env: env}
	found, output := b.fail(t, fmt.Sprint("-sim.runs=", seeds))
	seed := regexp.MustCompile(`-sim\.seed=0x[0-9a-f]+`).FindString(output)
	if seed == "" {
		t.Fatalf("no line to paste in the output:\n%s", output)
	}
	t.Logf("%s: %s", seed, found)
	for range times {
		if again, output := b.fail(t, seed); again != found {
			t.Fatalf("%s found\n%s\nand then\n%s\nThe output:\n%s", seed, found, again, output)
		}
	}
	return found
}

// fail runs the test with the bug. It returns how the test failed, and its whole output.
func (b *Bug) fail(t *testing.T, flag string) (found, output string) {
	t.Helper()
	out, err := b.run(true, flag, "-sim.dir=none", "-sim.shrinktime=0s")
	if err == nil {
		t.Fatalf("the bug was not found:\n%s", out)
	}
	// What a report says of the property, the step and the time.
	failure := regexp.MustCompile(`(?s)\(\d+ of \d+\)\n\s*(\S[^\n]*)\n.*?\n *(at step \d+, virtual time [^\n]*)\n`)
	m := failure.FindSubmatch(out)
	if m == nil {
		t.Fatalf("%v, and no failure of a property:\n%s", err, out)
	}
	return string(m[1]) + " " + string(m[2]), string(out)
}
