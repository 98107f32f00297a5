package catalogue

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLeavesNoTrace(t *testing.T) {
	const table = "for _, c := range []struct{ n int; d time.Duration; p *int }{{}} {"
	const helper = "}; func run(body func()) { ;"
	for name, c := range map[string]struct {
		top, before, world string
		shared             string // the variable that is named, if any
	}{
		"its own variables":        {"", "", "n := 0; go func() { n++ }()", ""},
		"one that hides another":   {"var m int", "n := 0", "n, m := 1, 2; n++; m++", ""},
		"one of another closure":   {"", "f(func() { n := 0 })", "for n := range 3 { n++ }", ""},
		"the test's T":             {"", "", "require.NoError(t, nil); t.Log()", ""},
		"a number that is read":    {"", "for seed := range uint64(5) {", "use(seed)", ""},
		"a row of a table":         {"", table, "use(c.n, c.d.Seconds())", ""},
		"a named table":            {"type row struct{ n int }; var rows = map[string]row{}", "for k, c := range rows {", "use(k, c)", ""},
		"a list that is read":      {"var l = []string{}", "", "for _, s := range l { use(s, l[0], len(l)) }", ""},
		"an error and a flag":      {"var e = errors.New(``); var on = flag.Bool(``, true, ``)", "", "use(e, *on)", ""},
		"a field with such a name": {"", "n := 0", "var x T; x.n++", ""},
		"a constant":               {"", "const n = 3", "use(n)", ""},
		"a row with a method":      {"type T struct{ e error }; func (T) String() string", "var c T", "use(c.e)", ""},
		"an empty context":         {"", "ctx := context.Background()", "use(ctx)", ""},
		"a closure without state":  {"", "n := 3; check := func() { m := n; m++ }", "check()", ""},
		"the bodies of a helper":   {"func a() {}; func TestA() { run(a); run(func() { n := 0; n++ }) }", helper, "body()", ""},

		"a counter":               {"", "n := 0", "n++", "n"},
		"a list of results":       {"", "var l []int", "l = append(l, 1)", "l"},
		"a map":                   {"", "m := map[int]bool{}", "m[1] = true", "m"},
		"a map that is passed":    {"", "m := map[int]bool{}", "fill(m)", "m"},
		"an atomic counter":       {"", "var n atomic.Int64", "n.Add(1)", "n"},
		"an address":              {"", "n := 0", "add(&(n))", "n"},
		"a slice of an array":     {"", "var a [1]int", "fill(a[:])", "a"},
		"a channel":               {"", "c := make(chan int, 32)", "c <- 1", "c"},
		"a range that assigns":    {"", "n := 0", "for n = range 3 {}", "n"},
		"a pointer in a table":    {"", table, "add(c.p)", "c"},
		"a closure":               {"", "n := 0; count := func() { n++ }", "count()", "n"},
		"a closure that changes":  {"", "f := func() {}; f = other()", "f()", "f"},
		"a method of a row":       {"type T struct{ n int }; func (t *T) add() { t.n++ }", "var c T", "c.add()", "c"},
		"a body that counts":      {"func TestA() { n := 0; run(func() { n++ }) }", helper, "body()", "n"},
		"a named body":            {"var m int; func a() { m++ }; func TestA() { run(a) }", helper, "body()", "m"},
		"a body that is made":     {"func TestA() { run(func() {}); run(counter()) }", helper, "body()", "body"},
		"a helper that is passed": {"func TestA() { run(func() {}); each(run) }", helper, "body()", "body"},
		"before it is hidden":     {"", "n := 0", "{ n := 1 }; n++; n := 2", "n"},
		"one of an if statement":  {"", "if n := new(int); true {", "*n = 1", "n"},
		"a method that counts":    {"type T int; func (t *T) add() { *t++ }", "var n T", "n.add()", "n"},
		"by way of a function":    {"var m int; func f() { g() }; func g() { m++ }", "", "f()", "m"},
		"by way of a type":        {"var m int; type T struct{}; func (T) Close() { m++ }", "", "use(T{})", "m"},
		"by way of init":          {"var m int; func init() { store.Hook = func() { m++ } }", "", "", "m"},
		"an exported variable":    {"var Count int", "", "it.Count++", "Count"},
	} {
		end := "}"
		if strings.HasSuffix(c.before, "{") {
			end = "}}"
		}
		source := fmt.Sprintf("package it\n%s\nfunc TestIt(t *testing.T) { %s\nsim.Test(t, func(w *sim.World) { %s })\n%s",
			c.top, c.before, c.world, end)
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "it_test.go"), []byte(source), 0o666); err != nil {
			t.Fatal(err)
		}
		err := leavesNoTrace(dir, "it_test.go", 4)
		if c.shared == "" && err != nil || c.shared != "" && !strings.Contains(fmt.Sprint(err), "variable "+c.shared+" ") {
			t.Errorf("%s: got %v; want the shared variable to be %q", name, err, c.shared)
		}
		if leavesNoTrace(dir, "it_test.go", 1) == nil || leavesNoTrace(dir, "it.go", 4) == nil {
			t.Errorf("%s: a function that is not there is taken to leave no trace", name)
		}
	}
}
