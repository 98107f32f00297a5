//go:build linux

package hostfs

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// system has what every view shows. The rest of /etc is about the real machine, not about its programs.
var system = strings.Fields(`bin sbin lib lib32 lib64 usr opt nix/store
	etc/alternatives etc/ld.so.cache etc/os-release etc/mime.types etc/protocols etc/services
	etc/ssl/certs etc/ssl/openssl.cnf etc/pki/tls/openssl.cnf etc/crypto-policies`)

// prefixParts are what is shown of an installation elsewhere, such as an environment of conda or Python.
var prefixParts = strings.Fields("bin sbin lib lib64 libexec share etc conf ssl pyvenv.cfg")

// loneDir is where a view shows a program that belongs to no installation. Its real path may lie in a
// temporary directory, and differ from run to run.
const loneDir = "usr/local/bin"

// A View is the part of the real machine's files that one node sees. Names have no slash in front.
type View struct {
	shown []string // with all below them
	lone  []*File
	files map[string]*File // nil for a name that has none
}

// NewView returns a view of the system's directories.
func NewView() *View { return &View{shown: slices.Clone(system), files: make(map[string]*File)} }

// quietly calls f, which uses the real machine.
func quietly(f func()) { kernel.Unmarked(0, func() { kernel.OnRealMachine(f) }) }

// within reports whether a name is dir, or below it.
func within(name, dir string) bool {
	rest, ok := strings.CutPrefix(name, dir)
	return dir == "." || ok && (rest == "" || rest[0] == '/')
}

func (v *View) shows(name string) bool {
	return slices.ContainsFunc(v.shown, func(dir string) bool { return within(name, dir) })
}

// leadsOn reports whether something is shown below a directory.
func (v *View) leadsOn(dir string) bool {
	return slices.ContainsFunc(v.shown, func(name string) bool { return within(name, dir) })
}

func (v *View) show(name string) {
	if !v.shows(name) {
		v.shown = append(v.shown, name)
		clear(v.files)
	}
}

// Lookup returns the file of a clean name, nil if there is none. It follows no link in the last element.
func (v *View) Lookup(name string) (f *File) {
	quietly(func() { f = v.lookup(name) })
	return f
}

func (v *View) lookup(name string) *File {
	if i := slices.IndexFunc(v.lone, func(f *File) bool { return f.Name == name }); i >= 0 {
		return v.lone[i]
	}
	f, known := v.files[name]
	switch {
	case known:
		return f
	case v.shows(name):
		if f = stat(name, "/"+name); f != nil && f.Target != "" {
			v.follow(f)
		} else if f != nil && within(name, "etc") && f.Mode&0o004 == 0 {
			f = nil // a secret, which only root could read
		}
	case v.leadsOn(name):
		if f = stat(name, "/"+name); f != nil && f.Target == "" {
			f = &File{Name: name, Real: f.Real, Mode: fs.ModeDir | 0o555}
		} else if f != nil {
			v.moveAlong(f)
		}
	default:
		return nil
	}
	v.files[name] = f
	return f
}

// target returns the name that a symbolic link leads to.
func target(link *File) string {
	if path.IsAbs(link.Target) {
		return path.Clean(link.Target)[1:]
	}
	return path.Join(path.Dir(link.Real), link.Target)[1:]
}

// follow shows what an installed link leads to: a package's settings in /etc, or a program elsewhere.
func (v *View) follow(link *File) {
	switch to := target(link); {
	case to == "" || to == "etc" || to == "etc/localtime" || v.shows(to):
	case within(to, "etc"):
		v.show(to)
	case holdsPrograms(path.Dir(link.Name)) || within(link.Name, "etc/alternatives"):
		if !v.showPrefix(to) && isProgram("/"+to) {
			v.show(to)
		}
	}
}

// moveAlong follows a link on the way to what is shown, such as a home directory on another disk.
func (v *View) moveAlong(link *File) {
	for _, name := range v.shown {
		if within(name, link.Name) {
			v.show(path.Join(target(link), name[len(link.Name):]))
		}
	}
}

func holdsPrograms(dir string) bool {
	return slices.Contains([]string{"bin", "sbin", "libexec"}, path.Base(dir))
}

// showPrefix shows the installation that a program belongs to. It reports false if there is none.
func (v *View) showPrefix(program string) bool {
	prefix := path.Dir(path.Dir(program))
	if !holdsPrograms(path.Dir(program)) || prefix == "." || stat("", "/"+prefix+"/lib") == nil {
		return false
	}
	for _, part := range prefixParts {
		v.show(prefix + "/" + part)
	}
	return true
}

// Show adds a program of the real machine, which has an absolute path. It returns the path that the
// program has in the view, and "" if there is no such program.
func (v *View) Show(program string) (at string) {
	quietly(func() {
		name := path.Clean(program)[1:]
		switch {
		case !isProgram(program):
		case v.shows(name) || v.showPrefix(name):
			at = "/" + name
		default:
			at = v.showLone(program)
		}
	})
	return at
}

func (v *View) showLone(program string) string {
	f := stat(loneDir+"/"+path.Base(program), program)
	if f.Target != "" {
		return v.Show("/" + target(f))
	}
	v.lone = append(slices.DeleteFunc(v.lone, func(o *File) bool { return o.Name == f.Name }), f)
	return "/" + f.Name
}

// Package shows the settings that the package of a program has in /etc. It returns the directories that
// the package has made for the program to write to. Packages name both after the program.
func (v *View) Package(program string) (state []string) {
	quietly(func() {
		isDir := func(name string) bool { f := stat(name, "/"+name); return f != nil && f.Mode.IsDir() }
		if isDir("etc/" + program) {
			v.show("etc/" + program)
		}
		for _, dir := range []string{"var/cache/", "var/lib/", "var/log/"} {
			if isDir(dir + program) {
				state = append(state, dir+program)
			}
		}
	})
	return state
}

// List returns the files of a directory, sorted by name.
func (v *View) List(dir string) (files []*File) {
	quietly(func() {
		var names []string
		if v.shows(dir) {
			entries, _ := os.ReadDir("/" + dir) // what can't be read is empty
			for _, e := range entries {
				names = append(names, path.Join(dir, e.Name()))
			}
		}
		for _, name := range v.shown {
			for ; name != "."; name = path.Dir(name) {
				names = append(names, name)
			}
		}
		for _, f := range v.lone {
			names = append(names, f.Name)
		}
		names = slices.DeleteFunc(names, func(name string) bool { return path.Dir(name) != dir })
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			if f := v.lookup(name); f != nil {
				files = append(files, f)
			}
		}
	})
	return files
}

func isProgram(real string) bool {
	inputs.NoteFile(real)
	var s syscall.Stat_t
	return syscall.Stat(real, &s) == nil && s.Mode&syscall.S_IFMT == syscall.S_IFREG && s.Mode&0o111 != 0
}
