package gotest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// listNames is set where this binary runs to say which of the tests below package testing selects.
const listNames = "GOTEST_LIST_NAMES"

func TestRed(t *testing.T)     { sayNames(t, 2) }
func TestRedder(t *testing.T)  { sayNames(t, 1) }
func TestYellow(t *testing.T)  { sayNames(t, 2) }
func TestWithout(t *testing.T) { sayNames(t, 0) }

// sayNames prints the name of a test, and runs so many levels of subtests below it.
func sayNames(t *testing.T, levels int) {
	if os.Getenv(listNames) == "" {
		t.Skip("TestPatternAgreesWithGoTest runs it")
	}
	fmt.Println("name:", t.Name())
	if levels == 0 {
		return
	}
	names := []string{"x", "x", "X", "two words", "a/b", "p|q", "(r)", "[s]", "bell\a", "wide\u2003gap", ""}
	for _, name := range names {
		t.Run(name, func(t *testing.T) { sayNames(t, levels-1) })
	}
}

// selected returns the tests that package testing runs for a pattern, and whether it takes it.
func selected(t *testing.T, pattern string) (names []string, valid bool) {
	t.Helper()
	cmd := exec.Command(os.Args[0], "-test.run="+pattern, "-test.skip=^(Test(Pattern|Parse|Path|Flag)|Fuzz)")
	cmd.Env = append(os.Environ(), listNames+"=1", "GORACE=atexit_sleep_ms=0")
	out, err := cmd.CombinedOutput()
	if strings.Contains(string(out), "invalid regexp") {
		return nil, false
	} else if err != nil {
		t.Fatalf("-run %q: %v\n%s", pattern, err, out)
	}
	for line := range strings.Lines(string(out)) {
		if name, ok := strings.CutPrefix(line, "name: "); ok {
			names = append(names, strings.TrimSuffix(name, "\n"))
		}
	}
	return names, true
}

func TestPatternAgreesWithGoTest(t *testing.T) {
	all, _ := selected(t, "")
	if len(all) < 200 {
		t.Fatalf("only %d tests have said their names", len(all))
	}
	patterns := []string{
		"TestRed/x|TestYellow", "TestYellow|TestRed$/x$", "Red/two words", "Red/wide\u2003gap", "Red/bell\a",
		"(Red|Yellow)/x", "Red/(x|X)/b", "Red/a/b", `Red/a\/b`, "Red/a[/]b", `Red/p\|q`, "Red/p[|]q", "Red/p|q",
		"(?i)red/x|yellow", "/x", "Red/", "Red|", "|", "//X", `Red/\(r|Without`, `Red/[(]r|Without`, "Red/s]|Without",
		"Red/[[:upper:]]|Without", "Red/[]/]|Without", "Red/#01", "Red/^$", "^$", "(", "Red/(x/y", "a)|(b", `Red\`,
	}
	pieces := []string{"Red", "Yellow", "x", "a", "b", " ", "/", "/", "/", "|", "|", "(", ")", "[", "]", `\`, "^", "$"}
	random := rand.New(rand.NewPCG(1, 2))
	for range 60 {
		var text string
		for range 1 + random.IntN(7) {
			text += pieces[random.IntN(len(pieces))]
		}
		patterns = append(patterns, text)
	}
	those := func(keep func(string) bool) []string {
		return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return !keep(name) })
	}
	top := func(name string) string { return strings.Split(name, "/")[0] }
	for _, text := range patterns {
		want, valid := selected(t, text)
		p, err := ParsePattern(text)
		if valid != (err == nil) {
			t.Errorf("%q: the error is %v; go test takes it: %t", text, err, valid)
		}
		if !valid || err != nil {
			continue
		}
		if got := those(p.Match); !slices.Equal(got, want) {
			t.Errorf("%q selects %q; go test selects %q", text, got, want)
		}
		whole := those(func(name string) bool { return p.Match(top(name)) })
		if got, _ := selected(t, p.TopLevel()); !slices.Equal(got, whole) {
			t.Errorf("the top level of %q is %q, which selects %q; want %q", text, p.TopLevel(), got, whole)
		}
		if !p.Match("TestRed") {
			continue
		}
		red := those(func(name string) bool { return top(name) == "TestRed" && p.Match(name) })
		if got, _ := selected(t, p.Within("TestRed")); !slices.Equal(got, red) {
			t.Errorf("%q within TestRed is %q, which selects %q; want %q", text, p.Within("TestRed"), got, red)
		}
	}
}

func TestPatternWhole(t *testing.T) {
	for text, want := range map[string]bool{
		"": true, "Red": true, "Red/": true, "Red/x|Red": true, "Red/x": false, "Red/x|Yellow": false, "Yellow": false,
	} {
		p, err := ParsePattern(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Whole("TestRed"); got != want {
			t.Errorf("%q selects all of TestRed: %t; want %t", text, got, want)
		}
	}
}

// A test that a pattern selects is selected by the patterns that are derived from it.
func FuzzParsePattern(f *testing.F) {
	f.Add("TestA/x|TestB", "TestA/x")
	f.Add(`(A|B)/[/|]\/two words`, "TestB/|/two_words")
	f.Fuzz(func(t *testing.T, text, name string) {
		p, err := ParsePattern(text)
		if err != nil || !p.Match(name) {
			return
		}
		if top, _, _ := strings.Cut(name, "/"); !p.Match(top) {
			t.Errorf("%q selects %q, but not %q", text, name, top)
		}
		if wider, err := ParsePattern(p.TopLevel()); err != nil || !wider.Match(name) {
			t.Errorf("%q selects %q, but its top level %q does not: %v", text, name, p.TopLevel(), err)
		}
	})
}
