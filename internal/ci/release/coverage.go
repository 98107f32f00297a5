package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// unreleasedFile lists the public packages that are newer than the last release, and may still change. They have
// to be listed, because a package that was released without a description would otherwise look the same.
const unreleasedFile = "internal/ci/release/unreleased.txt"

// publicPackages returns the directories whose packages users can import, and which export something. It reads the
// files themselves, so that it also finds what loadAPI overlooks, such as a module that is missing from published.
func publicPackages(tree fs.FS) (dirs []string, _ error) {
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case d.IsDir():
			ignored := strings.HasPrefix(d.Name(), ".") || strings.HasPrefix(d.Name(), "_") // as by the go command
			if ignored || d.Name() == "internal" || d.Name() == "testdata" || name == "examples" {
				return fs.SkipDir
			}
			return nil
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err == nil && file.Name.Name != "main" && ast.FileExports(file) {
			dirs = append(dirs, filepath.ToSlash(filepath.Dir(name)))
		}
		return err
	})
	slices.Sort(dirs)
	return slices.Compact(dirs), err
}

// unguarded returns a complaint for each public package from which a name could be removed unnoticed, and for each
// needless line of unreleasedFile. The loaded API is what the next release would describe.
func (r repository) unguarded(loaded api) ([]string, error) {
	public, publicErr := publicPackages(os.DirFS(string(r)))
	unreleased, listErr := readLines(r.path(unreleasedFile))
	files, globErr := fs.Glob(os.DirFS(r.path(releasedDir)), "*/*"+apiFile)
	if err := errors.Join(publicErr, listErr, globErr); err != nil {
		return nil, err
	}
	described := make(map[string]bool)
	for _, file := range files {
		described[describedDir(file)] = true
	}
	var found []string
	for _, dir := range public {
		switch {
		case loaded[dir] == nil:
			found = append(found, dir+": the guard does not load this package; "+
				"add its module to published, or move it below a directory named internal")
		case !described[dir] && !slices.Contains(unreleased, dir):
			found = append(found, fmt.Sprintf("%s: no release describes this package; "+
				"describe the release that has it, or add it to %s if it is new", dir, unreleasedFile))
		}
	}
	for _, dir := range unreleased {
		if described[dir] || !slices.Contains(public, dir) {
			found = append(found, fmt.Sprintf("%s: this is no new public package; take it out of %s", dir, unreleasedFile))
		}
	}
	return found, nil
}

// clearUnreleased leaves only the comments of unreleasedFile.
func (r repository) clearUnreleased() error {
	text, err := os.ReadFile(r.path(unreleasedFile))
	if err != nil {
		return err
	}
	comments := slices.DeleteFunc(slices.Collect(strings.Lines(string(text))), func(line string) bool {
		return !strings.HasPrefix(line, "#")
	})
	return os.WriteFile(r.path(unreleasedFile), []byte(strings.Join(comments, "")), 0o666)
}
