package recipe

import (
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/sim/internal/stack"
)

// A file is one of a server's disk.
type file struct{ stack.File }

// maxFileSize is the size of the largest file.
const maxFileSize = 1 << 30

func (f file) contents() ([]byte, error) {
	if f.Source == "" || !f.Mode.IsRegular() {
		return f.Data, nil
	}
	return outside.ReadFile(f.Source, maxFileSize)
}

func (f file) writeTo(d *disk.Disk) error {
	name := f.Path[1:]
	if name == "" {
		return nil
	} else if f.Mode.IsDir() {
		return d.MkdirAll(name, f.Mode.Perm()|0o700)
	}
	data, err := f.contents()
	if err = errors.Join(err, d.MkdirAll(path.Dir(name), 0o755)); err != nil {
		return err
	}
	if f.Mode&fs.ModeSymlink != 0 {
		return d.Symlink(string(data), name)
	}
	return disk.WriteFile(d, name, data, f.Mode.Perm()|0o400)
}

// within reports whether a name is dir, or below it.
func within(name, dir string) bool { return dir == "/" || strings.HasPrefix(name+"/", dir+"/") }

// absolute returns the clean name of a file, as the disk has it.
func (r *reader) absolute(name string) string {
	if !path.IsAbs(name) {
		name = "/" + r.Dir + "/" + name
	}
	if name = path.Clean(name); within(name, "/var/run") { // which is a link
		return name[len("/var"):]
	}
	return name
}

// add puts a file on the disk, in the place of any other of its name.
func (r *reader) add(f stack.File) {
	f.Path = r.absolute(f.Path)
	if i := slices.IndexFunc(r.files, func(old file) bool { return old.Path == f.Path }); i >= 0 {
		r.files[i] = file{f}
	} else {
		r.files = append(r.files, file{f})
	}
}

// provide gives the disk a file of the image, unless the service has its own.
func (r *reader) provide(name string, mode fs.FileMode, text string) {
	if _, ok := r.find(name); !ok {
		r.add(stack.File{Path: name, Mode: mode, Data: []byte(text)})
	}
}

// provideCommand gives the disk a shell script of the image.
func (r *reader) provideCommand(name, script string) { r.provide(name, 0o755, "#!/bin/sh\n"+script) }

// find returns a file of the disk. It follows links in the last element.
func (r *reader) find(name string) (f file, ok bool) {
	const mostLinks = 8
	for range mostLinks {
		name = r.absolute(name)
		i := slices.IndexFunc(r.files, func(f file) bool { return f.Path == name })
		if i < 0 {
			break
		}
		if f = r.files[i]; f.Mode&fs.ModeSymlink == 0 {
			return f, true
		}
		if name = string(f.Data); !path.IsAbs(name) {
			name = path.Dir(f.Path) + "/" + name
		}
	}
	return file{}, false
}

// read returns the text of a regular file of the disk.
func (r *reader) read(name string) (text string, ok bool) {
	f, ok := r.find(name)
	if !ok || !f.Mode.IsRegular() {
		return "", false
	}
	data, err := f.contents()
	if err != nil {
		r.problem("", "its file %s can't be read: %v", f.Path, err)
	}
	return string(data), true
}

// list returns the sorted names of the files in a directory, and of those further down if deep is set.
func (r *reader) list(dir string, deep bool) (names []string) {
	dir = r.absolute(dir)
	for _, f := range r.files {
		if !f.Mode.IsDir() && (path.Dir(f.Path) == dir || deep && within(f.Path, dir)) {
			names = append(names, f.Path)
		}
	}
	slices.Sort(names)
	return names
}

// hides reports whether a mount hides what the image has in a directory.
func (r *reader) hides(dir string) bool {
	f, ok := r.find(dir)
	return ok && f.Mode.IsDir() && !r.service.Built
}

// keepDataIn makes a directory that of the server's data. A mounted one may hold what Docker has left there
// on this machine, so a world takes none of the files in it that isData picks.
func (r *reader) keepDataIn(dir string, isData func(name string) bool) {
	r.files = slices.DeleteFunc(r.files, func(f file) bool {
		drop := within(f.Path, dir) && isData(f.Path)
		if drop && !f.Mode.IsDir() && !strings.HasPrefix(path.Base(f.Path), ".") {
			r.note("the server starts without the data that is mounted in %s", dir)
		}
		return drop
	})
	r.Tmpfs = slices.DeleteFunc(r.Tmpfs, func(tmp string) bool {
		drop := within(dir, r.absolute(tmp))
		if drop {
			r.note("%s is on the disk, and keeps its data when the server restarts", tmp)
		}
		return drop
	})
}

func allFiles(string) bool { return true }
