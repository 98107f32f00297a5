//go:build linux

package syscalls

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// openName answers openat, and returns the descriptor.
func (p *Task) openName(dir int, name string, flags int, mode uint32) (uintptr, error) {
	o, err := p.Open(dir, name, flags, mode)
	p.noteSearch(dir, name, err)
	if err != nil {
		return 0, err
	}
	defer o.Leave() // others may have taken the last descriptor meanwhile
	return p.Files.Add(o, flags&syscall.O_CLOEXEC != 0, 0)
}

func openAt(p *Task, c *Call) (uintptr, error) {
	return p.openName(c.int(0), c.text(1), c.int(2), uint32(c.Args[3]))
}

// Open opens a file as openat does. The caller holds it, and has to leave it.
func (p *Task) Open(dir int, name string, flags int, mode uint32) (*vfs.Open, error) {
	if flags&vfs.PathOnly != 0 {
		flags &= vfs.PathOnly | syscall.O_DIRECTORY | syscall.O_NOFOLLOW | syscall.O_CLOEXEC
	} else {
		flags |= largeFile
	}
	if flags&syscall.O_CREAT != 0 && flags&syscall.O_DIRECTORY != 0 ||
		flags&vfs.Unnamed != 0 && (flags&syscall.O_DIRECTORY == 0 || flags&syscall.O_ACCMODE == syscall.O_RDONLY) {
		return nil, syscall.EINVAL
	}
	if err := cmp.Or(process.CheckPath(name), p.Files.MayOpen()); err != nil {
		return nil, err
	}
	at, err := p.toOpen(dir, name, flags)
	if err != nil {
		return nil, err
	}
	var f vfs.File
	switch installed := at.Open.Installed(); {
	case installed != nil:
		f, err = p.FS.OpenHost(installed, flags)
		at.Name = installed.Name
	case at.Open != nil && at.Open.Node() == nil:
		at.Open.Hold()
		return at.Open, nil
	case at.Open != nil:
		f, err = at.Open.Node().OpenAgain(flags, p.Masked(0o600))
		at.Name = at.Open.Path
	case vfs.Virtual(at.Name):
		f, err = p.Machine.Special(p.Process, at.Name, flags)
	default:
		f, err = p.FS.OpenOnDisk(at.Entry.Entry, flags, p.Masked(mode))
	}
	if err != nil {
		return nil, err
	}
	o := &vfs.Open{File: f, Flags: flags, Path: at.Name}
	o.Hold()
	return o, nil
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
		case at.ReadOnly && !at.Exists:
			return at, syscall.EROFS
		case !follow || flags&syscall.O_EXCL != 0:
			return at, at.Err
		case at.Mode&fs.ModeSymlink == 0:
			return p.Existing(dir, name, 0)
		}
		parent, _ := path.Split(name)
		if name, err = p.target(at); err != nil {
			return at, err
		}
		if name[0] != '/' {
			name = parent + name
		}
	}
	return process.Place{}, syscall.ELOOP
}

// target returns where the symbolic link at a place leads.
func (p *Task) target(at process.Place) (string, error) {
	if at.Host != nil {
		return at.Target, nil
	}
	return p.FS.DiskOf(at.Name).Readlink(at.Name)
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
		if vfs.Virtual(name) {
			return 0, p.unchangeable(name)
		}
		if err := f(p, name, c, i+1); err != nil {
			return 0, err
		}
		p.FS.TellName(name, syscall.IN_CREATE, 0)
		return 0, nil
	}
}

func makeDir(p *Task, name string, c *Call, next int) error {
	return p.FS.DiskOf(name).Mkdir(name, p.Masked(uint32(c.Args[next])&^(syscall.S_ISUID|syscall.S_ISGID)))
}

// makeNode answers mknodat and mknod.
func makeNode(p *Task, name string, c *Call, next int) error {
	mode := uint32(c.Args[next])
	switch mode & syscall.S_IFMT {
	case 0, syscall.S_IFREG:
		return hooks.OfDisk(p.FS.DiskOf(name)).MakeSpecialFile(name, p.Masked(mode))
	case syscall.S_IFIFO:
		return hooks.OfDisk(p.FS.DiskOf(name)).MakeSpecialFile(name, fs.ModeNamedPipe|p.Masked(mode))
	case syscall.S_IFSOCK:
		return hooks.OfDisk(p.FS.DiskOf(name)).MakeSpecialFile(name, fs.ModeSocket|p.Masked(mode))
	case syscall.S_IFCHR, syscall.S_IFBLK:
		return p.makeDevice(name, mode, uint64(c.id(next+1)))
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
	name, inside := p.Seen(name)
	if !inside {
		name = "(unreachable)" + name
	}
	if len(name) >= int(c.Args[1]) {
		return 0, syscall.ERANGE
	}
	return c.put(0, []byte(name+"\x00")), nil
}

// ChangeDir answers chdir.
func (p *Task) ChangeDir(name string) error {
	at, err := p.Existing(process.AtWorkingDir, name, 0)
	if err != nil {
		return err
	}
	return changeDir(p, at, nil, 0)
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
	if err = p.Enter(&vfs.Open{File: f, Path: at.Name}); err != nil && !vfs.Virtual(at.Name) {
		f.Release()
	}
	return err
}

func changeToOpenDir(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	return 0, p.Enter(o)
}
