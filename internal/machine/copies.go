//go:build linux

package machine

import (
	"io"
	"syscall"

	"github.com/terrella-go/terrella/internal/hooks"
)

// mostCopied is what one call copies at a time. Programs call again for the rest.
const mostCopied = 1 << 20

func copyFileRange(p *Process, c *call, source *open) (uintptr, error) {
	to, err := p.onDisk(c.int(2), syscall.EINVAL)
	if err != nil {
		return 0, err
	}
	from, ok := source.file.(*diskFile)
	switch {
	case !ok || c.int(5) != 0:
		return 0, syscall.EINVAL
	case from.info().IsDir() || to.info().IsDir():
		return 0, syscall.EISDIR
	case !from.reads() || !to.writes() || to.flags&syscall.O_APPEND != 0:
		return 0, syscall.EBADF
	case from.memory != to.memory:
		return 0, syscall.EXDEV
	}
	start := func(f *diskFile, i int) int64 {
		if at := as[int64](c, i); at != nil {
			return *at
		}
		return f.position(here, false)
	}
	in, out := start(from, 1), start(to, 3)
	size := int64(min(c.args[4], uintptr(max(0, from.size()-in))))
	switch {
	case in < 0 || out < 0:
		return 0, syscall.EINVAL
	case from.inode() == to.inode() && out < in+size && in < out+size:
		return 0, syscall.EINVAL
	}
	return p.transfer(from, as[int64](c, 1), to.writer(as[int64](c, 3)), c.args[4])
}

// writer returns a function that writes at an offset and moves it along, or here if at is nil.
func (f *diskFile) writer(at *int64) func([]byte) (int, error) {
	if at == nil {
		return f.write
	}
	return func(b []byte) (int, error) {
		n, err := f.writeAt(b, *at)
		*at += int64(n)
		return n, err
	}
}

func sendFile(p *Process, c *call) (uintptr, error) {
	from, err := p.onDisk(c.int(1), syscall.EINVAL)
	if err != nil {
		return 0, err
	}
	to, err := p.file(c.int(0))
	if err != nil {
		return 0, err
	}
	switch f, onDisk := to.file.(*diskFile); {
	case !from.reads() || onDisk && !f.writes():
		return 0, syscall.EBADF
	case onDisk && f.flags&syscall.O_APPEND != 0:
		return 0, syscall.EINVAL
	}
	return p.transfer(from, as[int64](c, 2), func(b []byte) (int, error) {
		n, err := to.patiently(true, func() (int, error) { return to.write(b) })
		return int(n), err
	}, c.args[3])
}

// transfer copies data of a file from an offset on, or from that of the file. What was not written
// counts as not read.
func (p *Process) transfer(from *diskFile, at *int64, write func([]byte) (int, error), size uintptr) (uintptr, error) {
	here, err := from.File.Seek(0, io.SeekCurrent)
	if err != nil {
		return 0, err
	}
	moves := at == nil
	if moves {
		at = &here
	}
	if *at < 0 {
		return 0, syscall.EINVAL
	}
	data := make([]byte, min(size, mostCopied))
	n, err := from.readAt(data, *at)
	if n == 0 || err != nil {
		return 0, err
	}
	n, err = write(data[:n])
	if err != nil {
		return 0, err
	}
	*at += int64(n)
	if moves {
		_, err = from.File.Seek(*at, io.SeekStart)
	}
	return uintptr(n), err
}

// splice moves data between a pipe and another file. A descriptor of another process counts as no pipe:
// package net keeps pipes for later, whichever node needs one then, and copies without them after this
// error.
func splice(p *Process, c *call) (uintptr, error) {
	from, err := p.file(c.int(0))
	if err != nil {
		return 0, syscall.EINVAL
	}
	to, err := p.file(c.int(2))
	if err != nil {
		return 0, syscall.EINVAL
	}
	_, in := from.file.(*pipeEnd)
	_, out := to.file.(*pipeEnd)
	if !in && !out {
		return 0, syscall.EINVAL
	}
	const nonblocking = 2 // SPLICE_F_NONBLOCK
	patiently := func(o *open, write bool, f func() (int, error)) (int, error) {
		if c.args[5]&nonblocking != 0 {
			return f()
		}
		n, err := o.patiently(write, f)
		return int(n), err
	}
	write := func(b []byte) (int, error) {
		return patiently(to, true, func() (int, error) { return to.write(b) })
	}
	if in && c.args[1] != 0 || out && c.args[3] != 0 {
		return 0, syscall.ESPIPE
	}
	if f, ok := to.file.(*diskFile); ok {
		if at := as[int64](c, 3); f.flags&syscall.O_APPEND != 0 || at != nil && *at < 0 {
			return 0, syscall.EINVAL
		}
		write = f.writer(as[int64](c, 3))
	}
	if f, ok := from.file.(*diskFile); ok {
		return p.transfer(f, as[int64](c, 1), write, c.args[4])
	}
	source, ok := from.file.(interface {
		Read(b []byte, peek bool) (n, size int, from hooks.SocketAddr, err error)
	})
	if !ok {
		return 0, syscall.EINVAL
	}
	data := make([]byte, min(c.args[4], pipeBuffer))
	n, err := patiently(from, false, func() (int, error) {
		n, _, _, err := source.Read(data, true)
		return n, err
	})
	if n == 0 || err != nil {
		return 0, err
	}
	if n, err = write(data[:n]); err != nil {
		return 0, err
	}
	source.Read(data[:n], false)
	return uintptr(n), nil
}
