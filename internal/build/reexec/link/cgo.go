package link

import (
	"bytes"
	"cmp"
	"fmt"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/golist"
)

// Goroutines of a world can't call C. So a program that needs C is not linked into the test. It is built by itself, and
// runs as a real program. That finds fewer bugs, so it is only done for a program that can't be built without cgo, or
// that has called a stub (see stubs.go).

// cgoTag is the last build tag of a program that is wanted with C. The go command sets it by itself.
const cgoTag = "cgo"

// WithC returns the same program, built with cgo.
func (p Program) WithC() Program {
	p.Tags = strings.TrimPrefix(p.Tags+","+cgoTag, ",")
	return p
}

func (p Program) wantsC() bool { return strings.HasSuffix(","+p.Tags, ","+cgoTag) }

// mayCallC reports whether a listing without cgo has left out a file that imports C.
func (l listing) mayCallC() bool {
	for _, p := range l {
		for _, name := range p.IgnoredGoFiles {
			if !p.Standard && importsC(filepath.Join(p.Dir, name)) {
				return true
			}
		}
	}
	return false
}

func importsC(name string) bool {
	text, _ := Overlay(nil).Read(name) // the go command says what is wrong
	if !bytes.Contains(text, []byte(`"C"`)) {
		return false
	}
	f, _ := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly)
	for _, spec := range f.Imports {
		if spec.Path.Value == `"C"` {
			return true
		}
	}
	return false
}

// onlyWithoutC returns the files that a package has in the place of those that call C.
func (t *tree) onlyWithoutC(path string) []string {
	with, without := t.withC[path], t.packages[path]
	if with == nil || without == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(without.GoFiles), func(name string) bool { return slices.Contains(with.GoFiles, name) })
}

// findReal notes which programs of a tree have to run as real ones.
func (b Build) findReal(t *tree) (err error) {
	if !t.packages.mayCallC() && !(Program{Tags: t.tags}).wantsC() {
		return nil
	}
	env, flags := b.settings(t)
	if t.withC, err = b.list(t.root, env, flags, slices.Sorted(maps.Values(t.patterns))...); err != nil {
		return err
	}
	for program, pattern := range t.patterns {
		main := cmp.Or(t.withC[pattern], t.withC.in(pattern))
		if main != nil && main.Name == "main" && (program.wantsC() || b.needsC(t, program, main)) {
			t.real[program] = main
		}
	}
	return nil
}

// needsC reports whether a program of the tree can't be built without cgo. Main is its package with cgo.
func (b Build) needsC(t *tree, program Program, main *golist.Package) bool {
	lacksFallback := false
	for path := range t.withC.closure(main.ImportPath) {
		if p := t.withC[path]; !p.Standard && len(p.CgoFiles) > 0 && len(t.onlyWithoutC(path)) == 0 {
			lacksFallback = true
		}
	}
	if !lacksFallback {
		return false
	}
	// The other files may do without those that call C. Only the compiler can tell.
	env, flags := b.settings(t)
	args := slices.Concat([]string{"build", "-buildvcs=false", "-o=" + os.DevNull}, flags, t.target(program, main))
	_, err := b.run(t.root, append(env, noCgo), args...)
	return err != nil
}

// target returns the arguments by which the go command is told to build a program of the tree.
func (t *tree) target(program Program, main *golist.Package) []string {
	if t.files == "" {
		return []string{"--", t.patterns[program]}
	}
	names := []string{"--"}
	for name := range strings.SplitSeq(t.files, ",") {
		names = append(names, filepath.Join(main.Dir, name))
	}
	return names
}

// buildWithC builds a program by itself, and returns its binary in the cache. That stays the same while it is used, even
// if the source is edited.
func (b Build) buildWithC(t *tree, program Program, main *golist.Package) (string, error) {
	entry, err := cache.Use("tests", "cgo-"+hashOf(t.root, t.patterns[program], t.tags, t.files))
	if err != nil {
		return "", err
	}
	tmp, err := entry.Temp()
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(tmp)
	name := path.Base(main.ImportPath) + "-cgo" // a node may have a file of the program's own name
	built, last := filepath.Join(tmp, name), filepath.Join(entry.Dir, name)
	cache.Reuse(last, built)
	env, flags := b.settings(t)
	// Without the paths of this machine the binary is the same in each checkout, and so are its runs.
	args := slices.Concat([]string{"build", "-buildvcs=false", "-trimpath", "-o=" + built}, flags, t.target(program, main))
	if _, err := b.run(t.root, env, args...); err != nil {
		return "", fmt.Errorf("program %s: %w", program.Path, err)
	}
	dir, err := cached("cgo-"+hashOf(cache.Sum(built)), func(dir string) error {
		data, err := os.ReadFile(built)
		return cmp.Or(err, os.WriteFile(filepath.Join(dir, name), data, 0o777))
	})
	return filepath.Join(dir, name), cmp.Or(err, cache.Keep(built, last))
}
