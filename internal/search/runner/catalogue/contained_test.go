package catalogue

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestSelfContained(t *testing.T) {
	const (
		begin = "func TestIt(t *testing.T) {\n"
		call  = "sim.Test(t, func(w *sim.World) { n++ })\n"
	)
	for name, c := range map[string]struct {
		source string
		want   bool
	}{
		"one call":               {begin + call + "}", true},
		"a configuration":        {begin + "sim.Config{Runs: 9}.Test(t, func(w *sim.World) {})}", true},
		"a skip":                 {begin + "if testing.Short() { t.Skip() }\n" + call + "}", true},
		"a variable of others":   {"var m int\n" + begin + call + "}\nfunc TestOther(t *testing.T) { m++ }", true},
		"a file of another test": {begin + call + "}\nfunc TestOther(t *testing.T) { os.Create(`f`) }", true},
		"a variable of worlds":   {"var n int\n" + begin + call + "}", false},
		"by way of a function":   {"var m int\n" + begin + "sim.Test(t, func(w *sim.World) { f() })}\nfunc f() { g() }\nfunc g() { m++ }", false},
		"by way of a method":     {"var m int\ntype T struct{}\nfunc (*T) Close() { m++ }\n" + begin + "sim.Test(t, func(w *sim.World) { use(&T{}) })}", false},
		"by way of init":         {"var m int\nfunc init() { store.Hook = func() { m++ } }\n" + begin + call + "}", false},
		"a Test of a helper":     {begin + "helper.Test(t, func(w *sim.World) {})}", false},
		"a local variable":       {begin + "n := 0\n" + call + "}", false},
		"code after the call":    {begin + call + "check()\n}", false},
		"other code before it":   {begin + "if x { setUp() }\n" + call + "}", false},
		"a function from a call": {begin + "sim.Test(t, world())}", false},
		"another test reads":     {"var n int\n" + begin + call + "}\nfunc TestLater(t *testing.T) { print(n) }", false},
		"a function in a var":    {"var n int\nvar get = func() int { return n }\n" + begin + call + "}\nfunc f() { get() }", false},
		"a real file":            {begin + `sim.Test(t, func(w *sim.World) { os.WriteFile("f", nil, 0) })}`, false},
		"a test that sets up":    {"func TestFirst(t *testing.T) { store.SetLimit(5) }\n" + begin + call + "}", false},
		"an earlier single call": {"func TestFirst(t *testing.T) {\n" + call + "}\n" + begin + call + "}", true},
		"no such test":           {"func TestOther(t *testing.T) {\n" + call + "}", false},
		"no Go":                  {begin, false},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "it_test.go"), []byte("package it\n"+c.source), 0o666); err != nil {
			t.Fatal(err)
		}
		earlier := func(all []string) []string { return all[:slices.Index(all, "TestIt")] }
		if got := SelfContained(dir, "TestIt", earlier); (got == nil) != c.want {
			t.Errorf("%s: got %v, want it to be self-contained: %v", name, got, c.want)
		}
	}
}

func TestOrderOfTests(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"a_test.go": "package it_test\nfunc TestFourth(t *testing.T) {}",
		"b_test.go": "package it\nfunc TestFirst(t *testing.T) {}",
		"c_test.go": "//go:build worlds\n\npackage it\nfunc TestSecond(t *testing.T) {}",
		"d_test.go": "package it\nfunc TestThird(t *testing.T) {}",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	files, err := readTestFiles(dir)
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"TestFirst", "TestSecond", "TestThird", "TestFourth"}; !slices.Equal(files.tests, want) {
		t.Errorf("got %v; want %v", files.tests, want)
	}
}
