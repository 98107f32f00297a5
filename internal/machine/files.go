//go:build linux

package machine

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"syscall"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/hooks"
)

// A diskFile is an open file or directory of a disk.
type diskFile struct {
	disk.File
	p       *Process
	flags   int  // of open and fcntl
	memory  bool // memfd_create has made it: it is not on the machine's disk
	listing listing
}

func (f *diskFile) reads() bool  { return f.flags&syscall.O_ACCMODE != syscall.O_WRONLY }
func (f *diskFile) writes() bool { return f.flags&syscall.O_ACCMODE != syscall.O_RDONLY }

// inode returns a number that no other file of the process has.
func (f *diskFile) inode() uint64 {
	if f.memory {
		return f.handle().Inode() | 1<<62
	}
	return f.handle().Inode()
}

// info describes the file, without an operation of the disk.
func (f *diskFile) info() fs.FileInfo {
	info, err := f.handle().Info()
	if err != nil { // it was closed meanwhile, which the next operation will say
		return specialInfo{}
	}
	return info
}

func (f *diskFile) size() int64 { return f.info().Size() }

// reopened returns the diskFile of another opening of the same file.
func (f *diskFile) reopened(again disk.File, flags int) *diskFile {
	return &diskFile{File: again, p: f.p, flags: flags, memory: f.memory}
}

// node returns the file of a disk that is open, even with O_PATH. It is nil for other files.
func (o *open) node() *diskFile {
	if f, ok := o.file.(pathFile); ok {
		return f.to
	}
	f, _ := o.file.(*diskFile)
	return f
}

// tell lets those know who watch the file.
func (f *diskFile) tell(mask uint32) {
	if len(f.p.watchers) == 0 || f.memory {
		return
	}
	info, _ := f.handle().Info()
	if name, ok := f.handle().Path(); ok {
		f.p.tell(f.p.disk(), name, mask, 0, info)
	} else {
		f.p.tellSelf(info, mask)
	}
}

func (f *diskFile) close() {
	if f.writes() {
		f.tell(syscall.IN_CLOSE_WRITE)
	} else {
		f.tell(syscall.IN_CLOSE_NOWRITE)
	}
	var removed fs.FileInfo
	if len(f.p.watchers) > 0 && !f.memory {
		if _, named := f.handle().Path(); !named {
			removed, _ = f.handle().Info()
		}
	}
	f.File.Close()
	f.p.gone(removed)
	f.p.locks.changed()
}

func (f *diskFile) stat(to *syscall.Stat_t) error {
	info, err := f.File.Stat()
	if err == nil {
		describe(to, info)
		to.Ino = f.inode()
	}
	return err
}

func openAt(p *Process, c *call) (uintptr, error) {
	return p.openName(c.int(0), c.text(1), c.int(2), uint32(c.args[3]))
}

func (p *Process) openName(dir int, name string, flags int, mode uint32) (uintptr, error) {
	if flags&pathOnly != 0 {
		flags &= pathOnly | syscall.O_DIRECTORY | syscall.O_NOFOLLOW | syscall.O_CLOEXEC
	} else {
		flags |= largeFile
	}
	if flags&syscall.O_CREAT != 0 && flags&syscall.O_DIRECTORY != 0 ||
		flags&unnamed != 0 && (flags&syscall.O_DIRECTORY == 0 || flags&syscall.O_ACCMODE == syscall.O_RDONLY) {
		return 0, syscall.EINVAL
	}
	if err := cmp.Or(checkPath(name), p.mayOpen()); err != nil {
		return 0, err
	}
	at, err := p.toOpen(dir, name, flags)
	if err != nil {
		return 0, err
	}
	var f file
	switch {
	case at.open != nil && at.open.node() == nil:
		return p.add(at.open, flags&syscall.O_CLOEXEC != 0, 0)
	case at.open != nil:
		f, err = at.open.node().openAgain(flags)
		at.Name = at.open.path
	case virtual(at.Name):
		if f, err = p.special(at.Name, flags); err != nil {
			return 0, err
		}
		return p.open(f, flags, at.Name)
	default:
		f, err = p.openOnDisk(at, flags, mode)
	}
	if err != nil {
		return 0, err
	}
	fd, err := p.open(f, flags, at.Name)
	if err != nil { // others have taken the last descriptor meanwhile
		f.close()
	}
	return fd, err
}

// toOpen returns the place that open is about.
func (p *Process) toOpen(dir int, name string, flags int) (place, error) {
	follow := flags&syscall.O_NOFOLLOW == 0
	if flags&syscall.O_CREAT == 0 {
		if follow {
			return p.existing(dir, name, 0)
		}
		return p.existing(dir, name, atNoFollow)
	}
	// Links are followed one at a time: a slash at the end of any of them ends the search.
	const mostLinks = 40
	for range mostLinks + 1 {
		at, err := p.locate(dir, name, false)
		switch {
		case err != nil:
			return at, err
		case at.Slash && at.Dots == "":
			return at, syscall.EISDIR
		case !follow || flags&syscall.O_EXCL != 0:
			return at, at.Err
		case at.Mode&fs.ModeSymlink == 0:
			return p.existing(dir, name, 0)
		}
		if name, err = p.disk().Readlink(at.Name); err != nil {
			return at, err
		}
		if name[0] != '/' {
			name = "/" + path.Dir(at.Name) + "/" + name
		}
	}
	return place{}, syscall.ELOOP
}

// openOnDisk opens a file of the disk.
func (p *Process) openOnDisk(at place, flags int, mode uint32) (file, error) {
	const exclusive = syscall.O_CREAT | syscall.O_EXCL
	d := p.disk()
	switch {
	case at.Exists && flags&exclusive == exclusive:
		return nil, syscall.EEXIST
	case at.Exists && flags&syscall.O_DIRECTORY != 0 && !at.Mode.IsDir():
		return nil, syscall.ENOTDIR
	case flags&pathOnly != 0:
		f, err := p.openPath(at.Name)
		return pathFile{f}, err
	case at.Mode&fs.ModeSymlink != 0:
		return nil, syscall.ELOOP
	case flags&unnamed != 0:
		f, err := hooks.OpenUnnamed(d, at.Name, diskFlags(flags), p.masked(mode))
		if err != nil {
			return nil, err
		}
		return &diskFile{File: f.(disk.File), p: p, flags: flags}, nil
	}
	f, err := d.OpenFile(at.Name, diskFlags(flags), p.masked(mode))
	if err != nil {
		if errnoOf(err) == syscall.ENXIO { // it is no file or folder
			if info, e := d.Stat(at.Name); e == nil && info.Mode()&fs.ModeNamedPipe != 0 {
				return p.openFifo(info, flags)
			}
		}
		return nil, err
	}
	opened := &diskFile{File: f, p: p, flags: flags}
	if !at.Exists {
		opened.tell(syscall.IN_CREATE)
	}
	opened.wasOpened(at.Exists)
	return opened, nil
}

// wasOpened lets watchers and mapped memory know what open has done.
func (f *diskFile) wasOpened(existed bool) {
	f.tell(syscall.IN_OPEN)
	if f.flags&syscall.O_TRUNC != 0 && existed {
		f.p.maps.resized(f.inode(), 0)
		f.tell(syscall.IN_MODIFY)
	}
}

const (
	pathOnly = 0x200000 // O_PATH
	unnamed  = 0x400000 // O_TMPFILE, without O_DIRECTORY
)

// A pathFile was opened with O_PATH: one can ask what it is, but not for its contents.
type pathFile struct{ to *diskFile }

func (pathFile) read([]byte) (int, error)        { return 0, syscall.EBADF }
func (pathFile) write([]byte) (int, error)       { return 0, syscall.EBADF }
func (f pathFile) close()                        { f.to.File.Close() }
func (f pathFile) stat(to *syscall.Stat_t) error { return f.to.stat(to) }

// openPath opens any file of the disk, without access to its contents.
func (p *Process) openPath(name string) (*diskFile, error) {
	f, err := hooks.OpenPath(p.disk(), name)
	if err != nil {
		return nil, err
	}
	return &diskFile{File: f.(disk.File), p: p}, nil
}

// openAgain opens what is open already, whatever names it has.
func (f *diskFile) openAgain(flags int) (file, error) {
	const exclusive = syscall.O_CREAT | syscall.O_EXCL
	switch info := f.info(); {
	case flags&exclusive == exclusive:
		return nil, syscall.EEXIST
	case flags&syscall.O_DIRECTORY != 0 && !info.IsDir():
		return nil, syscall.ENOTDIR
	case flags&pathOnly != 0:
		again, err := f.handle().Hold()
		return pathFile{f.reopened(again, 0)}, err
	case info.Mode()&fs.ModeSymlink != 0:
		return nil, syscall.ELOOP
	case flags&unnamed != 0:
		name, ok := f.handle().Path()
		if !ok {
			return nil, syscall.EPERM // as on ext4
		}
		return f.p.openOnDisk(place{Entry: hooks.Entry{Name: name}}, flags, 0o600)
	}
	again, err := f.handle().Reopen(diskFlags(flags))
	if err != nil {
		return nil, err
	}
	opened := f.reopened(again, flags)
	opened.wasOpened(true)
	return opened, nil
}

// diskFlags returns the flags of package os, which are Linux's, that a disk needs to open a file.
func diskFlags(flags int) int {
	return flags & (os.O_WRONLY | os.O_RDWR | os.O_CREATE | os.O_EXCL | os.O_TRUNC)
}

// creating returns a handler of a call that makes a new name. Next is the argument after the path.
func creating(at, isDir bool, f func(p *Process, name string, c *call, next int) error) handler {
	return func(p *Process, c *call) (uintptr, error) {
		dir, i := atWorkingDir, 0
		if at {
			dir, i = c.int(0), 1
		}
		name, err := p.vacant(dir, c.text(i), isDir)
		if err != nil {
			return 0, err
		}
		if virtual(name) {
			return 0, syscall.EACCES
		}
		if err := f(p, name, c, i+1); err != nil {
			return 0, err
		}
		p.tellName(name, syscall.IN_CREATE, 0)
		return 0, nil
	}
}

// tellName lets those know who watch the file of a name.
func (p *Process) tellName(name string, mask, cookie uint32) {
	if len(p.watchers) > 0 {
		info, _ := p.disk().Lstat(name)
		p.tell(p.disk(), name, mask, cookie, info)
	}
}

func makeDir(p *Process, name string, c *call, next int) error {
	return p.disk().Mkdir(name, p.masked(uint32(c.args[next])&^(syscall.S_ISUID|syscall.S_ISGID)))
}

// makeNode answers mknodat and mknod for the files that are no devices.
func makeNode(p *Process, name string, c *call, next int) error {
	mode := uint32(c.args[next])
	switch mode & syscall.S_IFMT {
	case 0, syscall.S_IFREG:
		return hooks.MakeSpecialFile(p.disk(), name, p.masked(mode))
	case syscall.S_IFIFO:
		return hooks.MakeSpecialFile(p.disk(), name, fs.ModeNamedPipe|p.masked(mode))
	case syscall.S_IFSOCK:
		return hooks.MakeSpecialFile(p.disk(), name, fs.ModeSocket|p.masked(mode))
	}
	return syscall.EPERM
}

// masked returns the mode of a new file.
func (p *Process) masked(mode uint32) fs.FileMode {
	p.mu.Lock()
	defer p.mu.Unlock()
	return fileModeOf(mode &^ p.umask)
}
