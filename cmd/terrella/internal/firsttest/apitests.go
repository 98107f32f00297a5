package firsttest

import (
	"cmp"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/shell"
)

// suggestRaces prints the command that searches the API tests of the current module for races, and returns it. It returns
// "" if there seem to be no such tests.
func suggestRaces(to io.Writer) (command string) {
	const maxPackages = 3
	here, _ := os.Getwd() // without it there is no module
	dirs := dirsWithAPITests(project.ModuleRoot(here))
	if dirs == nil {
		return ""
	}
	command = self.Command() + " races"
	for _, dir := range dirs[:min(len(dirs), maxPackages)] {
		if relative, err := filepath.Rel(here, dir); err == nil {
			dir = relative
		}
		command += " " + shell.Quote(tree.Pattern(dir))
	}
	fmt.Fprintf(to, "\nSome of your tests use net/http/httptest. If they send requests to your API, this looks for races in\n"+
		"all routes that they reach, and needs no new test:\n  %s\n", command)
	return command
}

// dirsWithAPITests returns the directories of a module whose tests import httptest but not Terrella. The directories
// with the most such files come first.
func dirsWithAPITests(root string) []string {
	const deepest = 8
	if root == "" {
		return nil
	}
	counts, usesTerrella := make(map[string]int), make(map[string]bool)
	tree.Walk(root, deepest, func(name string) {
		if !strings.HasSuffix(name, "_test.go") {
			return
		}
		name = filepath.Join(root, name)
		for _, path := range importsOf(name) {
			if path == "net/http/httptest" {
				counts[filepath.Dir(name)]++
			} else if strings.HasPrefix(path, self.Module+"/") {
				usesTerrella[filepath.Dir(name)] = true
			}
		}
	})
	maps.DeleteFunc(counts, func(dir string, _ int) bool { return usesTerrella[dir] || project.ModuleRoot(dir) != root })
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(counts[b]-counts[a], strings.Compare(a, b))
	})
}

// importsOf returns nothing for a file that can't be parsed.
func importsOf(name string) (paths []string) {
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ImportsOnly)
	if err != nil {
		return nil
	}
	for _, spec := range file.Imports {
		path, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
		paths = append(paths, path)
	}
	return paths
}
