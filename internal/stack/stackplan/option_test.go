package stackplan

import (
	"slices"
	"testing"
)

// What is accepted ends up in a test, so it has to stay one call with the same strings.
func FuzzParseOption(f *testing.F) {
	for _, text := range []string{
		`compose.Restart()`, "compose.Env(\"a\", `b\n`, \"\\\"\"),", `compose.Skip("a") // b`,
	} {
		if _, err := ParseOption(text); err != nil {
			f.Errorf("%s: %v", text, err)
		}
		f.Add(text)
	}
	for _, text := range []string{
		`os.Exit(1)`, `compose.Skip(a)`, `compose.Skip("a"...)`, `compose.A().B("c")`, `compose.Skip(1)`,
	} {
		if o, err := ParseOption(text); err == nil {
			f.Errorf("%s is read as %v", text, o)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if o, err := ParseOption(text); err == nil {
			again, err := ParseOption(o.String())
			if err != nil || again.Name != o.Name || !slices.Equal(again.Args, o.Args) {
				t.Errorf("%v is read as %v, %v", o, again, err)
			}
		}
	})
}
