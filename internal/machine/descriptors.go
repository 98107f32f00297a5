//go:build linux

package machine

import (
	"io"
	"syscall"

	"github.com/terrella-go/terrella/internal/kernel"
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

func (p *Process) file(fd int) (*open, error) {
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
	i := max(0, p.index(least))
	for i < len(p.files) && p.files[i] != nil {
		i++
	}
	return p.put(i, o, closeOnExec)
}

func (p *Process) put(i int, o *open, closeOnExec bool) (uintptr, error) {
	if i >= min(descriptorsEach, int(p.limit(syscall.RLIMIT_NOFILE).Cur)) {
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
	if f, ok := o.file.(*diskFile); ok && len(p.locks.records) > 0 {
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
	p.mu.Lock()
	n := len(p.files)
	p.mu.Unlock()
	for i := range n {
		fd := p.number(i)
		if uint(fd) >= uint(c.args[0]) && uint(fd) <= uint(c.args[1]) {
			p.closeDescriptor(fd)
		}
	}
	return 0, nil
}

func duplicate(p *Process, c *call, o *open) (uintptr, error) {
	return p.add(o, false, 0)
}

func duplicateTo(p *Process, c *call, o *open) (uintptr, error) {
	to := c.int(1)
	if to == c.int(0) {
		if c.trap == syscall.SYS_DUP3 {
			return 0, syscall.EINVAL
		}
		return uintptr(to), nil
	}
	i := p.index(to)
	if i < 0 {
		return 0, syscall.EBADF
	}
	p.closeDescriptor(to)
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.put(i, o, c.int(2)&syscall.O_CLOEXEC != 0)
}

func read(p *Process, c *call, o *open) (uintptr, error) {
	return o.patiently(false, func() (int, error) { return o.read(c.bytes(1, c.args[2])) })
}

func write(p *Process, c *call, o *open) (uintptr, error) {
	return o.writeAll(func() []byte { return c.bytes(1, c.args[2]) })
}

func readVector(p *Process, c *call, o *open) (uintptr, error) {
	v := c.vector(1, c.args[2])
	data := make([]byte, v.size())
	n, err := o.patiently(false, func() (int, error) { return o.read(data) })
	v.spread(data[:n])
	return n, err
}

func writeVector(p *Process, c *call, o *open) (uintptr, error) {
	data := c.vector(1, c.args[2]).join()
	return o.writeAll(func() []byte { return data })
}

func readAt(p *Process, c *call, f positioned) (uintptr, error) {
	off, err := c.offset()
	if err != nil {
		return 0, err
	}
	n, err := f.readAt(c.bytes(1, c.args[2]), off)
	return uintptr(n), err
}

func writeAt(p *Process, c *call, f positioned) (uintptr, error) {
	off, err := c.offset()
	if err != nil {
		return 0, err
	}
	n, err := f.writeAt(c.bytes(1, c.args[2]), off)
	return uintptr(n), err
}

// offset returns where pread and pwrite begin.
func (c *call) offset() (int64, error) {
	off := int64(c.args[3])
	if off < 0 || off+int64(c.args[2]) < off {
		return 0, syscall.EINVAL
	}
	return off, nil
}

func readVectorAt(p *Process, c *call, f positioned) (uintptr, error) {
	v := c.vector(1, c.args[2])
	data := make([]byte, v.size())
	n, err := f.readAt(data, int64(c.args[3]))
	v.spread(data[:n])
	return uintptr(n), err
}

func writeVectorAt(p *Process, c *call, f positioned) (uintptr, error) {
	n, err := f.writeAt(c.vector(1, c.args[2]).join(), int64(c.args[3]))
	return uintptr(n), err
}

// orHere answers preadv2 and pwritev2, whose offset of -1 is the file's own.
func orHere(at, here handler) handler {
	return func(p *Process, c *call) (uintptr, error) {
		if int64(c.args[3]) == -1 {
			return here(p, c)
		}
		return at(p, c)
	}
}

func seek(p *Process, c *call, f positioned) (uintptr, error) {
	off, err := f.Seek(int64(c.args[1]), c.int(2))
	return uintptr(off), err
}

const (
	setPipeSize = 1031 // F_SETPIPE_SZ
	getPipeSize = 1032
)

func control(p *Process, c *call, o *open) (uintptr, error) {
	fd, arg := c.int(0), c.int(2)
	switch c.int(1) {
	case syscall.F_DUPFD:
		return p.add(o, false, arg)
	case syscall.F_DUPFD_CLOEXEC:
		return p.add(o, true, arg)
	case syscall.F_GETFD:
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.files[p.index(fd)].closeOnExec {
			return syscall.FD_CLOEXEC, nil
		}
		return 0, nil
	case syscall.F_SETFD:
		p.mu.Lock()
		defer p.mu.Unlock()
		p.files[p.index(fd)].closeOnExec = arg&syscall.FD_CLOEXEC != 0
		return 0, nil
	case syscall.F_GETFL:
		return uintptr(o.flags &^ (syscall.O_CREAT | syscall.O_EXCL | syscall.O_TRUNC | syscall.O_CLOEXEC)), nil
	case syscall.F_SETFL:
		const changeable = syscall.O_APPEND | syscall.O_NONBLOCK | syscall.O_ASYNC
		o.flags = o.flags&^changeable | arg&changeable
		if f, ok := o.file.(*diskFile); ok {
			f.appends = arg&syscall.O_APPEND != 0
			f.handle().SetAppend(f.appends)
		}
		return 0, nil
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
	return 0, syscall.EINVAL
}

// point is a scheduling point between what a program does to its files: others may see, or change,
// what is there in between.
func point() { kernel.Point() }
