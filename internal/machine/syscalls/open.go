//go:build linux

package syscalls

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"syscall"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/machine/process"
	"github.com/terrella-go/terrella/internal/machine/vfs"
)

func openAt(p *Task, c *Call) (uintptr, error) {
	return p.openName(c.int(0), c.text(1), c.int(2), uint32(c.Args[3]))
}

func (p *Task) openName(dir int, name string, flags int, mode uint32) (uintptr, error) {
	if flags&vfs.PathOnly != 0 {
		flags &= vfs.PathOnly | syscall.O_DIRECTORY | syscall.O_NOFOLLOW | syscall.O_CLOEXEC
	} else {
		flags |= largeFile
	}
	if flags&syscall.O_CREAT != 0 && flags&syscall.O_DIRECTORY != 0 ||
		flags&vfs.Unnamed != 0 && (flags&syscall.O_DIRECTORY == 0 || flags&syscall.O_ACCMODE == syscall.O_RDONLY) {
		return 0, syscall.EINVAL
	}
	if err := cmp.Or(process.CheckPath(name), p.Files.MayOpen()); err != nil {
		return 0, err
	}
	at, err := p.toOpen(dir, name, flags)
	if err != nil {
		return 0, err
	}
	var f vfs.File
	switch {
	case at.Open != nil && at.Open.Node() == nil:
		return p.Files.Add(at.Open, flags&syscall.O_CLOEXEC != 0, 0)
	case at.Open != nil:
		f, err = at.Open.Node().OpenAgain(flags, p.Masked(0o600))
		at.Name = at.Open.Path
	case process.Virtual(at.Name):
		if f, err = p.Machine.Special(p.Process, at.Name, flags); err != nil {
			return 0, err
		}
		return p.Files.Open(f, flags, at.Name)
	default:
		f, err = p.FS.OpenOnDisk(at.Entry, flags, p.Masked(mode))
	}
	if err != nil {
		return 0, err
	}
	fd, err := p.Files.Open(f, flags, at.Name)
	if err != nil { // others have taken the last descriptor meanwhile
		f.Release()
	}
	return fd, err
}

// toOpen returns the place that open is about.
func (p *Task) toOpen(dir int, name string, flags int) (process.Place, error) {
	follow := flags&syscall.O_NOFOLLOW == 0
	if flags&syscall.O_CREAT == 0 {
		if follow {
			return p.Existing(dir, name, 0)
		}
		return p.Existing(dir, name, process.AtNoFollow)
	}
	// Links are followed one at a time: a slash at the end of any of them ends the search.
	const mostLinks = 40
	for range mostLinks + 1 {
		at, err := p.Locate(dir, name, false)
		switch {
		case err != nil:
			return at, err
		case at.Slash && at.Dots == "":
			return at, syscall.EISDIR
		case !follow || flags&syscall.O_EXCL != 0:
			return at, at.Err
		case at.Mode&fs.ModeSymlink == 0:
			return p.Existing(dir, name, 0)
		}
		if name, err = p.FS.Disk().Readlink(at.Name); err != nil {
			return at, err
		}
		if name[0] != '/' {
			name = "/" + path.Dir(at.Name) + "/" + name
		}
	}
	return process.Place{}, syscall.ELOOP
}

// creating returns a handler of a call that makes a new name. Next is the argument after the path.
func creating(at, isDir bool, f func(p *Task, name string, c *Call, next int) error) handler {
	return func(p *Task, c *Call) (uintptr, error) {
		dir, i := process.AtWorkingDir, 0
		if at {
			dir, i = c.int(0), 1
		}
		name, err := p.Vacant(dir, c.text(i), isDir)
		if err != nil {
			return 0, err
		}
		if process.Virtual(name) {
			return 0, syscall.EACCES
		}
		if err := f(p, name, c, i+1); err != nil {
			return 0, err
		}
		p.FS.TellName(name, syscall.IN_CREATE, 0)
		return 0, nil
	}
}

func makeDir(p *Task, name string, c *Call, next int) error {
	return p.FS.Disk().Mkdir(name, p.Masked(uint32(c.Args[next])&^(syscall.S_ISUID|syscall.S_ISGID)))
}

// makeNode answers mknodat and mknod for the files that are no devices.
func makeNode(p *Task, name string, c *Call, next int) error {
	mode := uint32(c.Args[next])
	switch mode & syscall.S_IFMT {
	case 0, syscall.S_IFREG:
		return hooks.MakeSpecialFile(p.FS.Disk(), name, p.Masked(mode))
	case syscall.S_IFIFO:
		return hooks.MakeSpecialFile(p.FS.Disk(), name, fs.ModeNamedPipe|p.Masked(mode))
	case syscall.S_IFSOCK:
		return hooks.MakeSpecialFile(p.FS.Disk(), name, fs.ModeSocket|p.Masked(mode))
	}
	return syscall.EPERM
}

// makeMemoryFile answers memfd_create.
func makeMemoryFile(p *Task, c *Call) (uintptr, error) {
	const closeOnExec, allowSeals, noExec, exec = 1, 2, 8, 16 // seals are refused when they are added
	if unknown := c.int(1) &^ (closeOnExec | allowSeals | noExec | exec); unknown != 0 {
		return 0, p.refuseWith(syscall.EINVAL, fmt.Sprintf("the flag %#x of memfd_create", unknown))
	}
	if err := p.Files.MayOpen(); err != nil {
		return 0, err
	}
	flags, mode := syscall.O_RDWR|largeFile, fs.FileMode(0o777)
	if c.int(1)&closeOnExec != 0 {
		flags |= syscall.O_CLOEXEC
	}
	if c.int(1)&noExec != 0 {
		mode = 0o666
	}
	f, err := p.FS.OpenInMemory(flags, mode)
	if err != nil {
		return 0, err
	}
	return p.Files.Open(f, flags, "memfd:"+c.text(0))
}

// workingDir answers getcwd, whose result ends with a zero that counts.
func workingDir(p *Task, c *Call) (uintptr, error) {
	name, err := p.WorkingName()
	if err != nil {
		return 0, err
	}
	if len(name) >= int(c.Args[1]) {
		return 0, syscall.ERANGE
	}
	return c.put(0, []byte(name+"\x00")), nil
}

func changeDir(p *Task, at process.Place, _ *Call, _ int) error {
	if at.Open != nil {
		return p.Enter(at.Open)
	}
	f, err := p.Machine.Special(p.Process, at.Name, 0)
	if f == nil && err == nil {
		var opened *vfs.DiskFile
		opened, err = p.FS.OpenPath(at.Name)
		f = vfs.PathFile{To: opened}
	}
	if err != nil {
		return err
	}
	if err = p.Enter(&vfs.Open{File: f, Path: at.Name}); err != nil && !process.Virtual(at.Name) {
		f.Release()
	}
	return err
}

func changeToOpenDir(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	return 0, p.Enter(o)
}
