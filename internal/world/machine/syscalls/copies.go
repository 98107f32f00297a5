//go:build linux

package syscalls

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

func copyFileRange(p *Task, c *Call, source *vfs.Open) (uintptr, error) {
	to, err := p.Files.OnDisk(c.int(2), syscall.EINVAL)
	if err != nil {
		return 0, err
	}
	from, ok := source.File.(*vfs.DiskFile)
	switch _, installed := source.File.(*vfs.HostFile); {
	case installed:
		return 0, syscall.EXDEV
	case !ok || c.int(5) != 0:
		return 0, syscall.EINVAL
	case from.Info().IsDir() || to.Info().IsDir():
		return 0, syscall.EISDIR
	case !from.Reads() || !to.Writes() || to.Flags&syscall.O_APPEND != 0:
		return 0, syscall.EBADF
	case from.InMemory != to.InMemory:
		return 0, syscall.EXDEV
	}
	inAt, outAt := optional[int64](c, 1), optional[int64](c, 3)
	start := func(f *vfs.DiskFile, at *int64) int64 {
		if at != nil {
			return *at
		}
		return f.Position(vfs.Here, false)
	}
	in, out := start(from, inAt), start(to, outAt)
	size := int64(min(c.Args[4], uintptr(max(0, from.Size()-in))))
	switch {
	case in < 0 || out < 0:
		return 0, syscall.EINVAL
	case from.Inode() == to.Inode() && out < in+size && in < out+size:
		return 0, syscall.EINVAL
	}
	defer storeOptional(c, 1, inAt)
	defer storeOptional(c, 3, outAt)
	return vfs.Transfer(from, inAt, to.Writer(outAt), c.Args[4])
}

func sendFile(p *Task, c *Call) (uintptr, error) {
	source, err := p.Files.Get(c.int(1))
	if err != nil {
		return 0, err
	}
	var from vfs.Positioned
	switch f := source.File.(type) {
	case *vfs.DiskFile:
		from = f
	case *vfs.HostFile:
		from = f
	default:
		return 0, syscall.EINVAL
	}
	to, err := p.Files.Get(c.int(0))
	if err != nil {
		return 0, err
	}
	switch f, onDisk := to.File.(*vfs.DiskFile); {
	case source.Flags&syscall.O_ACCMODE == syscall.O_WRONLY || onDisk && !f.Writes():
		return 0, syscall.EBADF
	case onDisk && f.Flags&syscall.O_APPEND != 0:
		return 0, syscall.EINVAL
	}
	at := optional[int64](c, 2)
	defer storeOptional(c, 2, at)
	return vfs.Transfer(from, at, func(b []byte) (int, error) {
		n, err := to.Patiently(true, func() (int, error) { return to.TryWrite(b) })
		return int(n), err
	}, c.Args[3])
}

// splice moves data between a pipe and another file. A descriptor of another process counts as no pipe:
// package net keeps pipes for later, whichever node needs one then, and copies without them after this
// error.
func splice(p *Task, c *Call) (uintptr, error) {
	from, err := p.Files.Get(c.int(0))
	if err != nil {
		return 0, syscall.EINVAL
	}
	to, err := p.Files.Get(c.int(2))
	if err != nil {
		return 0, syscall.EINVAL
	}
	_, in := from.File.(*vfs.PipeEnd)
	_, out := to.File.(*vfs.PipeEnd)
	if !in && !out {
		return 0, syscall.EINVAL
	}
	const nonblocking = 2 // SPLICE_F_NONBLOCK
	patiently := func(o *vfs.Open, write bool, f func() (int, error)) (int, error) {
		if c.Args[5]&nonblocking != 0 {
			return f()
		}
		n, err := o.Patiently(write, f)
		return int(n), err
	}
	write := func(b []byte) (int, error) {
		return patiently(to, true, func() (int, error) { return to.TryWrite(b) })
	}
	if in && c.Args[1] != 0 || out && c.Args[3] != 0 {
		return 0, syscall.ESPIPE
	}
	if f, ok := to.File.(*vfs.DiskFile); ok {
		at := optional[int64](c, 3)
		if f.Flags&syscall.O_APPEND != 0 || at != nil && *at < 0 {
			return 0, syscall.EINVAL
		}
		defer storeOptional(c, 3, at)
		write = f.Writer(at)
	}
	if f, ok := from.File.(*vfs.DiskFile); ok {
		at := optional[int64](c, 1)
		defer storeOptional(c, 1, at)
		return vfs.Transfer(f, at, write, c.Args[4])
	}
	source, ok := from.File.(interface {
		Read(b []byte, peek bool) (n, size int, from hooks.SocketAddr, err error)
	})
	if !ok {
		return 0, syscall.EINVAL
	}
	data := make([]byte, min(c.Args[4], vfs.PipeBuffer))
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
