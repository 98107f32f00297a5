//go:build linux

package vfs

import (
	"io/fs"
	"path"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/hostfs"
)

// sharedDir is the directory whose files are in memory.
const sharedDir = "dev/shm"

// InMemory reports whether a clean name is /dev/shm, or below it.
func InMemory(name string) bool {
	rest, ok := strings.CutPrefix(name, sharedDir)
	return ok && (rest == "" || rest[0] == '/')
}

// Virtual reports whether a name is below a folder that is on no disk.
func Virtual(name string) bool {
	top, _, _ := strings.Cut(name, "/")
	return top == "dev" && !InMemory(name) || top == "proc" || top == "sys"
}

// InDev reports whether a clean name is that of a device, if anything.
func InDev(name string) bool { return strings.HasPrefix(name, "dev/") && !InMemory(name) }

// memory returns the disk of the files in memory. No fault strikes it.
func (v *FS) memory() *disk.Disk {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.inMemory == nil {
		o := disk.Options{Now: time.Now}
		if v.HasOwners {
			o.Files, _ = hooks.Images.NewRoot([]hooks.RootFile{{Name: ".", Mode: fs.ModePerm}}) // that name is valid
		}
		d := disk.New(o)
		hooks.OfDisk(d).Equip(func() { d.MkdirAll(sharedDir, fs.ModePerm|fs.ModeSticky) })
		v.inMemory = d
	}
	return v.inMemory
}

// UsesMemory reports whether /dev/shm has files.
func (v *FS) UsesMemory() bool {
	if v.inMemory == nil {
		return false
	}
	files, _ := v.inMemory.ReadDir(sharedDir) // no fault strikes it
	return len(files) > 0
}

// DiskOf returns the disk that has a clean name.
func (v *FS) DiskOf(name string) *disk.Disk {
	if InMemory(name) {
		return v.memory()
	}
	return v.Disk()
}

// An Entry is where a path leads.
type Entry struct {
	hooks.Entry
	Host     *hostfs.File // if the name is that of an installed file
	ReadOnly bool         // the name's directory is an installed one, and not on the disk
}

// Locate walks a path from the root. It follows a symbolic link in the last element only if follow is
// set. Installed files show where the disk has none.
func (v *FS) Locate(name string, follow bool) (Entry, error) {
	e, err := v.locateOnDisks(name, follow)
	switch {
	case v.Host == nil, err != nil && err != syscall.ENOENT:
	case err == nil && (e.Exists && e.Name != v.Placeholder || Virtual(e.Name) || v.Host.Lookup(e.Name) == nil):
	default:
		return v.locateInBoth(name, follow)
	}
	return Entry{Entry: e}, err
}

func (v *FS) locateOnDisks(name string, follow bool) (e hooks.Entry, err error) {
	e.Name, e.Slash = rooted(name), strings.HasSuffix(name, "/")
	if !Virtual(e.Name) && !InMemory(e.Name) || strings.Contains(name, "..") { // else the disk need not even exist
		if e, err = hooks.OfDisk(v.Disk()).Locate(name, follow, Virtual); err != nil {
			return e, err
		}
	} else if Virtual(e.Name) {
		e.Slash = false
	}
	if InMemory(e.Name) {
		return hooks.OfDisk(v.memory()).Locate(e.Name+strings.Repeat("/", Bit(e.Slash)), follow, nil)
	}
	return e, nil
}

// locateInBoth walks a path element by element, because links lead from the disk to installed files, and back.
func (v *FS) locateInBoth(name string, follow bool) (Entry, error) {
	const mostLinks = 40
	for dir, links := ".", 0; ; {
		elem, rest, slash := strings.Cut(strings.TrimLeft(name, "/"), "/")
		last, next := strings.TrimLeft(rest, "/") == "", rooted(dir+"/"+elem)
		if Virtual(next) {
			e, err := v.locateOnDisks(rooted(next+"/"+rest), follow)
			return Entry{Entry: e}, err
		}
		e, err := v.entry(next)
		if e.Slash = slash; elem == "." || elem == ".." {
			e.Dots = elem
		}
		switch {
		case err != nil:
			return e, err
		case e.Target != "" && (follow || !last):
			if links++; links > mostLinks {
				return e, syscall.ELOOP
			}
			if name = e.Target; slash {
				name += "/" + rest
			}
			if name[0] == '/' {
				dir = "."
			}
		case last:
			return e, nil
		case !e.Exists:
			return e, syscall.ENOENT
		case !e.Mode.IsDir():
			return e, syscall.ENOTDIR
		default:
			dir, name = next, rest
		}
	}
}

// entry returns what has a name. Its directory exists, on the disk or among installed files.
func (v *FS) entry(name string) (Entry, error) {
	e, err := hooks.OfDisk(v.Disk()).Locate(name, false, nil)
	if e.Exists && name != v.Placeholder || err != nil && err != syscall.ENOENT {
		return Entry{Entry: e}, err
	}
	f := v.Host.Lookup(name)
	if f == nil {
		e.Name = name
		return Entry{Entry: e, ReadOnly: err != nil}, nil
	}
	return Entry{hooks.Entry{Name: name, Exists: true, Mode: f.Mode, Target: f.Target}, f, true}, nil
}

// rooted returns a clean name without a slash in front.
func rooted(name string) string {
	if clean := path.Clean("/" + name); clean != "/" {
		return clean[1:]
	}
	return "."
}
