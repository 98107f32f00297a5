package recipe

import (
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/stack"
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

// Within reports whether a name is dir, or below it.
func Within(name, dir string) bool { return dir == "/" || strings.HasPrefix(name+"/", dir+"/") }

// Absolute returns the clean name of a file, as the disk has it.
func (r *Reader) Absolute(name string) string {
	if !path.IsAbs(name) {
		name = "/" + r.Dir + "/" + name
	}
	if name = path.Clean(name); Within(name, "/var/run") { // which is a link
		return name[len("/var"):]
	}
	return name
}

// Add puts a file on the disk, in the place of any other of its name.
func (r *Reader) Add(f stack.File) {
	f.Path = r.Absolute(f.Path)
	if i := slices.IndexFunc(r.files, func(old file) bool { return old.Path == f.Path }); i >= 0 {
		r.files[i] = file{f}
	} else {
		r.files = append(r.files, file{f})
	}
}

// Provide gives the disk a file of the image, unless the service has its own.
func (r *Reader) Provide(name string, mode fs.FileMode, text string) {
	if !r.Has(name) {
		r.Add(stack.File{Path: name, Mode: mode, Data: []byte(text)})
	}
}

// ProvideCommand gives the disk a shell script of the image.
func (r *Reader) ProvideCommand(name, script string) { r.Provide(name, 0o755, "#!/bin/sh\n"+script) }

// Has reports whether the disk has a file.
func (r *Reader) Has(name string) bool {
	_, ok := r.find(name)
	return ok
}

// find returns a file of the disk. It follows links in the last element.
func (r *Reader) find(name string) (f file, ok bool) {
	const mostLinks = 8
	for range mostLinks {
		name = r.Absolute(name)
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

// Read returns the text of a regular file of the disk.
func (r *Reader) Read(name string) (text string, ok bool) {
	f, ok := r.find(name)
	if !ok || !f.Mode.IsRegular() {
		return "", false
	}
	data, err := f.contents()
	if err != nil {
		r.Problem("", "its file %s can't be read: %v", f.Path, err)
	}
	return string(data), true
}

// List returns the sorted names of the files in a directory, and of those further down if deep is set.
func (r *Reader) List(dir string, deep bool) (names []string) {
	dir = r.Absolute(dir)
	for _, f := range r.files {
		if !f.Mode.IsDir() && (path.Dir(f.Path) == dir || deep && Within(f.Path, dir)) {
			names = append(names, f.Path)
		}
	}
	slices.Sort(names)
	return names
}

// Hides reports whether a mount hides what the image has in a directory.
func (r *Reader) Hides(dir string) bool {
	f, ok := r.find(dir)
	return ok && f.Mode.IsDir() && !r.Service.Built
}

// KeepDataIn makes a directory that of the server's data. A mounted one may hold what Docker has left there
// on this machine, so a world takes none of the files in it that isData picks.
func (r *Reader) KeepDataIn(dir string, isData func(name string) bool) {
	r.files = slices.DeleteFunc(r.files, func(f file) bool {
		drop := Within(f.Path, dir) && isData(f.Path)
		if drop && !f.Mode.IsDir() && !strings.HasPrefix(path.Base(f.Path), ".") {
			r.Note("the server starts without the data that is mounted in %s", dir)
		}
		return drop
	})
	r.Tmpfs = slices.DeleteFunc(r.Tmpfs, func(tmp string) bool {
		drop := Within(dir, r.Absolute(tmp))
		if drop {
			r.Note("%s is on the disk, and keeps its data when the server restarts", tmp)
		}
		return drop
	})
}

// AllFiles tells KeepDataIn that each file of the directory is data.
func AllFiles(string) bool { return true }
