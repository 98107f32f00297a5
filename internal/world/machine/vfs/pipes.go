//go:build linux

package vfs

import (
	"cmp"
	"io/fs"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	simnet "github.com/terrella-go/terrella/net"
)

type PipeEnd struct {
	hooks.Socket
	writes bool
	pipe   *pipeState
}

// A pipeState is what both ends of a pipe have in common.
type pipeState struct {
	reader, writer hooks.Socket
	inode          uint64
}

const (
	PipeBuffer  = 65536
	pipeAtomic  = 4096    // PIPE_BUF: a write of up to so many bytes is never split
	largestPipe = 1 << 20 // fs.pipe-max-size
)

// NewPipe returns the two ends of a pipe.
func NewPipe(host *simnet.Host, inode uint64) (r, w File) {
	a, b := hooks.OfHost(host).Pipe(PipeBuffer, pipeAtomic)
	state := &pipeState{a, b, inode}
	return &PipeEnd{a, false, state}, &PipeEnd{b, true, state}
}

func (e *PipeEnd) TryRead(b []byte) (int, error) {
	if e.writes {
		return 0, syscall.EBADF
	}
	if len(b) == 0 {
		return 0, nil
	}
	n, _, _, err := e.Socket.Read(b, false)
	return n, err
}

func (e *PipeEnd) TryWrite(b []byte) (int, error) {
	if !e.writes {
		return 0, syscall.EBADF
	}
	if len(b) == 0 {
		return 0, nil
	}
	n, err := e.Socket.Write(b, hooks.SocketAddr{})
	return n, BrokenPipe(err)
}

// Events implements waiter. When the other end is gone, a reader sees a hang-up and a writer an error.
func (e *PipeEnd) Events() hooks.Events {
	got := e.Socket.Events()
	alone := got&hooks.HungUp != 0
	if e.writes {
		return got&hooks.Writable | hooks.Failed.If(alone)
	}
	return hooks.Readable.If(e.Unread() > 0) | hooks.HungUp.If(alone)
}

func (e *PipeEnd) Unread() int {
	n, _, _ := e.pipe.reader.Queued()
	return n
}

// Capacity answers fcntl's F_GETPIPE_SZ and F_SETPIPE_SZ. A pipe consists of pages, a power of two.
func (e *PipeEnd) Capacity(want int) (uintptr, error) {
	switch {
	case want < 0:
		return 0, syscall.EINVAL
	case want == 0:
		return uintptr(cmp.Or(e.pipe.writer.Option(hooks.WriteBuffer), PipeBuffer)), nil
	case want > largestPipe:
		return 0, syscall.EPERM
	}
	size := BlockSize
	for size < want {
		size *= 2
	}
	if size < e.Unread() {
		return 0, syscall.EBUSY
	}
	return uintptr(size), e.pipe.writer.Set(hooks.WriteBuffer, int64(size))
}

func (e *PipeEnd) Release() { e.Socket.Close() }
func (e *PipeEnd) Fstat(to *syscall.Stat_t) error {
	DescribeSpecial(to, "pipe", fs.ModeNamedPipe|0o600)
	to.Ino = e.pipe.inode
	return nil
}

func (e *PipeEnd) Streams() {}
