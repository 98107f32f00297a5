package link

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/golist"
)

// A tree has the programs that come from one version of one module with the same build tags, and all that
// they import.
type tree struct {
	source
	tags, files string
	patterns    map[Program]string
	mains       map[Program]*golist.Package
	packages    listing

	withC listing                     // the same with cgo; nil if no package has C
	real  map[Program]*golist.Package // the programs that need C; they are not among the mains

	copied map[string]bool // modules
	prefix string          // of the import paths of their copies
}

// trees finds programs, and lists them.
func (b Build) trees(programs []Program) ([]*tree, error) {
	var trees []*tree
	for _, p := range programs {
		s, err := b.find(p.Path)
		if err != nil {
			return nil, fmt.Errorf("program %s: %w", p.Path, err)
		}
		i := slices.IndexFunc(trees, func(t *tree) bool {
			return t.root == s.root && t.tags == p.Tags && t.files == p.Files &&
				(p.Files == "" || t.pattern == s.pattern)
		})
		if i < 0 {
			i = len(trees)
			trees = append(trees, &tree{
				source: s, tags: p.Tags, files: p.Files, patterns: map[Program]string{},
				mains: map[Program]*golist.Package{}, real: map[Program]*golist.Package{},
			})
		}
		trees[i].patterns[p] = s.pattern
	}
	errs := make([]error, len(trees))
	var all sync.WaitGroup
	for i, t := range trees {
		all.Go(func() { errs[i] = b.fill(t) })
	}
	all.Wait()
	return trees, errors.Join(errs...)
}

// settings returns the variables and the flags with which the go command sees the packages of a tree.
func (b Build) settings(t *tree) (env, flags []string) {
	if flags = b.listFlags(); t.id != "" {
		env, flags = apart(t.root), nil
	}
	flags = slices.DeleteFunc(flags, func(f string) bool { return strings.HasPrefix(f, "-race") })
	if tags := strings.Fields(b.flag("tags") + " " + t.tags); len(tags) > 0 {
		flags = append(flags, "-tags="+strings.Join(tags, ","))
	}
	return env, flags
}

const noCgo = "CGO_ENABLED=0"

// fill lists the packages of a tree. A node can't call C, so they are those of a build without cgo. It sets the programs
// apart that need it.
func (b Build) fill(t *tree) (err error) {
	env, flags := b.settings(t)
	env = append(env, noCgo)
	if slices.Contains(b.Flags, "-race") || b.flag("race") == "true" {
		flags = append(flags, "-tags="+strings.Join(strings.Fields(b.flag("tags")+" "+t.tags+" race"), ","))
	}
	if t.packages, err = b.list(t.root, env, flags, slices.Sorted(maps.Values(t.patterns))...); err != nil {
		return err
	}
	if err := b.findReal(t); err != nil {
		return err
	}
	linked := maps.Clone(t.patterns)
	maps.DeleteFunc(linked, func(p Program, _ string) bool { return t.real[p] != nil })
	if len(linked) == 0 {
		t.packages = nil
	} else if len(t.real) > 0 { // the packages that only those programs have must not get into the test
		if t.packages, err = b.list(t.root, env, flags, slices.Sorted(maps.Values(linked))...); err != nil {
			return err
		}
	}
	for program, pattern := range linked {
		p := t.packages[pattern]
		if p == nil {
			p = t.packages.in(pattern)
		}
		if p != nil && t.files != "" {
			if p, err = b.listFiles(t, p, env, flags); err != nil {
				return err
			}
		}
		if err := t.check(p); err != nil {
			return fmt.Errorf("program %s: %w", program.Path, err)
		}
		t.mains[program] = p
	}
	return nil
}

// listFiles gives a tree the package that some files of another make up, and returns it.
func (b Build) listFiles(t *tree, whole *golist.Package, env, flags []string) (p *golist.Package, err error) {
	var names []string
	for name := range strings.SplitSeq(t.files, ",") {
		names = append(names, filepath.Join(whole.Dir, name))
	}
	const unnamed = "command-line-arguments"
	if t.packages, err = b.list(t.root, env, flags, names...); err != nil || t.packages[unnamed] == nil {
		return nil, err
	}
	p = t.packages[unnamed]
	p.ImportPath, p.Module = whole.ImportPath, whole.Module
	delete(t.packages, unnamed)
	t.packages[p.ImportPath] = p
	return p, nil
}

// check returns what keeps a package from being built as a program.
func (t *tree) check(p *golist.Package) error {
	if p == nil {
		return errors.New("it is no package")
	}
	for _, path := range slices.Sorted(maps.Keys(t.packages.closure(p.ImportPath))) {
		if e := t.packages[path].Error; e != nil && t.packages[path].Standard {
			return fmt.Errorf("it imports %s, which this Go lacks or has only as an experiment; "+
				"run go test with the program's release of Go and its GOEXPERIMENT", path)
		} else if e != nil && (listing{path: t.packages[path]}).mayCallC() {
			return fmt.Errorf("%s; it needs cgo, so install a C compiler, and don't set CGO_ENABLED=0", e.Err)
		} else if e != nil {
			return errors.New(e.Err)
		}
	}
	if p.Name != "main" || p.Module == nil {
		return fmt.Errorf("it is package %s; want the main package of a module", p.Name)
	}
	return nil
}

// available returns those packages of some trees that the test could import, as its own build has them.
func (b Build) available(trees []*tree, home *golist.Package, o Overlay) listing {
	required, _ := o.Read(b.modFile(home)) // without it more is copied
	var paths []string
	for _, t := range trees {
		cached := cache.Holds(t.root) // else its module may be one of the test's workspace
		for _, p := range t.packages {
			m := p.Module
			if m != nil && (t.id == "" || m.Main && !cached ||
				bytes.Contains(required, []byte(m.Path+" "+m.Version)) || ofSimulator(m)) {
				paths = append(paths, p.ImportPath)
			}
		}
	}
	if len(paths) == 0 {
		return nil
	}
	slices.Sort(paths)
	own, _ := b.list(b.Dir, []string{"GOPROXY=off"}, b.listFlags(), slices.Compact(paths)...) // the same
	return own
}

// modFile returns the go.mod of the tests.
func (b Build) modFile(home *golist.Package) string {
	return cmp.Or(home.Module.GoMod, filepath.Join(home.Module.Dir, "go.mod"))
}

// ofSimulator reports whether a module reports to worlds. A copy would report to nobody.
func ofSimulator(m *golist.Module) bool {
	return m.Path == terrella || m.Path == "github.com/antithesishq/antithesis-sdk-go"
}

// chooseCopies decides which modules are copied: those that the test's build has in another form, and
// those that would not fit the copies.
func (t *tree) chooseCopies(own listing) {
	t.copied = make(map[string]bool)
	fixed := func(p *golist.Package) bool {
		return p == nil || p.Module == nil || ofSimulator(p.Module) && own.has(p.ImportPath)
	}
	for changed := true; changed; {
		changed = false
		mark := func(p *golist.Package) {
			if !fixed(p) && !t.copied[p.Module.Path] {
				t.copied[p.Module.Path], changed = true, true
			}
		}
		for _, p := range t.packages {
			if fixed(p) {
				continue
			}
			if !own.serves(p) {
				mark(p)
			}
			for _, path := range p.Imports {
				if t.isCopied(path) {
					mark(p)
				} else if t.isCopied(p.ImportPath) && strings.Contains(path+"/", "/internal/") {
					mark(t.packages[path])
				}
			}
		}
	}
}

// serves reports whether the listing of the test's build has a package in the form that a program needs. The go
// command lets no overlay change a main package of the module cache.
func (l listing) serves(p *golist.Package) bool {
	own := l[p.ImportPath]
	return l.has(p.ImportPath) && own.Dir == p.Dir && slices.Equal(own.GoFiles, p.GoFiles) &&
		len(own.CgoFiles) == 0 && (p.Name != "main" || own.Module.Main)
}

func (l listing) has(path string) bool { return l[path] != nil && l[path].Error == nil }

func (t *tree) isCopied(path string) bool {
	p := t.packages[path]
	return p != nil && p.Module != nil && t.copied[p.Module.Path]
}

// path returns the import path that a package has in the test binary.
func (t *tree) path(original string) string {
	if t.isCopied(original) {
		return t.prefix + "/" + original
	}
	return original
}
