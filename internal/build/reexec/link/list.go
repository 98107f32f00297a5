package link

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/golist"
	"github.com/terrella-go/terrella/internal/base/orphans"
	"github.com/terrella-go/terrella/internal/base/subprocess"
)

const fields = "Dir,ImportPath,Name,Standard,DepOnly,Module,Error," +
	"GoFiles,CgoFiles,SFiles,HFiles,SysoFiles,EmbedFiles,TestGoFiles,XTestGoFiles,IgnoredGoFiles,Imports"

// A listing has packages by their import paths.
type listing map[string]*golist.Package

// run runs the go command, and returns its output.
func (b Build) run(dir string, env []string, args ...string) ([]byte, error) {
	cmd := b.Go(dir, args...)
	cmd.Env = append(cmd.Environ(), env...)
	if args[0] == "build" { // the other commands end within moments
		defer orphans.Tie(cmd)()
	}
	out, err := subprocess.Output(cmd)
	if err != nil {
		return nil, fmt.Errorf("go %s in %s: %w", args[0], dir, err)
	}
	return out, nil
}

// list returns packages with all that they import.
func (b Build) list(dir string, env, flags []string, patterns ...string) (listing, error) {
	args := slices.Concat([]string{"list", "-e", "-deps", "-buildvcs=false", "-json=" + fields}, flags, []string{"--"})
	out, err := b.run(dir, env, append(args, patterns...)...)
	if err != nil {
		return nil, err
	}
	packages, err := golist.Decode(out)
	all := make(listing)
	for _, p := range packages {
		p.ImportPath, _, _ = strings.Cut(p.ImportPath, " ") // without the test that it is built for
		if all[p.ImportPath] == nil {
			all[p.ImportPath] = p
		}
	}
	return all, err
}

// in returns the package in a directory, nil if there is none.
func (l listing) in(dir string) (found *golist.Package) {
	want, _ := os.Stat(dir)
	for _, p := range l {
		if p.DepOnly || found != nil && found.ImportPath < p.ImportPath { // its tests have longer paths
			continue
		}
		if got, err := os.Stat(p.Dir); err == nil && want != nil && os.SameFile(got, want) {
			found = p
		}
	}
	return found
}

// vendored reports whether the packages come from a vendor directory.
func (l listing) vendored() bool {
	for _, p := range l {
		if !p.Standard && strings.HasSuffix(filepath.ToSlash(p.Dir), "/vendor/"+p.ImportPath) {
			return true
		}
	}
	return false
}

// closure returns the paths of some packages and of all that they import.
func (l listing) closure(roots ...string) map[string]bool {
	seen := make(map[string]bool)
	var visit func(path string)
	visit = func(path string) {
		if p := l[path]; p != nil && !seen[path] {
			seen[path] = true
			for _, imported := range p.Imports {
				visit(imported)
			}
		}
	}
	for _, root := range roots {
		visit(root)
	}
	return seen
}

// initOrder returns a package and its imports in the order in which Go initializes them: always the
// first by import path that waits for no other.
func (l listing) initOrder(root string) (order []string) {
	waits, importers := make(map[string]int), make(map[string][]string)
	var ready []string
	for path := range l.closure(root) {
		for _, imported := range l[path].Imports {
			if l[imported] != nil {
				waits[path]++
				importers[imported] = append(importers[imported], path)
			}
		}
		if waits[path] == 0 {
			ready = append(ready, path)
		}
	}
	for len(ready) > 0 {
		slices.Sort(ready)
		path := ready[0]
		order, ready = append(order, path), ready[1:]
		for _, importer := range importers[path] {
			if waits[importer]--; waits[importer] == 0 {
				ready = append(ready, importer)
			}
		}
	}
	return order
}
