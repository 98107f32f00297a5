package main

import (
	"bytes"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
	"github.com/terrella-go/terrella/internal/world/trace"
)

var update = flag.Bool("update", false, "write the tables of docs/reference.md anew")

// The tables of docs/reference.md are made from the code: each stands between two comments with its name.
func TestReference(t *testing.T) {
	const name = "../../docs/reference.md"
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	page := string(data)
	for table, text := range map[string]string{
		"commands": commandTable(), "replies": replyTable(), "test flags": testFlagTable(t),
	} {
		begin, end := "<!-- "+table+" -->\n", "<!-- end of "+table+" -->"
		before, rest, ok := strings.Cut(page, begin)
		_, after, closed := strings.Cut(rest, end)
		if !ok || !closed {
			t.Fatalf("%s has no place for the %s: want %q and %q", name, table, begin, end)
		}
		page = before + begin + text + end + after
	}
	if *update {
		if err := os.WriteFile(name, []byte(page), 0o666); err != nil {
			t.Fatal(err)
		}
	} else if page != string(data) {
		t.Error("docs/reference.md does not say what the code says; run go test ./cmd/terrella -run Reference -update")
	}

	read := variablesRead(t)
	if len(read) < 5 {
		t.Errorf("these variables were found in the code: %v", read)
	}
	for _, v := range read {
		if !internalVariables[v] && !strings.Contains(page, "`"+v) {
			t.Errorf("docs/reference.md does not tell of the variable %s", v)
		}
	}
}

// commandTable has a row for each verb. Its flags are left to its help.
func commandTable() string {
	var b strings.Builder
	b.WriteString("| subcommand | what it does |\n| --- | --- |\n")
	for _, c := range newRoot().Commands() {
		if !c.Hidden {
			fmt.Fprintf(&b, "| `terrella %s` | %s |\n", cell(c.Use), cell(c.Short))
		}
	}
	return b.String()
}

// replyTable has a row for each verb with --json, with the fields of its reply.
func replyTable() string {
	var b strings.Builder
	b.WriteString("| subcommand | fields |\n| --- | --- |\n")
	for _, c := range newRoot().Commands() {
		if r := console.ReplyOf(c); r != nil && !c.Hidden {
			fmt.Fprintf(&b, "| %s | %s |\n", c.Name(), strings.Join(fieldsOf(reflect.TypeOf(r).Elem(), true), ", "))
		}
	}
	return b.String()
}

// fieldsOf returns the names that fields have in JSON, but for those that all replies have. Deep
// adds those of the elements of lists.
func fieldsOf(t reflect.Type, deep bool) (names []string) {
	for i := range t.NumField() {
		f := t.Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		inner := f.Type
		for inner.Kind() == reflect.Pointer || inner.Kind() == reflect.Slice {
			inner = inner.Elem()
		}
		switch {
		case inner == reflect.TypeFor[console.Reply](), name == "-", name == "" && !f.Anonymous:
		case f.Anonymous:
			names = append(names, fieldsOf(inner, deep)...)
		case deep && f.Type.Kind() == reflect.Slice && inner.Kind() == reflect.Struct && inner != reflect.TypeFor[trace.Event]():
			names = append(names, fmt.Sprintf("`%s` (%s)", name, strings.Join(fieldsOf(inner, false), ", ")))
		case !slices.Contains(names, "`"+name+"`"): // a field may hide an embedded one
			names = append(names, "`"+name+"`")
		}
	}
	return names
}

// testFlagTable has a row for each flag of package sim.
func testFlagTable(t *testing.T) string {
	var b strings.Builder
	b.WriteString("| flag of `go test` | variable | what it does |\n| --- | --- | --- |\n")
	flag.VisitAll(func(f *flag.Flag) {
		short, ok := strings.CutPrefix(f.Name, "sim.")
		if !ok {
			return
		}
		value, usage := flag.UnquoteUsage(f)
		if value != "" {
			value = "=" + value
		}
		fmt.Fprintf(&b, "| `-%s%s` | `TERRELLA_%s` | %s |\n", f.Name, value, strings.ToUpper(short), cell(usage))
	})
	return b.String()
}

// The command tells a flag's value from a package by a list of its own, which must agree with package sim.
func TestNoSimFlagLosesThePackage(t *testing.T) {
	flag.VisitAll(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "sim.") {
			return
		}
		args := []string{"-" + f.Name, "value", "./e2e"}
		if b, ok := f.Value.(interface{ IsBoolFlag() bool }); ok && b.IsBoolFlag() {
			args = slices.Delete(args, 1, 2)
		}
		if a, err := gotest.Parse(args); err != nil || !slices.Equal(a.Packages, []string{"./e2e"}) {
			t.Errorf("%q is read as %+v, %v; correct booleanSimFlags in package gotest", args, a, err)
		}
	})
}

// cell returns a text as a cell of a table.
func cell(text string) string { return strings.ReplaceAll(text, "|", `\|`) }

// internalVariables are those by which Terrella's own processes talk to each other.
var internalVariables = map[string]bool{
	"TERRELLA_FLAGS": true, "TERRELLA_JOURNAL": true, "TERRELLA_REBUILT": true, "TERRELLA_WORKER": true, "TERRELLA_WORLD": true,
	"TERRELLA_INTEGRATION": true, "TERRELLA_TOLD": true, "TERRELLA_JOB": true, "TERRELLA_NOTICES": true,
	"TERRELLA_GUESSES": true, "TERRELLA_ORDER": true, "TERRELLA_LINK": true, "TERRELLA_CALLER": true,
	"TERRELLA_OWNER": true, "TERRELLA_GUARD": true,
}

// variablesRead returns the names of the variables that the code has in string literals.
func variablesRead(t *testing.T) []string {
	var found []string
	seen := make(map[string]bool)
	for _, root := range []string{"../../sim", "../../internal", "."} {
		err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
				return err
			}
			data, err := os.ReadFile(name)
			if err != nil || !bytes.Contains(data, []byte(`"TERRELLA_`)) {
				return err
			}
			f, err := parser.ParseFile(token.NewFileSet(), name, data, 0)
			if err != nil {
				return err
			}
			ast.Inspect(f, func(n ast.Node) bool {
				if l, ok := n.(*ast.BasicLit); ok && l.Kind == token.STRING {
					if v := strings.Trim(l.Value, `"`); variableName.MatchString(v) && !seen[v] {
						seen[v] = true
						found = append(found, v)
					}
				}
				return true
			})
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return found
}

var variableName = regexp.MustCompile(`^TERRELLA_[A-Z]+$`)
