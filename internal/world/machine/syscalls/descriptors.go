//go:build linux

package syscalls

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/fdtable"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

func closeFile(p *Task, c *Call) (uintptr, error) {
	return 0, p.Files.Close(c.int(0))
}

func closeRange(p *Task, c *Call) (uintptr, error) {
	const unshare, onExec = 2, 4
	first, last := uint32(c.Args[0]), uint32(c.Args[1])
	if first > last || c.int(2)&^(unshare|onExec) != 0 {
		return 0, syscall.EINVAL
	}
	if c.int(2)&unshare != 0 {
		return 0, p.refuseWith(syscall.EINVAL, "close_range with CLOSE_RANGE_UNSHARE")
	}
	fds := p.Files.Numbers()
	for _, fd := range fds {
		switch {
		case uint32(fd) < first || uint32(fd) > last:
		case c.int(2)&onExec != 0:
			p.Files.SetCloseOnExec(fd, true)
		default:
			p.Files.Close(fd)
		}
	}
	return 0, nil
}

func duplicate(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	return p.Files.Add(o, false, 0)
}

// duplicateTo answers dup2 and dup3.
func duplicateTo(p *Task, c *Call) (uintptr, error) {
	to, flags := c.int(1), 0
	if c.Trap == syscall.SYS_DUP3 {
		if flags = c.int(2); flags&^syscall.O_CLOEXEC != 0 || to == c.int(0) {
			return 0, syscall.EINVAL
		}
	}
	o, err := p.Files.GetAny(c.int(0))
	if err != nil || to == c.int(0) {
		return uintptr(to), err
	}
	fd, err := p.Files.DuplicateTo(o, to, flags != 0)
	if err == fdtable.ErrNumber {
		err = p.refuseWith(syscall.EBADF, "dup2 or dup3 to a descriptor above 2 that the process has never had")
	}
	return fd, err
}

const (
	setPipeSize = 1031 // F_SETPIPE_SZ
	getPipeSize = 1032
	getOwner    = 16 // F_GETOWN_EX
)

func control(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	fd, arg := c.int(0), c.int(2)
	command := c.int(1)
	switch command {
	case syscall.F_DUPFD, syscall.F_DUPFD_CLOEXEC:
		fd, err := p.Files.DuplicateFrom(o, arg, command == syscall.F_DUPFD_CLOEXEC)
		if err == fdtable.ErrNumber {
			err = p.refuseWith(syscall.EMFILE, "fcntl F_DUPFD above the numbers that the process has")
		}
		return fd, err
	case syscall.F_GETFD:
		if d, err := p.Files.Descriptor(fd); err == nil && d.CloseOnExec {
			return syscall.FD_CLOEXEC, nil
		}
		return 0, nil
	case syscall.F_SETFD:
		p.Files.SetCloseOnExec(fd, arg&syscall.FD_CLOEXEC != 0)
		return 0, nil
	case syscall.F_GETFL:
		const once = syscall.O_CREAT | syscall.O_EXCL | syscall.O_NOCTTY | syscall.O_TRUNC | syscall.O_CLOEXEC
		return uintptr(o.Flags &^ once), nil
	}
	if o.Flags&vfs.PathOnly != 0 {
		return 0, syscall.EBADF
	}
	switch command {
	case syscall.F_SETFL:
		return 0, p.setFlags(o, arg)
	case syscall.F_SETOWN:
		o.Owner = arg
		return 0, nil
	case syscall.F_GETOWN:
		return uintptr(o.Owner), nil
	case getOwner: // C libraries answer F_GETOWN by it
		const ofProcess, ofGroup = 1, 2
		owner := [2]int32{ofProcess, int32(o.Owner)}
		if o.Owner < 0 {
			owner = [2]int32{ofGroup, int32(-o.Owner)}
		}
		store(c, 2, owner)
		return 0, nil
	case setPipeSize, getPipeSize:
		e, ok := o.File.(*vfs.PipeEnd)
		if !ok {
			return 0, syscall.EBADF
		}
		if c.int(1) == getPipeSize {
			return e.Capacity(0)
		}
		return e.Capacity(max(arg, 1))
	case syscall.F_GETLK, syscall.F_SETLK, syscall.F_SETLKW, vfs.OpenGetLock, vfs.OpenSetLock, vfs.OpenSetLockWait:
		l := load[syscall.Flock_t](c, 2)
		err := p.FS.LockRecord(o, command, &l, &p.Holder)
		if err == nil && (command == syscall.F_GETLK || command == vfs.OpenGetLock) {
			store(c, 2, l)
		}
		return 0, err
	}
	if name, ok := otherCommands[command]; ok {
		return 0, p.refuseWith(syscall.EINVAL, "fcntl "+name)
	}
	return 0, syscall.EINVAL
}

// otherCommands are those of fcntl that Linux has and a simulated machine lacks.
var otherCommands = map[int]string{
	10: "F_SETSIG", 11: "F_GETSIG", 15: "F_SETOWN_EX",
	1024: "F_SETLEASE", 1025: "F_GETLEASE", 1026: "F_NOTIFY", 1027: "F_DUPFD_QUERY", 1028: "F_CREATED_QUERY",
	1033: "F_ADD_SEALS", 1034: "F_GET_SEALS", 1035: "F_GET_RW_HINT", 1036: "F_SET_RW_HINT",
}

// setFlags answers F_SETFL.
func (p *Task) setFlags(o *vfs.Open, flags int) error {
	const changeable = syscall.O_APPEND | syscall.O_NONBLOCK | syscall.O_DIRECT | syscall.O_NOATIME
	f, onDisk := o.File.(*vfs.DiskFile)
	switch added := flags &^ o.Flags; {
	case onDisk:
		f.Flags = f.Flags&^changeable | flags&changeable
	case added&syscall.O_DIRECT != 0:
		return p.refuseWith(syscall.EINVAL, "fcntl F_SETFL with O_DIRECT on what is not a file")
	case (flags^o.Flags)&syscall.O_ASYNC != 0:
		p.signalReadiness(o, added&syscall.O_ASYNC != 0)
	}
	o.Flags = o.Flags&^changeable | flags&changeable
	return nil
}

func lock(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	if f, ok := o.File.(*vfs.DiskFile); ok {
		return 0, f.Flock(c.int(1))
	} else if o.Installed() != nil {
		return 0, p.refuseWith(syscall.ENOLCK, "flock of an installed file")
	}
	return 0, syscall.EINVAL
}

func pipe(p *Task, c *Call) (uintptr, error) {
	flags := c.int(1)
	if c.Trap != syscall.SYS_PIPE2 {
		flags = 0
	}
	if flags&^(syscall.O_NONBLOCK|syscall.O_CLOEXEC|syscall.O_DIRECT) != 0 {
		return 0, syscall.EINVAL
	}
	if flags&syscall.O_DIRECT != 0 {
		p.Machine.Refuse("a pipe with O_DIRECT")
		return 0, syscall.EINVAL
	}
	r, w := vfs.NewPipe(p.Machine.Network(), p.FS.NewInode())
	return p.openTwo(c, 0, r, w, flags, flags|syscall.O_WRONLY)
}

// openTwo gives descriptors to two files, or closes both. It stores them where argument i points to.
func (p *Task) openTwo(c *Call, i int, a, b vfs.File, flagsA, flagsB int) (uintptr, error) {
	first, err := p.Files.Open(a, flagsA, "")
	if err != nil {
		a.Release()
		b.Release()
		return 0, err
	}
	second, err := p.Files.Open(b, flagsB, "")
	if err != nil {
		p.Files.Close(int(first))
		b.Release()
		return 0, err
	}
	store(c, i, [2]int32{int32(first), int32(second)})
	return 0, nil
}
