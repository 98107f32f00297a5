package main

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// Many Dockerfiles only copy a binary that a Makefile or a release tool has compiled. This file finds its package, so
// that the service runs today's source.

// finishedIn returns image.Build.Finished for a build context.
func finishedIn(context string) func(string, *tree.Node, bool) *tree.Program {
	var r *repository
	repo := func() *repository {
		if r == nil {
			r = repositoryOf(context)
		}
		return r
	}
	return func(name string, file *tree.Node, runs bool) *tree.Program {
		if file == nil && path.Ext(name) == "" {
			return repo().programNamed(name, runs)
		} else if file == nil || file.Mode&0o111 == 0 {
			return nil
		}
		b := readBinary(file.Source)
		if b == nil {
			return nil
		}
		p, _ := repo().programOf(b) // one that is not found stays a finished binary, which a world refuses
		if p != nil {
			p.Note = fmt.Sprintf("the Dockerfile copies the binary %s, and today's source of %s runs in its place",
				name, importPath(p.Path))
		}
		return p
	}
}

// programNamed returns the main package of a binary that has not been compiled, or nil if that is not clear. It is the
// one that go build gives that name, or the only one if the image runs the binary.
func (r *repository) programNamed(name string, runs bool) *tree.Program {
	mains := slices.DeleteFunc(slices.Clone(r.mains), func(dir string) bool {
		return programName(filepath.Join(r.root, dir)) != path.Base(name)
	})
	if len(mains) == 0 && runs {
		mains = r.mains
	}
	if len(mains) != 1 {
		return nil
	}
	dir := filepath.Join(r.root, mains[0])
	return &tree.Program{Path: dir, Note: fmt.Sprintf(
		"the Dockerfile copies %s, which is not there, and is taken to be the program %s", name, importPath(dir))}
}

// importPath returns that of an absolute directory.
func importPath(at string) string {
	root := above(at, "go.mod")
	text, _ := os.ReadFile(filepath.Join(root, "go.mod"))
	m := moduleLine.FindSubmatch(text)
	if root == "" || m == nil {
		return filepath.Base(at)
	}
	return string(m[1]) + filepath.ToSlash(strings.TrimPrefix(at, root))
}

// unbuiltAs returns image.Build.Unbuilt for a Dockerfile that should build the main package in dir, or nil if dir is
// "". The program is the file that the image runs, or that has the package's name.
func (r *repository) unbuiltAs(dir string) func(string, bool) *tree.Program {
	if dir == "" {
		return nil
	}
	return func(name string, runs bool) *tree.Program {
		isNamedAfter := func(main string) bool { return plain(path.Base(name)) == plain(programName(main)) }
		switch {
		case isNamedAfter(dir):
		case !runs, path.Ext(name) == ".sh":
			return nil
		case slices.ContainsFunc(r.mains, func(main string) bool { return isNamedAfter(filepath.Join(r.root, main)) }):
			return nil // it is the Dockerfile of another program
		}
		return &tree.Program{Path: dir, Note: fmt.Sprintf(
			"the Dockerfile builds %s in a way that can't be followed, and it is taken to be the program %s",
			name, importPath(dir))}
	}
}

// programName returns the name that go build gives the program in dir. A package such as shop/cmd has none of its own.
func programName(dir string) string {
	return path.Base(majorVersion.ReplaceAllString(strings.TrimSuffix(importPath(dir), "/cmd"), ""))
}
