package floors

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// reporters are the folders whose packages write reports for people. Nobody may look for their
// sentences in a text: what a program needs to know stands in the answers of internal/search/worker, so that
// any sentence can be reworded.
var reporters = []string{
	"sim", "internal/world/engine",
	"internal/search", "internal/report", "internal/stack", "internal/serial/overlap", "internal/serial/scenario",
	"internal/setup/probe", "internal/world/faults", "internal/world/node", "internal/world/record",
	"internal/failure/results",
}

// quoters are the folders among those that have the sentences of other programs: the race detector, servers and their
// tools, and the go command.
var quoters = []string{
	"internal/search/runner/races", "internal/search/campaign", "internal/report/explain", "internal/report/decode",
	"internal/report/viewer", "internal/report/cover", "sim/services", "sim/compose/reader",
}

// framing is what package testing and the go command print around the output of tests.
var framing = []string{"--- FAIL", "--- PASS", "=== RUN", "FAIL\t", "FAIL", "PASS", "ok  \t", "exit status ", "[build failed]"}

// readsFraming are the files that may look for framing, and why.
var readsFraming = map[string]string{
	"cmd/terrella/internal/fuzz/unframe.go":    "it takes the framing away before terrella races shows a report; the verdict comes from a file",
	"cmd/terrella/internal/build/output.go":    "the go command's exit code is 1 for all that can go wrong; it says in its own lines whether a package was built",
	"internal/search/campaign/flaky/native.go": "it runs a test as users do, without -json, which would make the test verbose; only these lines tell a failed build from a failed test",
	"internal/search/pool/process.go":          "it takes the framing away before it hands on what a test has printed",
}

// readsReleased are the files that may look for sentences of a release, which can't change any more.
var readsReleased = map[string]string{
	"internal/failure/migrate/ending.go": "failure files of aeab153 tell a panic or the place of a deadlock only in words",
}

// searchers are the functions that look for a text in another, by their packages.
var searchers = map[string][]string{
	"strings": {"Contains", "HasPrefix", "HasSuffix", "Cut", "CutPrefix", "CutSuffix", "Index", "LastIndex", "Count", "Split", "SplitN", "TrimPrefix", "TrimSuffix"},
	"bytes":   {"Contains", "HasPrefix", "HasSuffix", "Cut", "CutPrefix", "CutSuffix", "Index", "LastIndex", "Count", "Split", "SplitN", "TrimPrefix", "TrimSuffix"},
	"regexp":  {"MustCompile", "Compile", "MatchString", "Match"},
}

// A lookup is a text that a file looks for.
type lookup struct {
	text string
	at   token.Position
}

// searches returns the texts that a file looks for.
func searches(files *token.FileSet, f *ast.File) []lookup {
	var all []lookup
	ast.Inspect(f, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}
		fn, ok := call.Fun.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		pkg, ok := fn.X.(*ast.Ident)
		if !ok || !slices.Contains(searchers[pkg.Name], fn.Sel.Name) {
			return true
		}
		for _, arg := range call.Args {
			for _, text := range literals(arg) {
				texts := []string{text}
				if pkg.Name == "regexp" {
					texts = fixedParts(text)
				}
				for _, t := range texts {
					all = append(all, lookup{t, files.Position(arg.Pos())})
				}
			}
		}
		return true
	})
	return all
}

// literals returns the string literals in an expression or a file.
func literals(n ast.Node) []string {
	var all []string
	ast.Inspect(n, func(n ast.Node) bool {
		if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			if text, err := strconv.Unquote(lit.Value); err == nil {
				all = append(all, text)
			}
		}
		return true
	})
	return all
}

// fixedParts returns what stands literally in a regular expression.
func fixedParts(pattern string) []string {
	re, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return nil
	}
	var parts []string
	var walk func(*syntax.Regexp)
	walk = func(re *syntax.Regexp) {
		if re.Op == syntax.OpLiteral {
			parts = append(parts, string(re.Rune))
		}
		for _, sub := range re.Sub {
			walk(sub)
		}
	}
	walk(re)
	return parts
}

// isPhrase reports whether a text is long enough to be recognized as a part of a sentence: two words.
func isPhrase(text string) bool {
	return len(strings.Fields(text)) > 1 && strings.ContainsAny(strings.ToLower(text), "abcdefghijklmnopqrstuvwxyz")
}

// readsProse says why a file may not look for a text, or nothing.
func readsProse(file, text string, sentences []string) string {
	if slices.Contains(framing, text) && readsFraming[file] == "" {
		return "the output of go test is for people"
	}
	if readsReleased[file] != "" {
		return ""
	}
	if isPhrase(text) && slices.ContainsFunc(sentences, func(s string) bool { return strings.Contains(s, text) }) {
		return "a report says that, whose words may change; ask internal/search/worker for a value"
	}
	return ""
}

// No program reads a verdict from prose.
func TestNobodyReadsReports(t *testing.T) {
	files := token.NewFileSet()
	var sentences []string
	found := make(map[string][]lookup)
	for name, f := range sources(t, files) {
		folder := filepath.ToSlash(filepath.Dir(name))
		holds := func(outer string) bool { return within(folder, outer) }
		if slices.ContainsFunc(reporters, holds) && !slices.ContainsFunc(quoters, holds) {
			sentences = append(sentences, literals(f)...)
		}
		found[name] = searches(files, f)
	}
	if len(sentences) < 500 {
		t.Fatalf("only %d sentences were read", len(sentences))
	}
	for name, all := range found {
		for _, s := range all {
			if why := readsProse(name, s.text, sentences); why != "" {
				t.Errorf("%s looks for %q: %s", s.at, s.text, why)
			}
		}
	}
	planted := []string{
		`strings.Contains(out, " no longer fails: ")`,
		`bytes.Contains(out, []byte("is not deterministic: two runs of seed"))`,
		"regexp.MustCompile(`the planted bug is found at seed (0x[0-9a-f]+)`)",
		`strings.HasPrefix(line, "--- FAIL")`,
	}
	for _, code := range planted {
		f, err := parser.ParseFile(files, "", fmt.Sprintf("package p\nvar _ = %s", code), 0)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(searches(files, f), func(s lookup) bool { return readsProse("p.go", s.text, sentences) != "" }) {
			t.Errorf("%s was not noticed", code)
		}
	}
}

// Nothing outside of internal/search/worker speaks its protocol: everybody else calls its functions.
func TestOneProtocol(t *testing.T) {
	files := token.NewFileSet()
	for name, f := range sources(t, files) {
		if within(filepath.ToSlash(filepath.Dir(name)), "internal/search/worker") {
			continue
		}
		for _, text := range literals(f) {
			if strings.HasPrefix(text, "TERRELLA_WORKER") || strings.HasPrefix(text, "TERRELLA_JOURNAL") {
				t.Errorf("%s names the variable %s, which is between internal/search/worker and itself", name, text)
			}
		}
		ast.Inspect(f, func(n ast.Node) bool {
			if s, ok := n.(*ast.SelectorExpr); ok && s.Sel.Name == "Variable" {
				if x, ok := s.X.(*ast.Ident); ok && x.Name == "worker" {
					t.Errorf("%s uses worker.Variable: start workers by worker.Program", files.Position(s.Pos()))
				}
			}
			return true
		})
	}
}

// sources returns the files of the module that are no tests, by their names from its root.
func sources(t *testing.T, files *token.FileSet) map[string]*ast.File {
	t.Helper()
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	all := make(map[string]*ast.File)
	err = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch name := d.Name(); {
		case err != nil:
			return err
		case d.IsDir() && path != root && (strings.HasPrefix(name, ".") || name == "testdata" || name == "inserts" || name == "examples"):
			return filepath.SkipDir
		case d.IsDir() || filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		name, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}
		all[filepath.ToSlash(name)], err = parser.ParseFile(files, path, text, parser.SkipObjectResolution)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}
