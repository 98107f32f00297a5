//go:build linux

package vfs

import (
	"io/fs"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A fifo is a named pipe that is open.
type fifo struct {
	data   []byte
	ends   []*fifoEnd
	opened [2]int // how often, for reading and for writing
}

// A fifoEnd is one opening of a named pipe.
type fifoEnd struct {
	gate
	pipe          *fifo
	opener        *FS
	info          fs.FileInfo
	reads, writes bool
	writers       int // how often the pipe had been opened for writing when this end found no writer
}

// openFifo opens a named pipe. Without O_NONBLOCK it waits for somebody at the other end.
func (v *FS) openFifo(info fs.FileInfo, inMemory bool, flags int) (File, error) {
	const access = syscall.O_RDONLY | syscall.O_WRONLY | syscall.O_RDWR
	if v.fifos == nil {
		v.fifos = make(map[uint64]*fifo)
	}
	inode := InodeOf(info)
	if inMemory {
		inode = v.inodeInMemory(inode)
	}
	f := v.fifos[inode]
	if f == nil {
		f = new(fifo)
		v.fifos[inode] = f
	}
	e := &fifoEnd{pipe: f, opener: v, info: info}
	e.reads, e.writes = flags&access != syscall.O_WRONLY, flags&access != syscall.O_RDONLY
	e.ready = func(write bool) bool {
		if write {
			return e.writes && (len(f.data) <= PipeBuffer-pipeAtomic || f.count(false) == 0)
		}
		return e.reads && (len(f.data) > 0 || f.count(true) == 0)
	}
	waits := flags&syscall.O_NONBLOCK == 0
	if !waits && !e.reads && f.count(false) == 0 {
		return nil, syscall.ENXIO
	}
	if e.writers = -1; f.count(true) == 0 {
		e.writers = f.opened[1]
	}
	other := Bit(e.reads) // the side that e needs: writers for a reader
	before := f.opened[other]
	f.ends = append(f.ends, e)
	f.opened[0] += Bit(e.reads)
	f.opened[1] += Bit(e.writes)
	f.announce(hooks.AnyEvent)
	for waits && e.reads != e.writes && f.count(e.reads) == 0 && f.opened[other] == before {
		changes, _ := e.next(false)
		if err := WaitFor(changes, time.Time{}); err != nil {
			e.Release()
			return nil, err
		}
	}
	return e, nil
}

// Events implements waiter. A reader sees no hang-up before the first writer has come.
func (e *fifoEnd) Events() hooks.Events {
	f := e.pipe
	var got hooks.Events
	if e.reads {
		got = hooks.Readable.If(len(f.data) > 0) | hooks.HungUp.If(f.count(true) == 0 && f.opened[1] != e.writers)
	}
	if e.writes {
		got |= hooks.Writable.If(len(f.data) <= PipeBuffer-pipeAtomic) | hooks.Failed.If(f.count(false) == 0)
	}
	return got
}

func (e *fifoEnd) Unread() int { return len(e.pipe.data) }

// count returns how many ends write, or read.
func (f *fifo) count(write bool) (n int) {
	for _, e := range f.ends {
		if write && e.writes || !write && e.reads {
			n++
		}
	}
	return n
}

func (f *fifo) announce(what hooks.Events) {
	for _, e := range f.ends {
		e.announce(what)
	}
}

func (e *fifoEnd) TryRead(b []byte) (int, error) {
	f := e.pipe
	switch {
	case !e.reads:
		return 0, syscall.EBADF
	case len(f.data) == 0 && f.count(true) > 0 && len(b) > 0:
		return 0, syscall.EAGAIN
	}
	n := copy(b, f.data)
	f.data = f.data[n:]
	f.announce(hooks.Writable)
	return n, nil
}

func (e *fifoEnd) TryWrite(b []byte) (int, error) {
	f := e.pipe
	switch {
	case !e.writes:
		return 0, syscall.EBADF
	case len(b) == 0:
		return 0, nil
	case f.count(false) == 0:
		return 0, BrokenPipe(syscall.EPIPE)
	}
	n := min(len(b), PipeBuffer-len(f.data))
	if n == 0 || n < len(b) && len(b) <= pipeAtomic {
		return 0, syscall.EAGAIN
	}
	f.data = append(f.data, b[:n]...)
	f.announce(hooks.Readable)
	return n, nil
}

func (e *fifoEnd) Release() {
	f := e.pipe
	for i := range f.ends {
		if f.ends[i] == e {
			f.ends = append(f.ends[:i:i], f.ends[i+1:]...)
			break
		}
	}
	if len(f.ends) == 0 {
		f.data = nil
	}
	f.announce(hooks.AnyEvent)
}

func (e *fifoEnd) Fstat(to *syscall.Stat_t) error {
	Describe(to, e.info)
	return nil
}

func (e *fifoEnd) Streams() {}
