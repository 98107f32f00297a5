//go:build linux

package machine

import (
	"io/fs"
	"path"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/hooks"
)

const (
	atWorkingDir = -100  // AT_FDCWD
	atNoFollow   = 0x100 // AT_SYMLINK_NOFOLLOW
	atRemoveDir  = 0x200 // AT_REMOVEDIR
	atEffective  = 0x200 // AT_EACCESS
	atFollow     = 0x400 // AT_SYMLINK_FOLLOW
	atEmptyPath  = 0x1000
	pathMax      = 4096
)

// A handle is an open file of a disk, with what package disk offers to simulated machines besides.
type handle interface {
	disk.File
	Inode() uint64
	// Path returns a name that the file has at present, and false if there is none.
	Path() (string, bool)
	Reopen(flag int) (disk.File, error)
	Hold() (disk.File, error)
	Info() (fs.FileInfo, error)
	ReadPages(each func(off int64, data []byte)) error
	Put(b []byte, off int64, how hooks.Write) (int, error)
	Store(b []byte, off int64)
	SyncRange(how hooks.Sync, off, end int64) error
	DropCache(off, end int64)
	Allocate(off, end int64, zero, reserve, grow bool) error
	Target() (string, error)
	LinkTo(name string) error
	Chmod(mode fs.FileMode) error
	Chtimes(atime, mtime time.Time) error
	Next(off int64, data bool) (int64, error)
}

func (f *diskFile) handle() handle { return f.File.(handle) }

// A place is where a path leads.
type place struct {
	hooks.Entry
	// open is set if the path leads to an open file, which may have no name: by /proc/self/fd, by
	// AT_EMPTY_PATH, or as "." in a directory that was removed.
	open     *open
	followed bool // a symbolic link in the last element was to be followed
}

// locate walks a path from the directory that is open as dir or, for AT_FDCWD, from the working
// directory. There may be nothing at its end.
func (p *Process) locate(dir int, name string, follow bool) (at place, err error) {
	if err := checkPath(name); err != nil {
		return at, err
	}
	if name[0] != '/' {
		o, err := p.base(dir)
		if err != nil {
			return at, err
		}
		from, err := o.dirName()
		if err == syscall.ENOENT {
			return p.locateInRemoved(o, name, follow)
		} else if err != nil {
			return at, err
		}
		name = from + "/" + name
	}
	if clean := rooted(name); virtual(clean) && !strings.Contains(name, "..") {
		at.Name = clean // the disk need not even exist
	} else if at.Entry, err = hooks.Locate(p.disk(), name, follow, virtual); err != nil {
		return at, err
	}
	if at.Name, at.followed = p.itself(at.Name), follow; follow {
		at.open = p.handleAt(at.Name)
	}
	return at, nil
}

func checkPath(name string) error {
	switch {
	case name == "":
		return syscall.ENOENT
	case len(name) >= pathMax:
		return syscall.ENAMETOOLONG
	}
	return nil
}

// locateInRemoved walks a path from a directory that was removed. Only "." and ".." are left there.
func (p *Process) locateInRemoved(o *open, name string, follow bool) (place, error) {
	for name != "" {
		elem, rest, slash := strings.Cut(name, "/")
		switch rest = strings.TrimLeft(rest, "/"); {
		case elem == "..":
			at, err := p.locate(atWorkingDir, "/"+path.Dir(o.path)+"/."+name[len(elem):], follow)
			if rest == "" {
				at.Dots = elem
			}
			return at, err
		case elem != "." && rest != "":
			return place{}, syscall.ENOENT
		case elem != ".":
			return place{Entry: hooks.Entry{Slash: slash, Err: syscall.ENOENT}}, nil
		}
		name = rest
	}
	return place{Entry: hooks.Entry{Name: o.path, Exists: true, Mode: fs.ModeDir, Dots: "."}, open: o}, nil
}

// existing is locate for a call that needs a file, with the flags AT_SYMLINK_NOFOLLOW and
// AT_EMPTY_PATH. If only the last element is missing, that is left for the disk to say: so the call
// takes its time, and meets its faults.
func (p *Process) existing(dir int, name string, flags int) (place, error) {
	if name == "" && flags&atEmptyPath != 0 {
		o, err := p.base(dir)
		return place{Entry: hooks.Entry{Name: "."}, open: o}, err
	}
	at, err := p.locate(dir, name, flags&atNoFollow == 0 || strings.HasSuffix(name, "/"))
	switch {
	case err != nil:
		return at, err
	case at.Slash && at.Exists && !at.Mode.IsDir():
		return at, syscall.ENOTDIR
	}
	return at, at.Err
}

// vacant is locate for a call that makes a name. That of a directory may end with a slash.
func (p *Process) vacant(dir int, name string, isDir bool) (string, error) {
	at, err := p.locate(dir, name, false)
	switch {
	case err != nil:
		return "", err
	case at.Err != nil:
		return "", at.Err
	case at.Exists:
		return "", syscall.EEXIST
	case at.Slash && !isDir:
		return "", syscall.ENOENT
	}
	return at.Name, nil
}

// where returns the name on the disk that a path has. It follows no link in the last element.
func (p *Process) where(dir int, name string) (string, error) {
	at, err := p.existing(dir, name, atNoFollow)
	return at.Name, err
}

// itself returns a name below /proc as the process sees itself.
func (p *Process) itself(name string) string {
	if rest, ok := strings.CutPrefix(name, "proc/"+strconv.Itoa(p.pid)); ok && (rest == "" || rest[0] == '/') {
		return "proc/self" + rest
	}
	return name
}

// handleAt returns the open file that a name below /proc/self/fd stands for, nil for other names.
func (p *Process) handleAt(name string) *open {
	dir, number := path.Split(name)
	if dir != "proc/self/fd/" && dir != "dev/fd/" {
		return nil
	}
	fd, err := strconv.Atoi(number)
	if err != nil {
		return nil
	}
	o, _ := p.anyFile(fd)
	return o
}

// base returns the open file from which paths are seen, nil for the root.
func (p *Process) base(dir int) (*open, error) {
	if dir != atWorkingDir {
		return p.anyFile(dir)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.folder, nil
}

// dirName returns the name of an open directory. It fails with ENOENT if that was removed.
func (o *open) dirName() (string, error) {
	if o == nil {
		return ".", nil
	}
	if f, ok := o.file.(*folder); ok {
		return f.name, nil
	}
	f := o.node()
	if f == nil || !f.info().IsDir() {
		return "", syscall.ENOTDIR
	}
	if name, ok := f.handle().Path(); ok {
		return name, nil
	}
	return "", syscall.ENOENT
}

// workingName returns the absolute path of the working directory.
func (p *Process) workingName() (string, error) {
	o, _ := p.base(atWorkingDir)
	name, err := o.dirName()
	return path.Clean("/" + name), err
}

func rooted(name string) string {
	if clean := path.Clean("/" + name); clean != "/" {
		return clean[1:]
	}
	return "."
}

// workingDir answers getcwd, whose result ends with a zero that counts.
func workingDir(p *Process, c *call) (uintptr, error) {
	name, err := p.workingName()
	if err != nil {
		return 0, err
	}
	if len(name) >= int(c.args[1]) {
		return 0, syscall.ERANGE
	}
	return uintptr(copy(c.bytes(0, c.args[1]), name+"\x00")), nil
}

func changeDir(p *Process, at place, _ *call, _ int) error {
	if at.open != nil {
		return p.enter(at.open)
	}
	f, err := p.special(at.Name, 0)
	if f == nil && err == nil {
		var opened *diskFile
		opened, err = p.openPath(at.Name)
		f = pathFile{opened}
	}
	if err != nil {
		return err
	}
	if err = p.enter(&open{file: f, path: at.Name}); err != nil && !virtual(at.Name) {
		f.close()
	}
	return err
}

func changeToOpenDir(p *Process, c *call, o *open) (uintptr, error) {
	return 0, p.enter(o)
}

// enter makes a folder the working directory, and keeps it open.
func (p *Process) enter(o *open) error {
	var s syscall.Stat_t
	if err := o.stat(&s); err != nil {
		return err
	}
	if s.Mode&syscall.S_IFMT != syscall.S_IFDIR {
		return syscall.ENOTDIR
	}
	if s.Mode&syscall.S_IXUSR == 0 {
		return syscall.EACCES
	}
	p.mu.Lock()
	before := p.folder
	o.users++
	p.folder = o
	p.mu.Unlock()
	if before != nil {
		p.leave(before)
	}
	return nil
}

// leave closes an open file if nobody uses it any more.
func (p *Process) leave(o *open) {
	p.mu.Lock()
	o.users--
	last := o.users == 0
	p.mu.Unlock()
	if last {
		o.close()
	}
}
