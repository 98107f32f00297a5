//go:build linux

package process

import (
	"io/fs"
	"path"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// The constants of the system calls that take paths.
const (
	AtWorkingDir = -100  // AT_FDCWD
	AtNoFollow   = 0x100 // AT_SYMLINK_NOFOLLOW
	AtRemoveDir  = 0x200 // AT_REMOVEDIR
	AtEffective  = 0x200 // AT_EACCESS
	AtFollow     = 0x400 // AT_SYMLINK_FOLLOW
	AtEmptyPath  = 0x1000
	pathMax      = 4096
)

// A Place is where a path leads.
type Place struct {
	vfs.Entry
	// Open is set if the path leads to an open file, which may have no name: by /proc/self/fd, by
	// AT_EMPTY_PATH, or as "." in a directory that was removed. An installed file is open, too.
	Open     *vfs.Open
	Followed bool // a symbolic link in the last element was to be followed
}

// Locate walks a path from the directory that is open as dir or, for AT_FDCWD, from the working
// directory. There may be nothing at its end.
func (p *Process) Locate(dir int, name string, follow bool) (Place, error) {
	const mostLinks = 40
	return p.locate(dir, name, follow, mostLinks)
}

// locate follows at most so many links of /proc.
func (p *Process) locate(dir int, name string, follow bool, links int) (at Place, err error) {
	if err := CheckPath(name); err != nil {
		return at, err
	}
	from := "."
	if name[0] != '/' {
		o, err := p.base(dir)
		if err != nil {
			return at, err
		}
		from, err = o.DirName()
		if err == syscall.ENOENT {
			return p.locateInRemoved(o, name, follow)
		} else if err != nil {
			return at, err
		}
	}
	if p.root != nil {
		if name, err = p.confine(from, name, follow); err != nil {
			return at, err
		}
	} else if name[0] != '/' {
		name = from + "/" + name
	}
	return p.locateFromTop(name, follow, links)
}

// locateFromTop walks a path from the top of the disk, whatever the root of the process is.
func (p *Process) locateFromTop(name string, follow bool, links int) (at Place, err error) {
	if at.Entry, err = p.FS.Locate(name, follow); err != nil {
		return at, err
	}
	if at.Followed = follow; at.Host != nil {
		f, _ := p.FS.OpenHost(at.Host, vfs.PathOnly)
		at.Open = &vfs.Open{File: f, Path: at.Name}
	}
	s, ok := p.SubjectOf(at.Name)
	if !ok {
		return at, nil
	}
	switch to := s.beyond(follow); {
	case to != "" && links == 0:
		return at, syscall.ELOOP
	case to != "":
		if to[0] == '/' {
			return p.locateFromTop(to, follow, links-1)
		}
		return p.locate(AtWorkingDir, to, follow, links-1)
	case follow:
		at.Open = s.handle(s.Entry)
	}
	return at, nil
}

// place returns a place that is not among installed files.
func place(e hooks.Entry, o *vfs.Open) Place { return Place{Entry: vfs.Entry{Entry: e}, Open: o} }

// locateInRemoved walks a path from a directory that was removed. Only "." and ".." are left there.
func (p *Process) locateInRemoved(o *vfs.Open, name string, follow bool) (Place, error) {
	for name != "" {
		elem, rest, slash := strings.Cut(name, "/")
		switch rest = strings.TrimLeft(rest, "/"); {
		case elem == "..":
			parent, _ := p.Seen("/" + path.Dir(o.Path))
			at, err := p.Locate(AtWorkingDir, parent+"/."+name[len(elem):], follow)
			if rest == "" {
				at.Dots = elem
			}
			return at, err
		case elem != "." && rest != "":
			return Place{}, syscall.ENOENT
		case elem != ".":
			return place(hooks.Entry{Slash: slash, Err: syscall.ENOENT}, nil), nil
		}
		name = rest
	}
	return place(hooks.Entry{Name: o.Path, Exists: true, Mode: fs.ModeDir, Dots: "."}, o), nil
}

// Existing is locate for a call that needs a file, with the flags AT_SYMLINK_NOFOLLOW and
// AT_EMPTY_PATH. If only the last element is missing, that is left for the disk to say: so the call
// takes its time, and meets its faults.
func (p *Process) Existing(dir int, name string, flags int) (Place, error) {
	if name == "" && flags&AtEmptyPath != 0 {
		o, err := p.base(dir)
		return place(hooks.Entry{Name: "."}, o), err
	}
	at, err := p.Locate(dir, name, flags&AtNoFollow == 0 || strings.HasSuffix(name, "/"))
	switch {
	case err != nil:
		return at, err
	case at.Slash && at.Exists && !at.Mode.IsDir():
		return at, syscall.ENOTDIR
	case at.ReadOnly && !at.Exists:
		return at, syscall.ENOENT
	}
	return at, at.Err
}

// Vacant is locate for a call that makes a name. That of a directory may end with a slash.
func (p *Process) Vacant(dir int, name string, isDir bool) (string, error) {
	at, err := p.Locate(dir, name, false)
	switch {
	case err != nil:
		return "", err
	case at.Err != nil:
		return "", at.Err
	case at.Exists:
		return "", syscall.EEXIST
	case at.Slash && !isDir:
		return "", syscall.ENOENT
	case at.ReadOnly:
		return "", syscall.EROFS
	}
	return at.Name, nil
}

// Where returns the name on the disk that a path has. It follows no link in the last element.
func (p *Process) Where(dir int, name string) (string, error) {
	at, err := p.Existing(dir, name, AtNoFollow)
	return at.Name, err
}

// base returns the open file from which paths are seen, nil for the root.
func (p *Process) base(dir int) (*vfs.Open, error) {
	if dir != AtWorkingDir {
		return p.Files.GetAny(dir)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.folder, nil
}

// WorkingName returns the absolute path of the working directory.
func (p *Process) WorkingName() (string, error) {
	o, _ := p.base(AtWorkingDir)
	name, err := o.DirName()
	return path.Clean("/" + name), err
}

// maySearch tells whether paths of the process may begin at an open file.
func (p *Process) maySearch(o *vfs.Open) error {
	var s syscall.Stat_t
	if err := o.Fstat(&s); err != nil {
		return err
	}
	if s.Mode&syscall.S_IFMT != syscall.S_IFDIR {
		return syscall.ENOTDIR
	}
	if !p.FS.Permits(users.Execute, &s) {
		return syscall.EACCES
	}
	return nil
}

// Enter makes a folder the working directory, and keeps it open.
func (p *Process) Enter(o *vfs.Open) error {
	if err := p.maySearch(o); err != nil {
		return err
	}
	p.mu.Lock()
	before := p.folder
	o.Hold()
	p.folder = o
	p.mu.Unlock()
	if before != nil {
		before.Leave()
	}
	return nil
}

func CheckPath(name string) error {
	switch {
	case name == "":
		return syscall.ENOENT
	case len(name) >= pathMax:
		return syscall.ENAMETOOLONG
	}
	return nil
}
