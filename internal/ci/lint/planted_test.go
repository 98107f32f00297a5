package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// vaguePlanted returns the lines of a Go file that set Planted without saying which failure they expect.
// Expect has to stand in the same literal, or be assigned in the same block.
func vaguePlanted(t *testing.T, name string, source []byte) (lines []int) {
	t.Helper()
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(file, func(n ast.Node) bool {
		set := fieldsSet(n)
		if planted := set["Planted"]; planted != nil && (set["Expect"] == nil || matchesAnything(set["Expect"])) {
			lines = append(lines, files.Position(planted.Pos()).Line)
		}
		return true
	})
	return lines
}

// fieldsSet returns the values that a literal, or the statements of a block, give to fields.
func fieldsSet(n ast.Node) map[string]ast.Expr {
	set := make(map[string]ast.Expr)
	var statements []ast.Stmt
	switch n := n.(type) {
	case *ast.CompositeLit:
		for _, e := range n.Elts {
			if pair, ok := e.(*ast.KeyValueExpr); ok {
				if key, ok := pair.Key.(*ast.Ident); ok {
					set[key.Name] = pair.Value
				}
			}
		}
	case *ast.BlockStmt:
		statements = n.List
	case *ast.CaseClause:
		statements = n.Body
	}
	for _, s := range statements {
		if assign, ok := s.(*ast.AssignStmt); ok && len(assign.Lhs) == len(assign.Rhs) {
			for i, left := range assign.Lhs {
				if field, ok := left.(*ast.SelectorExpr); ok {
					set[field.Sel.Name] = assign.Rhs[i]
				}
			}
		}
	}
	return set
}

// matchesAnything reports whether a pattern is written out, and an unrelated panic would satisfy it.
func matchesAnything(pattern ast.Expr) bool {
	literal, ok := pattern.(*ast.BasicLit)
	if !ok {
		return false
	}
	text, _ := strconv.Unquote(literal.Value)
	matches, _ := regexp.MatchString(text, "panic in the test's function: an unrelated mistake")
	return matches
}

// testsOfPlanted are the files that test the two fields themselves.
var testsOfPlanted = []string{"internal/search/campaign/testdata/worlds/worlds_test.go"}

func TestPlantedTestsExpectTheirFailure(t *testing.T) {
	seen := 0
	err := fs.WalkDir(os.DirFS(checkout), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && name != "." && (d.Name()[0] == '.' || d.Name() == "node_modules") {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(name, ".go") || slices.Contains(testsOfPlanted, name) {
			return err
		}
		source, err := os.ReadFile(filepath.Join(checkout, name))
		if err != nil || !strings.Contains(string(source), "Planted") {
			return err
		}
		seen++
		for _, line := range vaguePlanted(t, name, source) {
			t.Errorf("%s:%d: any failure satisfies this test; name the one of its bug in Config.Expect", name, line)
		}
		return nil
	})
	if err != nil || seen < 30 {
		t.Errorf("%d files with planted bugs were read: %v", seen, err)
	}
}

func TestVaguePlantedTestsAreFound(t *testing.T) {
	const source = `package p; func f() {
		_ = sim.Config{Planted: true}
		_ = sim.Config{Planted: true, Expect: ""}
		_ = sim.Config{Planted: true, Expect: ".+"}
		{ c.Planted = true }
		{ c.Planted, c.Expect = true, "^lost write" }
		_ = sim.Config{Planted: true, Expect: symptom}
	}`
	if got, want := vaguePlanted(t, "p.go", []byte(source)), []int{2, 3, 4, 5}; !slices.Equal(got, want) {
		t.Errorf("lines %v were found; want %v", got, want)
	}
}
