//go:build linux

package goproc

import (
	"io"
	"net"
	"os"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/fdtable"
	"github.com/terrella-go/terrella/internal/world/machine/socket"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A shortcut reads and writes a file on a disk, or a TCP socket, without a system call. Package
// poll uses it: one call instead of up to three, for a read that has to wait, and no search for the
// descriptor. The type implements simFile in internal/build/toolchain/inserts.
type shortcut struct {
	p  *Process
	fd int
	d  *fdtable.Descriptor

	disk *vfs.DiskFile // nil for a socket

	socket  *socket.Socket
	stream  hooks.Stream
	evicted *bool
}

// leads reports whether fd still leads to the file. If the program has closed it by a system call,
// or given the number to another file, system calls find out.
func (s *shortcut) leads() bool { return !s.d.Closed && current() == s.p }

// waits reports whether package poll waits for the socket. Otherwise system calls do.
func (s *shortcut) waits() bool { return s.stream != nil && s.d.Flags&syscall.O_NONBLOCK != 0 }

// moved tells the scheduler what a read or write has done. One that fails may depend on other
// files, which have taken the room on the disk.
func (s *shortcut) moved(n int, err error, changes bool) {
	if n > 0 {
		kernel.Progress()
	}
	if s.disk != nil && err == nil && kernel.Steered() && s.leads() {
		kernel.OnlyFile(s.disk.Inode(), changes)
	}
}

func (s *shortcut) Read(b []byte) (n, ended int, err error) {
	switch {
	case faulty(b, true):
		return 0, 0, syscall.EFAULT
	case !s.leads():
	case s.disk != nil:
		n, err := s.disk.TryRead(b)
		s.moved(n, err, true) // the offset changes
		return n, 0, s.onDisk("read", err)
	case s.waits():
		n, why, err := s.stream.Receive(b, s.evicted)
		s.moved(n, err, true)
		s.socket.Received(b[:n])
		s.onSocket("read", why, err)
		if n == 0 && err == nil {
			s.onEnd(why)
		}
		return n, results[why], err
	default:
		if why := s.stream.Expired(false, s.evicted); why != hooks.IsReady {
			return 0, results[why], nil
		}
	}
	n, err = syscall.Read(s.fd, b)
	return max(n, 0), 0, err
}

func (s *shortcut) Write(b []byte) (done, ended int, err error) {
	if faulty(b, false) {
		return 0, 0, syscall.EFAULT
	}
	if s.waits() && s.leads() {
		if end := s.socket.Sends(b); end != nil {
			defer end()
		}
	}
	for {
		n, why, err := s.write(b[done:])
		s.moved(n, err, true)
		done += n
		if done == len(b) || why != hooks.IsReady || err != nil {
			return done, results[why], err
		}
	}
}

// write writes a part of b, or waits until there is room.
func (s *shortcut) write(b []byte) (int, hooks.Woken, error) {
	switch {
	case !s.leads():
	case s.disk != nil:
		n, err := s.disk.TryWrite(b)
		return n, hooks.IsReady, s.onDisk("write", err)
	case s.waits():
		n, why, err := s.stream.Send(b, s.evicted)
		s.onSocket("write", why, err)
		return n, why, err
	default:
		if why := s.stream.Expired(true, s.evicted); why != hooks.IsReady {
			return 0, why, nil
		}
	}
	n, err := syscall.Write(s.fd, b)
	return max(n, 0), hooks.IsReady, err
}

// hasAt reports whether the file can have b at an offset.
func (s *shortcut) hasAt(b []byte, off int64) bool {
	return s.disk != nil && off+int64(len(b)) >= off && s.leads()
}

func (s *shortcut) ReadAt(b []byte, off int64) (int, error) {
	if !s.hasAt(b, off) || faulty(b, true) {
		return syscall.Pread(s.fd, b, off)
	}
	n, err := s.disk.Pread(b, off)
	s.moved(n, err, false)
	return n, s.onDisk("read", err)
}

func (s *shortcut) WriteAt(b []byte, off int64) (int, error) {
	if !s.hasAt(b, off) || faulty(b, false) {
		return syscall.Pwrite(s.fd, b, off)
	}
	n, err := s.disk.Pwrite(b, off)
	s.moved(n, err, true)
	return n, s.onDisk("write", err)
}

func (s *shortcut) Sync() error {
	if s.disk == nil || !s.leads() {
		return syscall.Fsync(s.fd)
	}
	return s.onDisk("fsync", s.disk.Fsync())
}

// onDisk returns what a system call would fail with, and tells the machine of it.
func (s *shortcut) onDisk(call string, err error) error {
	if err == nil {
		return nil
	}
	errno := vfs.Errno(err)
	s.p.Machine.NoteError(call, s.d.Path, errno)
	return errno
}

// onSocket tells the machine if a call has failed, or its deadline has passed.
func (s *shortcut) onSocket(call string, why hooks.Woken, err error) {
	if why == hooks.IsLate {
		err = os.ErrDeadlineExceeded
	}
	if err != nil {
		s.p.Machine.NoteError(call, "", err)
	}
}

// onEnd tells the machine if a read has ended because either side has closed the connection.
func (s *shortcut) onEnd(why hooks.Woken) {
	if why == hooks.IsReady {
		s.p.Machine.NoteError("read", "", io.EOF)
	} else if why == hooks.IsClosed {
		s.p.Machine.NoteError("read", "", net.ErrClosed)
	}
}
