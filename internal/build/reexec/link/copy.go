package link

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"go/parser"
	"go/token"
	"go/version"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/golist"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// copyMark begins the paths of copies, and eight digits follow it. The linker takes both out of the names of
// functions. The compiler reads mainName as "main". Keep both in sync with the toolchain.
const copyMark, mainName = "terrella.copy/", "terrella_main"

// IsCopy reports whether an import path is that of a copy.
func IsCopy(path string) bool { return strings.Contains(path, copyMark) }

// CopiesOf returns a pattern for the go command that matches all copies of the packages of another pattern.
func CopiesOf(pattern string) string { return "..." + copyMark + ".../" + pattern }

// Original returns the import path of the package that a copy was made of. Any other path stays as it is.
func Original(path string) string {
	if _, rest, ok := strings.Cut(path, copyMark); ok {
		_, path, _ = strings.Cut(rest, "/")
	}
	return path
}

func hashOf(parts ...any) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", parts)))[:16]
}

// place makes the packages of a tree importable by the tests.
func (b Build) place(t *tree, home *golist.Package, vendored bool, o Overlay) error {
	t.prefix = copyMark + hashOf(t.id, t.tags)[:8]
	if t.files != "" {
		t.prefix = copyMark + hashOf(t.id, t.tags, t.files, slices.Collect(maps.Values(t.mains))[0].ImportPath)[:8]
	}
	for _, p := range t.mains {
		if t.isCopied(p.ImportPath) || p.ImportPath == home.ImportPath {
			continue
		}
		for _, name := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) { // they have the old package clause
			o[filepath.Join(p.Dir, name)] = []byte("package " + mainName + "\n")
		}
		for _, name := range p.GoFiles {
			name = filepath.Join(p.Dir, name)
			text, err := o.Read(name)
			if err != nil {
				return err
			}
			o[name] = t.rewrite(text, name, nil)
		}
	}
	if len(t.copied) == 0 {
		return nil
	}
	if vendored { // no module can be added then
		dir := filepath.Join(home.Module.Dir, t.prefix)
		t.prefix = home.Module.Path + "/" + t.prefix
		return t.eachCopy(func(name string, data []byte) error {
			o[filepath.Join(dir, name)] = data
			return nil
		})
	}
	dir, err := t.writeModule(home.Module.GoVersion)
	if err != nil {
		return fmt.Errorf("cannot copy the packages of %s: %w", t.pattern, err)
	}
	text, err := o.Read(b.modFile(home))
	o[b.modFile(home)] = fmt.Appendf(text, "\nrequire %s v0.0.0\nreplace %[1]s => %q\n", t.prefix, dir)
	return err
}

// copies returns the packages that are copied, in order.
func (t *tree) copies() (all []*golist.Package) {
	for _, path := range slices.Sorted(maps.Keys(t.packages)) {
		if t.isCopied(path) {
			all = append(all, t.packages[path])
		}
	}
	return all
}

func filesOf(p *golist.Package) []string {
	return slices.Concat(p.GoFiles, p.SFiles, p.HFiles, p.SysoFiles, p.EmbedFiles)
}

// writeModule returns a module of the cache that has the copies. Its directory stays the same after an
// edit, so that only what has changed is compiled again. Its go line is no newer than that of the test's module, or the
// go command would have to update that.
func (t *tree) writeModule(testsGo string) (string, error) {
	goLine := "1.21" // from then on, the constraint of a file can ask for an older version of the language too
	if testsGo = cmp.Or(testsGo, "1.16"); version.Compare("go"+testsGo, "go"+goLine) < 0 {
		goLine = testsGo
	}
	var paths, states []string
	for _, p := range t.copies() {
		paths, states = append(paths, p.Dir), append(states, t.onlyWithoutC(p.ImportPath)...)
		for _, name := range filesOf(p) {
			if info, err := os.Stat(filepath.Join(p.Dir, name)); err == nil {
				states = append(states, fmt.Sprint(name, info.Size(), info.ModTime().UnixNano()))
			}
		}
	}
	entry, err := cache.Use("sources", "copy-"+hashOf(t.prefix, paths)+strings.TrimPrefix(goLine, "1.21"))
	if err != nil {
		return "", err
	}
	if unlock, err := wholefile.Lock(entry.Dir, time.Hour); err == nil { // else two processes write the same
		defer unlock()
	}
	modFile := filepath.Join(entry.Dir, "go.mod")
	text := fmt.Sprintf("module %s // %s\n\ngo %s\n", t.prefix, hashOf(states), goLine)
	if old, _ := Overlay(nil).Read(modFile); string(old) == text {
		return entry.Dir, nil
	}
	if err := os.RemoveAll(entry.Dir); err != nil {
		return "", err
	}
	err = t.eachCopy(func(name string, data []byte) error {
		name = filepath.Join(entry.Dir, name)
		return cmp.Or(os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, data, 0o666))
	})
	if err != nil {
		return "", err
	}
	return entry.Dir, wholefile.Write(modFile, []byte(text))
}

// eachCopy calls put with each file of the copies, and its name below their prefix.
func (t *tree) eachCopy(put func(name string, data []byte) error) error {
	for _, p := range t.copies() {
		mayHaveStubs := t.onlyWithoutC(p.ImportPath)
		for i, name := range filesOf(p) {
			from := filepath.Join(p.Dir, name)
			data, err := Overlay(nil).Read(from)
			if err != nil {
				return err
			}
			if slices.Contains(mayHaveStubs, name) && p.Name != "main" {
				var found bool
				if data, found = markStubs(data); found {
					if err := put(filepath.Join(p.ImportPath, stubFile), stubSource(p.Name)); err != nil {
						return err
					}
				}
			}
			if i < len(p.GoFiles) {
				data = t.rewrite(data, from, p.Module)
			} else if i < len(p.GoFiles)+len(p.SFiles) {
				data = constraint.ReplaceAll(data, nil)
			}
			if err := put(filepath.Join(p.ImportPath, name), data); err != nil {
				return err
			}
		}
	}
	return nil
}

var (
	constraint = regexp.MustCompile(`(?m)^[ \t]*//(go:build| ?\+build) .*$`)
	linkname   = regexp.MustCompile(`(?m)^//go:linkname \S+ (\S*/)?[^\s./]+`)
)

// rewrite returns a Go file as the test's build needs it. Its lines keep their numbers. From is the module
// of a file that is copied, and nil for one that stays in place.
func (t *tree) rewrite(text []byte, name string, from *golist.Module) []byte {
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, name, text, parser.ImportsOnly|parser.ParseComments)
	if err != nil {
		return text // the compiler will say what is wrong
	}
	at := func(p token.Pos) int { return fset.File(p).Offset(p) }
	head, done := text[:at(f.Name.Pos())], at(f.Name.End())
	var out []byte
	if from != nil {
		// The file was chosen already. The line that replaces its constraint keeps its version of the language.
		language := cmp.Or(f.GoVersion, version.Lang("go"+from.GoVersion), "go1.16")
		out = fmt.Appendf(out, "//go:build %s\n\n//line %s:1:1\n", language, name)
		head = constraint.ReplaceAll([]byte(strings.TrimPrefix(string(head), "\ufeff")), nil)
	}
	out = append(out, head...)
	if f.Name.Name == "main" {
		out = append(out, mainName...)
	} else {
		out = append(out, f.Name.Name...)
	}
	for _, spec := range f.Imports {
		path, _ := strconv.Unquote(spec.Path.Value) // it has been parsed
		out = strconv.AppendQuote(append(out, text[done:at(spec.Path.Pos())]...), t.path(path))
		done = at(spec.Path.End())
	}
	return append(out, linkname.ReplaceAllFunc(text[done:], func(line []byte) []byte {
		i := strings.LastIndexByte(string(line), ' ') + 1
		return append(line[:i:i], t.path(string(line[i:]))...)
	})...)
}
