package link

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// A Program names a main package.
type Program struct {
	Path  string // a directory or an import path, with or without "@version"
	Tags  string // build tags, with commas between them
	Files string // the same for its Go files, if it has only some of those in its directory
}

// A Build is that of the tests of one package.
type Build struct {
	Go    func(dir string, args ...string) *exec.Cmd // returns the go command
	Dir   string                                     // of the package
	Flags []string                                   // of go test, that say what the binary is made of
}

// An Overlay has the contents of files that a build sees in place of others, by their names.
type Overlay map[string][]byte

// maxSource is the size of the largest file that is read.
const maxSource = 256 << 20

// Read returns a file as a build with the overlay sees it.
func (o Overlay) Read(name string) ([]byte, error) {
	if data, ok := o[name]; ok {
		return data, nil
	}
	return outside.ReadFile(name, maxSource)
}

// Write puts the overlay's files into a directory, and returns the flag for the go command.
func (o Overlay) Write(dir string) (flag string, err error) {
	replace := make(map[string]string)
	for name, data := range o {
		replace[name] = filepath.Join(dir, OverlayName(name))
		if err := wholefile.Write(replace[name], data); err != nil {
			return "", err
		}
	}
	data, err := json.Marshal(struct{ Replace map[string]string }{replace})
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "overlay.json")
	return "-overlay=" + file, wholefile.Write(file, data)
}

// OverlayName returns the name under which Write keeps a file. The compiler's messages may have it.
func OverlayName(name string) string { return hashOf(name) + "-" + filepath.Base(name) }

// Overlay returns what links programs into the test binary. It includes the overlay of the build's flags.
func (b Build) Overlay(programs []Program) (Overlay, error) {
	o, err := b.ownOverlay()
	if err != nil || len(programs) == 0 {
		return o, err
	}
	listTest := sync.OnceValues(func() (listing, error) { return b.list(b.Dir, nil, b.listFlags("-test"), ".") })
	go listTest()
	trees, err := b.trees(programs)
	test, testErr := listTest()
	if err = cmp.Or(err, testErr); err != nil {
		return nil, err
	}
	home := test.in(b.Dir)
	if home == nil || home.Module == nil {
		return nil, fmt.Errorf("the tests in %s are in no module", b.Dir)
	}
	own := b.available(trees, home, o)
	g := glue{home: home, test: test}
	for _, t := range trees {
		for _, p := range slices.SortedFunc(maps.Keys(t.real), compare) {
			binary, err := b.buildWithC(t, p, t.real[p])
			if err != nil {
				return nil, err
			}
			g.addReal(p, t.real[p].ImportPath, binary)
		}
		if len(t.mains) == 0 {
			continue
		}
		t.chooseCopies(own)
		if err := b.place(t, home, test.vendored(), o); err != nil {
			return nil, err
		}
		g.add(t)
		g.modules = append(g.modules, b.ownModules(t)...)
	}
	o[filepath.Join(b.Dir, GlueFile)] = g.source()
	return o, nil
}

// ownModules returns the modules of those programs of a tree that are named by their directories.
func (b Build) ownModules(t *tree) (paths []string) {
	for p, main := range t.mains {
		path, _ := split(p.Path)
		if _, isDir := b.directory(path); isDir && main.Module != nil {
			paths = append(paths, main.Module.Path)
		}
	}
	return paths
}

// flag returns the value of one of the build's flags.
func (b Build) flag(name string) (value string) {
	for _, f := range b.Flags {
		if v, ok := strings.CutPrefix(f, "-"+name+"="); ok {
			value = v
		}
	}
	return value
}

// listFlags returns the flags with which go list sees the packages that the build does.
func (b Build) listFlags(more ...string) []string {
	return append(slices.DeleteFunc(slices.Clone(b.Flags), func(f string) bool {
		name, _, _ := strings.Cut(f, "=")
		return !slices.Contains([]string{"-tags", "-race", "-mod", "-modfile", "-overlay"}, name)
	}), more...)
}

// ownOverlay returns the overlay that the user has given to go test.
func (b Build) ownOverlay() (Overlay, error) {
	o := make(Overlay)
	name := b.flag("overlay")
	if name == "" {
		return o, nil
	}
	var file struct{ Replace map[string]string }
	data, err := outside.ReadFile(name, maxSource)
	if err == nil {
		err = json.Unmarshal(data, &file)
	}
	for from, to := range file.Replace {
		if to == "" || !filepath.IsAbs(from) || !filepath.IsAbs(to) {
			return nil, fmt.Errorf("the overlay %s deletes a file or has relative names, and can't be combined", name)
		}
		var more error
		o[from], more = outside.ReadFile(to, maxSource)
		err = errors.Join(err, more)
	}
	return o, err
}
