package main

import (
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// loadNames returns what scripts can name, a line each: verbs, flags, variables and tools.
func loadNames(tree string, overlay map[string][]byte) ([]string, error) {
	names, err := verbs(tree, overlay)
	if err != nil {
		return nil, err
	}
	for _, dir := range []string{"cmd", "internal", "mcp", "nats", "sim"} {
		err := filepath.WalkDir(filepath.Join(tree, dir), func(name string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case d.Name() == "testdata" || d.Name() == "ci":
				return fs.SkipDir
			case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
				return nil
			}
			var source any
			if text, ok := overlay[name]; ok {
				source = text
			}
			file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
			if err == nil {
				names = append(names, namesIn(dir, file)...)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// listVerbs is added to the command. It prints hidden verbs and flags too.
const listVerbs = `package main

import (
	"fmt"
	"os"

	"github.com/spf13/pflag"
)

func init() {
	for _, verb := range newRoot().Commands() {
		for _, name := range append([]string{verb.Name()}, verb.Aliases...) {
			fmt.Println("terrella", name)
			verb.Flags().VisitAll(func(f *pflag.Flag) {
				fmt.Printf("terrella %s --%s\n", name, f.Name)
				if f.Shorthand != "" {
					fmt.Printf("terrella %s -%s\n", name, f.Shorthand)
				}
			})
		}
	}
	os.Exit(0)
}
`

func verbs(tree string, overlay map[string][]byte) ([]string, error) {
	temp, err := os.MkdirTemp("", "terrella-release-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temp)
	files := map[string][]byte{filepath.Join(tree, "cmd", "terrella", "zz_list.go"): []byte(listVerbs)}
	maps.Copy(files, overlay)
	replace := make(map[string]string)
	for name, text := range files {
		replace[name] = filepath.Join(temp, strconv.Itoa(len(replace)))
		err = errors.Join(err, os.WriteFile(replace[name], text, 0o666))
	}
	list, jsonErr := json.Marshal(map[string]any{"Replace": replace})
	file := filepath.Join(temp, "overlay.json")
	if err := errors.Join(err, jsonErr, os.WriteFile(file, list, 0o666)); err != nil {
		return nil, err
	}
	out, err := run(tree, nil, "go", "run", "-overlay="+file, "./cmd/terrella")
	return strings.Split(out, "\n"), err
}

var variableName = regexp.MustCompile(`^(TERRELLA|NATS)_[A-Z_]+$`)

// namesIn returns the names that a file below a top-level directory defines.
func namesIn(dir string, file *ast.File) (names []string) {
	ast.Inspect(file, func(n ast.Node) bool {
		if text := literal(n); variableName.MatchString(text) {
			names = append(names, "$"+text)
		}
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}
		first := slices.IndexFunc(call.Args, func(e ast.Expr) bool { return literal(e) != "" })
		if first < 0 || len(call.Args) < 3 { // a name, a value or function, and a description
			return true
		}
		switch name, by := literal(call.Args[first]), callee(call); {
		case by == "flag" && strings.HasPrefix(name, "sim."):
			names = append(names, "go test -"+name, "$TERRELLA_"+strings.ToUpper(name[len("sim."):]))
		case by == "flags" && dir == "nats":
			names = append(names, "terrella-nats --"+name)
		case by == "flag" && dir == "mcp":
			names = append(names, "terrella-mcp -"+name)
		case by == "add" && dir == "mcp":
			names = append(names, "terrella mcp: tool "+name)
		}
		return true
	})
	return names
}

// literal returns the value of a string literal, and "" for other nodes.
func literal(n ast.Node) string {
	if l, ok := n.(*ast.BasicLit); ok && l.Kind == token.STRING {
		text, _ := strconv.Unquote(l.Value)
		return text
	}
	return ""
}

// callee returns f for the calls f() and f.g().
func callee(call *ast.CallExpr) string {
	function := call.Fun
	if s, ok := function.(*ast.SelectorExpr); ok {
		function = s.X
	}
	if name, ok := function.(*ast.Ident); ok {
		return name.Name
	}
	return ""
}
