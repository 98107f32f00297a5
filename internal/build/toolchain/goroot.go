package toolchain

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
)

var exeSuffix = map[string]string{"windows": ".exe"}[runtime.GOOS]

// layout is the version of what parts returns, but for the patched files. It goes up when another
// layout has to live beside toolchains that are in caches.
const layout = 5

// A part is a file, folder or link of a patched toolchain, named from the toolchain's folder.
type part struct {
	name string
	data []byte // contents, unless one of the following is set
	link string // a link to this file or folder, or
	copy string // a copy of this file
	dir  bool   // a folder
	exec bool   // it can be run
}

// originFile is a file in the patched GOROOT that holds the name of the one that it was made from.
const originFile = "terrella-made-from"

// parts returns all parts, folders before what is in them. files are the patched ones, named from
// GOROOT/src.
//
// The packages that they lie in are copied as a whole, for the go command does not embed files
// through links. So is the go command, which takes the folder that it lies in for its GOROOT where
// no variable says otherwise. All else is links.
func (t *Toolchain) parts(files map[string][]byte) ([]part, error) {
	l := newLayer(t.From.Root, files)
	tools := path.Join("pkg/tool", runtime.GOOS+"_"+runtime.GOARCH)
	for at := tools; at != "."; at = path.Dir(at) {
		l.open[at] = true
	}
	if t.compiler != "" {
		l.instead = make(map[string]string)
		for _, tool := range compilerTools {
			l.instead[path.Join(tools, tool+exeSuffix)] = filepath.Join(t.compiler, tool+exeSuffix)
		}
	}
	l.parts = []part{{name: "bin", dir: true}, {name: path.Join("bin", t.Name+scriptSuffix), data: t.script(), exec: true}}
	if err := l.fill(); err != nil {
		return nil, err
	}
	l.parts = append(l.parts, part{name: path.Join("goroot", originFile), data: []byte(t.From.Root)})
	list, err := manifest(l.parts, len(files))
	return append(l.parts, part{name: manifestFile, data: list}), err
}

// A layer collects the parts of a patched GOROOT.
type layer struct {
	root    string
	files   map[string][]byte
	open    map[string]bool   // folders that are not linked as a whole
	copied  map[string]bool   // those of them whose files are copied
	instead map[string]string // programs of which others are copied
	parts   []part
}

func newLayer(root string, files map[string][]byte) *layer {
	l := &layer{root: root, files: files, open: map[string]bool{".": true, "bin": true}, copied: make(map[string]bool)}
	for name := range files {
		at := path.Dir(path.Join("src", name))
		l.copied[at] = true
		for ; at != "."; at = path.Dir(at) {
			l.open[at] = true
		}
	}
	return l
}

func (l *layer) fill() error {
	if err := l.folder("."); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(l.open)) {
		if _, err := os.Stat(filepath.Join(l.root, name)); errors.Is(err, fs.ErrNotExist) {
			l.parts = append(l.parts, part{name: path.Join("goroot", name), dir: true}) // it holds files of ours alone
		}
	}
	for _, name := range slices.Sorted(maps.Keys(l.files)) {
		l.parts = append(l.parts, part{name: path.Join("goroot/src", name), data: l.files[name]})
	}
	return nil
}

func (l *layer) folder(name string) error {
	l.parts = append(l.parts, part{name: path.Join("goroot", name), dir: true})
	entries, err := os.ReadDir(filepath.Join(l.root, name))
	if err != nil {
		return err
	}
	for _, e := range entries {
		child := path.Join(name, e.Name())
		from, to := filepath.Join(l.root, child), path.Join("goroot", child)
		isGo := child == "bin/go"+exeSuffix
		switch {
		case l.instead[child] != "":
			l.parts = append(l.parts, part{name: to, copy: l.instead[child], exec: true})
		case l.open[child]:
			if err := l.folder(child); err != nil {
				return err
			}
		case name == "src" || l.files[childOfSrc(child)] == nil:
			if isGo || l.copied[name] && e.Type().IsRegular() {
				l.parts = append(l.parts, part{name: to, copy: from, exec: isGo})
			} else {
				l.parts = append(l.parts, part{name: to, link: from})
			}
		}
	}
	return nil
}

// childOfSrc returns a name below GOROOT as one below its src folder.
func childOfSrc(name string) string {
	if rel, err := filepath.Rel("src", filepath.FromSlash(name)); err == nil {
		return filepath.ToSlash(rel)
	}
	return ""
}

// ensure makes the parts below dir that are not there as they should be, and removes what is none.
func ensure(dir string, parts []part) error {
	known := make(map[string]bool)
	for _, p := range parts {
		known[p.name] = p.dir
		name := filepath.Join(dir, filepath.FromSlash(p.name))
		if p.intact(name) {
			continue
		}
		if err := p.make(name); err != nil {
			return err
		}
	}
	for _, name := range strays(dir, known) {
		if err := os.RemoveAll(name); err != nil {
			return err
		}
	}
	return nil
}

// unfinished begins the last part of the names of files that are being written.
const unfinished = ".new"

func (p *part) intact(name string) bool {
	if p.link != "" && linksAreCopies {
		_, err := os.Stat(name)
		return err == nil
	}
	want, err := p.want()
	return err == nil && seen(name) == want
}

func (p *part) contents() ([]byte, error) {
	if p.copy != "" {
		return os.ReadFile(p.copy)
	}
	return p.data, nil
}

// linksAreCopies says that this system may lack symbolic links: Windows lets only some users make
// them.
const linksAreCopies = runtime.GOOS == "windows"

// make makes a part. A file gets its name when it is whole.
func (p *part) make(name string) error {
	if p.dir {
		if info, err := os.Lstat(name); err == nil && !info.IsDir() {
			os.Remove(name)
		}
		return errors.Join(os.MkdirAll(name, 0o755), os.Chmod(name, 0o755))
	}
	if p.link != "" {
		os.RemoveAll(name) // something else, if anything
		err := os.Symlink(p.link, name)
		if err != nil && linksAreCopies {
			return copyAll(name, p.link)
		}
		return err
	}
	data, err := p.contents()
	if err != nil {
		return err
	}
	mode := fs.FileMode(0o644)
	if p.exec {
		mode = 0o755
	}
	tmp, err := os.CreateTemp(filepath.Dir(name), filepath.Base(name)+unfinished)
	if err != nil {
		return err
	}
	defer os.Remove(tmp.Name())
	if info, err := os.Lstat(name); err == nil && info.IsDir() {
		os.RemoveAll(name)
	}
	_, err = tmp.Write(data)
	if err := errors.Join(err, tmp.Chmod(mode), tmp.Close()); err != nil {
		return err
	}
	return os.Rename(tmp.Name(), name)
}

func copyAll(to, from string) error {
	info, err := os.Stat(from)
	if err != nil {
		return err
	}
	if info.IsDir() {
		return os.CopyFS(to, os.DirFS(from))
	}
	return (&part{copy: from, exec: true}).make(to)
}
