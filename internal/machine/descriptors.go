//go:build linux

package machine

import (
	"fmt"
	"io"
	"syscall"
)

// A file is what an open descriptor leads to. Kinds of files have more methods: see the interfaces
// below.
type file interface {
	// read and write don't wait: they fail with EAGAIN.
	read(b []byte) (int, error)
	write(b []byte) (int, error)
	stat(*syscall.Stat_t) error
	close()
}

type positioned interface {
	file
	io.Seeker
	readAt(b []byte, off int64) (int, error)
	writeAt(b []byte, off int64) (int, error)
}

// An open is what Linux calls an open file description. Descriptors share it after dup.
type open struct {
	file
	path  string // without a slash in front, if it has one
	flags int    // of open and fcntl
	users int
	bells []*bell // of those who watch the file
}

// A descriptor is a number of a process by which it knows an open file.
type descriptor struct {
	*open
	closeOnExec bool
	closed      bool // for shortcut
}

// index returns where the descriptor of a number is kept.
func (p *Process) index(fd int) int {
	if fd > 2 {
		fd -= p.first
		if fd <= 2 {
			return -1
		}
	}
	return fd
}

// file returns what is open as a descriptor, unless that was opened with O_PATH.
func (p *Process) file(fd int) (*open, error) {
	o, err := p.anyFile(fd)
	if err == nil && o.flags&pathOnly != 0 {
		return nil, syscall.EBADF
	}
	return o, err
}

func (p *Process) anyFile(fd int) (*open, error) {
	d, err := p.descriptor(fd)
	if err != nil {
		return nil, err
	}
	return d.open, nil
}

func (p *Process) descriptor(fd int) (*descriptor, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := p.index(fd); i >= 0 && i < len(p.files) && p.files[i] != nil {
		return p.files[i], nil
	}
	return nil, syscall.EBADF
}

// add gives an open file the lowest free number that is at least least.
func (p *Process) add(o *open, closeOnExec bool, least int) (uintptr, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.put(p.free(least), o, closeOnExec)
}

// free returns the first free place whose descriptor is at least least.
func (p *Process) free(least int) int {
	i := max(min(least, 3), p.index(least))
	for i < len(p.files) && p.files[i] != nil {
		i++
	}
	return i
}

// places returns how many descriptors the process may have.
func (p *Process) places() int { return int(min(descriptorsEach, p.limit(syscall.RLIMIT_NOFILE).Cur)) }

// mayOpen returns EMFILE if the process has no descriptor left. Linux finds that out before a call
// has any effect.
func (p *Process) mayOpen() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.free(0) >= p.places() {
		return syscall.EMFILE
	}
	return nil
}

func (p *Process) put(i int, o *open, closeOnExec bool) (uintptr, error) {
	if i >= p.places() {
		return 0, syscall.EMFILE
	}
	for i >= len(p.files) {
		p.files = append(p.files, nil)
	}
	o.users++
	p.files[i] = &descriptor{open: o, closeOnExec: closeOnExec}
	return uintptr(p.number(i)), nil
}

// number returns the descriptor that is kept at a place.
func (p *Process) number(i int) int {
	if i > 2 {
		i += p.first
	}
	return i
}

func (p *Process) open(f file, flags int, path string) (uintptr, error) {
	return p.add(&open{file: f, flags: flags, path: path}, flags&syscall.O_CLOEXEC != 0, 0)
}

func closeFile(p *Process, c *call) (uintptr, error) {
	return 0, p.closeDescriptor(c.int(0))
}

func (p *Process) closeDescriptor(fd int) error {
	p.mu.Lock()
	i := p.index(fd)
	if i < 0 || i >= len(p.files) || p.files[i] == nil {
		p.mu.Unlock()
		return syscall.EBADF
	}
	o := p.files[i].open
	p.files[i].closed = true
	p.files[i] = nil
	last := o.users == 1
	p.mu.Unlock()
	if f, ok := o.file.(*diskFile); ok && p.locks.any() {
		p.locks.unlockRecords(f.inode(), &p.self)
		if last {
			p.locks.unlockRecords(f.inode(), o)
		}
		p.locks.changed()
	}
	p.leave(o)
	return nil
}

func closeRange(p *Process, c *call) (uintptr, error) {
	const unshare, onExec = 2, 4
	first, last := uint32(c.args[0]), uint32(c.args[1])
	if first > last || c.int(2)&^(unshare|onExec) != 0 {
		return 0, syscall.EINVAL
	}
	if c.int(2)&unshare != 0 {
		return 0, p.refuseWith(syscall.EINVAL, "close_range with CLOSE_RANGE_UNSHARE")
	}
	p.mu.Lock()
	n := len(p.files)
	p.mu.Unlock()
	for i := range n {
		switch fd := p.number(i); {
		case uint32(fd) < first || uint32(fd) > last:
		case c.int(2)&onExec != 0:
			p.setCloseOnExec(fd, true)
		default:
			p.closeDescriptor(fd)
		}
	}
	return 0, nil
}

func duplicate(p *Process, c *call, o *open) (uintptr, error) {
	return p.add(o, false, 0)
}

// duplicateTo answers dup2 and dup3.
func duplicateTo(p *Process, c *call) (uintptr, error) {
	to, flags := c.int(1), 0
	if c.trap == syscall.SYS_DUP3 {
		if flags = c.int(2); flags&^syscall.O_CLOEXEC != 0 || to == c.int(0) {
			return 0, syscall.EINVAL
		}
	}
	o, err := p.anyFile(c.int(0))
	if err != nil || to == c.int(0) {
		return uintptr(to), err
	}
	i := p.index(to)
	if to >= 0 && uint64(to) < p.limit(syscall.RLIMIT_NOFILE).Cur && (i < 0 || i >= descriptorsEach) {
		return 0, p.refuseWith(syscall.EBADF, "dup2 or dup3 to a descriptor above 2 that the process has never had")
	}
	if i < 0 || i >= p.places() {
		return 0, syscall.EBADF
	}
	p.closeDescriptor(to)
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.put(i, o, flags != 0)
}

func (p *Process) setCloseOnExec(fd int, on bool) {
	if d, err := p.descriptor(fd); err == nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		d.closeOnExec = on
	}
}

func seek(p *Process, c *call, f io.Seeker) (uintptr, error) {
	if whence := c.int(2); whence < 0 || whence > seekHole {
		return 0, syscall.EINVAL
	}
	off, err := f.Seek(int64(c.args[1]), c.int(2))
	return uintptr(off), err
}

const (
	setPipeSize = 1031 // F_SETPIPE_SZ
	getPipeSize = 1032
)

func control(p *Process, c *call, o *open) (uintptr, error) {
	fd, arg := c.int(0), c.int(2)
	command := c.int(1)
	switch command {
	case syscall.F_DUPFD, syscall.F_DUPFD_CLOEXEC:
		if arg < 0 || uint64(arg) >= p.limit(syscall.RLIMIT_NOFILE).Cur && uint(p.index(arg)) >= uint(p.places()) {
			return 0, syscall.EINVAL
		}
		if p.index(arg) >= descriptorsEach {
			return 0, p.refuseWith(syscall.EMFILE, "fcntl F_DUPFD above the numbers that the process has")
		}
		return p.add(o, command == syscall.F_DUPFD_CLOEXEC, arg)
	case syscall.F_GETFD:
		p.mu.Lock()
		defer p.mu.Unlock()
		if d := p.files[p.index(fd)]; d != nil && d.closeOnExec {
			return syscall.FD_CLOEXEC, nil
		}
		return 0, nil
	case syscall.F_SETFD:
		p.setCloseOnExec(fd, arg&syscall.FD_CLOEXEC != 0)
		return 0, nil
	case syscall.F_GETFL:
		const once = syscall.O_CREAT | syscall.O_EXCL | syscall.O_NOCTTY | syscall.O_TRUNC | syscall.O_CLOEXEC
		return uintptr(o.flags &^ once), nil
	}
	if o.flags&pathOnly != 0 {
		return 0, syscall.EBADF
	}
	switch command {
	case syscall.F_SETFL:
		return 0, p.setFlags(o, arg)
	case setPipeSize, getPipeSize:
		e, ok := o.file.(*pipeEnd)
		if !ok {
			return 0, syscall.EBADF
		}
		if c.int(1) == getPipeSize {
			return e.capacity(0)
		}
		return e.capacity(max(arg, 1))
	case syscall.F_GETLK, syscall.F_SETLK, syscall.F_SETLKW, openGetLock, openSetLock, openSetLockWait:
		return p.lockRecord(o, c.int(1), as[syscall.Flock_t](c, 2))
	}
	if name, ok := otherCommands[command]; ok {
		return 0, p.refuseWith(syscall.EINVAL, "fcntl "+name)
	}
	return 0, syscall.EINVAL
}

// otherCommands are those of fcntl that Linux has and a simulated machine lacks.
var otherCommands = map[int]string{
	8: "F_SETOWN", 9: "F_GETOWN", 10: "F_SETSIG", 11: "F_GETSIG", 15: "F_SETOWN_EX", 16: "F_GETOWN_EX",
	1024: "F_SETLEASE", 1025: "F_GETLEASE", 1026: "F_NOTIFY", 1027: "F_DUPFD_QUERY", 1028: "F_CREATED_QUERY",
	1033: "F_ADD_SEALS", 1034: "F_GET_SEALS", 1035: "F_GET_RW_HINT", 1036: "F_SET_RW_HINT",
}

// setFlags answers F_SETFL.
func (p *Process) setFlags(o *open, flags int) error {
	const changeable = syscall.O_APPEND | syscall.O_NONBLOCK | syscall.O_DIRECT | syscall.O_NOATIME
	f, onDisk := o.file.(*diskFile)
	switch added := flags &^ o.flags; {
	case onDisk:
		f.flags = f.flags&^changeable | flags&changeable
	case added&syscall.O_ASYNC != 0:
		return p.refuseWith(syscall.EINVAL, "fcntl F_SETFL with O_ASYNC")
	case added&syscall.O_DIRECT != 0:
		return p.refuseWith(syscall.EINVAL, "fcntl F_SETFL with O_DIRECT on what is not a file")
	}
	o.flags = o.flags&^changeable | flags&changeable
	return nil
}

// controlDevice answers ioctl.
func controlDevice(p *Process, c *call, o *open) (uintptr, error) {
	const waiting, nonblocking, keepOnExec, closeOnExec = 0x541b, 0x5421, 0x5450, 0x5451
	const terminal = 'T' // requests of this type are how programs find out that a file is no terminal
	request := uint32(c.args[1])
	switch f, onDisk := o.file.(*diskFile); {
	case request == keepOnExec || request == closeOnExec:
		p.setCloseOnExec(c.int(0), request == closeOnExec)
		return 0, nil
	case !onDisk || request == nonblocking:
		return ioctl(p, c, o)
	case request == waiting && !f.info().IsDir():
		*as[int32](c, 2) = int32(f.size() - f.position(here, false))
		return 0, nil
	case request>>8&0xff != terminal:
		return 0, p.refuseWith(syscall.ENOTTY, fmt.Sprintf("ioctl %#x on a file", request))
	}
	return 0, syscall.ENOTTY
}
