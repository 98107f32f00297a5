// Package tree finds the modules and packages of a repository, without the go command.
package tree

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/findings"
)

// A Tree is a repository, or a module or folder outside of one. It finds packages and
// functions without the go command.
type Tree struct {
	Root    string
	modules []Module // those with longer paths first
}

// A Module is a module path and its directory.
type Module struct{ Path, Dir string }

// Open returns the tree that dir is in.
func Open(dir string) (*Tree, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	t := &Tree{Root: dir}
	if root := project.RepositoryRoot(dir); root != "" {
		t.Root = root
	} else if root := project.ModuleRoot(dir); root != "" {
		t.Root = root
	}
	err = filepath.WalkDir(t.Root, func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			if d != nil && d.IsDir() && errors.Is(err, fs.ErrPermission) {
				return filepath.SkipDir
			}
			return err
		}
		if d.IsDir() {
			if name != t.Root && notSource(d.Name()) {
				return filepath.SkipDir
			}
			return nil
		}
		if d.Name() == "go.mod" {
			if path := project.ModulePath(filepath.Dir(name)); path != "" {
				t.modules = append(t.modules, Module{path, filepath.Dir(name)})
			}
		}
		return nil
	})
	slices.SortStableFunc(t.modules, func(a, b Module) int { return len(b.Path) - len(a.Path) })
	return t, err
}

// OfModule returns the tree that has only one module.
func OfModule(path, dir string) *Tree {
	return &Tree{Root: dir, modules: []Module{{path, dir}}}
}

// Modules returns the modules of the tree.
func (t *Tree) Modules() []Module { return slices.Clone(t.modules) }

// notSource reports whether a folder of that name holds none of the repository's own modules.
func notSource(name string) bool {
	return strings.HasPrefix(name, ".") || name == "testdata" || name == "vendor" || name == "node_modules"
}

// Find returns the directory and the module of an import path.
func (t *Tree) Find(pkg string) (dir string, in Module, ok bool) {
	for _, m := range t.modules {
		rest, found := strings.CutPrefix(pkg, m.Path)
		if !found || rest != "" && rest[0] != '/' {
			continue
		}
		dir = filepath.Join(m.Dir, filepath.FromSlash(rest))
		if info, err := os.Stat(dir); err == nil && info.IsDir() {
			return dir, m, true
		}
	}
	return "", Module{}, false
}

// PackageIn returns the import path of the package in a folder, or "" if the folder is in no module
// of the tree.
func (t *Tree) PackageIn(dir string) string {
	root := project.ModuleRoot(dir)
	for _, m := range t.modules {
		if m.Dir != root {
			continue
		}
		if rel, err := filepath.Rel(root, dir); err == nil {
			return path.Join(m.Path, filepath.ToSlash(rel))
		}
	}
	return ""
}

// Locate sets the path of a finding's site, relative to the root, if the file exists.
func (t *Tree) Locate(f *findings.Finding) {
	pkg := source.PackageOf(f.Site.Func)
	dir, _, ok := t.Find(pkg)
	if !ok {
		dir, _, ok = t.Find(strings.TrimSuffix(pkg, "_test")) // a package of tests beside the one it tests
	}
	if !ok || f.Site.File == "" {
		return
	}
	name := filepath.Join(dir, path.Base(f.Site.File))
	if _, err := os.Stat(name); err != nil {
		return
	}
	if rel, err := filepath.Rel(t.Root, name); err == nil && filepath.IsLocal(rel) {
		f.Path = filepath.ToSlash(rel)
	}
}

// Pattern returns a folder as the go command wants it.
func Pattern(dir string) string {
	if filepath.IsAbs(dir) {
		return dir
	}
	if p := filepath.ToSlash(filepath.Clean(dir)); p == "." || strings.HasPrefix(p, "../") || p == ".." {
		return p
	} else {
		return "./" + p
	}
}
