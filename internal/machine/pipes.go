//go:build linux

package machine

import (
	"cmp"
	"io/fs"
	"syscall"

	"github.com/terrella-go/terrella/internal/hooks"
)

type pipeEnd struct {
	hooks.Socket
	writes bool
	pipe   *pipeState
}

// A pipeState is what both ends of a pipe have in common.
type pipeState struct{ reader, writer hooks.Socket }

const (
	pipeBuffer  = 65536
	pipeAtomic  = 4096    // PIPE_BUF: a write of up to so many bytes is never split
	largestPipe = 1 << 20 // fs.pipe-max-size
)

func pipe(p *Process, c *call) (uintptr, error) {
	flags := c.int(1)
	if c.trap != syscall.SYS_PIPE2 {
		flags = 0
	}
	if flags&^(syscall.O_NONBLOCK|syscall.O_CLOEXEC|syscall.O_DIRECT) != 0 {
		return 0, syscall.EINVAL
	}
	if flags&syscall.O_DIRECT != 0 {
		p.refuse("a pipe with O_DIRECT")
		return 0, syscall.EINVAL
	}
	a, b := hooks.Pipe(p.machine.host(), pipeBuffer, pipeAtomic)
	state := &pipeState{a, b}
	return p.openTwo(&pipeEnd{a, false, state}, &pipeEnd{b, true, state}, flags, flags|syscall.O_WRONLY, as[[2]int32](c, 0))
}

func (e *pipeEnd) read(b []byte) (int, error) {
	if e.writes {
		return 0, syscall.EBADF
	}
	if len(b) == 0 {
		return 0, nil
	}
	n, _, _, err := e.Socket.Read(b, false)
	return n, err
}

func (e *pipeEnd) write(b []byte) (int, error) {
	if !e.writes {
		return 0, syscall.EBADF
	}
	if len(b) == 0 {
		return 0, nil
	}
	n, err := e.Socket.Write(b, hooks.SocketAddr{})
	return n, brokenPipe(err)
}

// Events implements waiter. When the other end is gone, a reader sees a hang-up and a writer an error.
func (e *pipeEnd) Events() hooks.Events {
	got := e.Socket.Events()
	alone := got&hooks.HungUp != 0
	if e.writes {
		return got&hooks.Writable | hooks.Failed.If(alone)
	}
	return hooks.Readable.If(e.unread() > 0) | hooks.HungUp.If(alone)
}

func (e *pipeEnd) unread() int {
	n, _, _ := e.pipe.reader.Queued()
	return n
}

// capacity answers fcntl's F_GETPIPE_SZ and F_SETPIPE_SZ. A pipe consists of pages, a power of two.
func (e *pipeEnd) capacity(want int) (uintptr, error) {
	switch {
	case want < 0:
		return 0, syscall.EINVAL
	case want == 0:
		return uintptr(cmp.Or(e.pipe.writer.Option(hooks.WriteBuffer), pipeBuffer)), nil
	case want > largestPipe:
		return 0, syscall.EPERM
	}
	size := blockSize
	for size < want {
		size *= 2
	}
	if size < e.unread() {
		return 0, syscall.EBUSY
	}
	return uintptr(size), e.pipe.writer.Set(hooks.WriteBuffer, int64(size))
}

func (e *pipeEnd) close() { e.Socket.Close() }
func (e *pipeEnd) stat(to *syscall.Stat_t) error {
	describe(to, specialInfo{name: "pipe", mode: fs.ModeNamedPipe | 0o600})
	return nil
}
