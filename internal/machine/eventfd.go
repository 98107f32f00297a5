//go:build linux

package machine

import (
	"encoding/binary"
	"syscall"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/turn"
)

// A counter is what eventfd makes.
type counter struct {
	gate
	ones bool // each read takes one

	state turn.Lock
	n     uint64
	add   uint64 // what the last write that found no room has to add; at least 1
}

const mostCounted = ^uint64(0) - 1

func makeCounter(p *Process, c *call) (uintptr, error) {
	const semaphore = 1
	flags := 0
	if c.trap == sysEventfd2 {
		flags = c.int(1)
	}
	if flags&^(semaphore|syscall.O_NONBLOCK|syscall.O_CLOEXEC) != 0 {
		return 0, syscall.EINVAL
	}
	e := &counter{n: uint64(uint32(c.args[0])), ones: flags&semaphore != 0, add: 1}
	e.ready = func(write bool) bool {
		e.state.Lock()
		defer e.state.Unlock()
		return !write && e.n > 0 || write && e.n <= mostCounted-e.add
	}
	return p.open(e, flags&^semaphore|syscall.O_RDWR, "anon_inode:[eventfd]")
}

func (e *counter) Events() hooks.Events {
	e.state.Lock()
	defer e.state.Unlock()
	return hooks.Readable.If(e.n > 0) | hooks.Writable.If(e.n < mostCounted)
}

func (e *counter) close() {}

func (e *counter) read(b []byte) (int, error) {
	e.state.Lock()
	defer e.state.Unlock()
	switch {
	case len(b) < 8:
		return 0, syscall.EINVAL
	case e.n == 0:
		return 0, syscall.EAGAIN
	}
	got := e.n
	if e.ones {
		got = 1
	}
	e.n, e.add = e.n-got, 1
	binary.NativeEndian.PutUint64(b, got)
	e.announce(hooks.Writable)
	return 8, nil
}

func (e *counter) write(b []byte) (int, error) {
	if len(b) < 8 {
		return 0, syscall.EINVAL
	}
	e.state.Lock()
	defer e.state.Unlock()
	add := binary.NativeEndian.Uint64(b)
	switch {
	case add > mostCounted:
		return 0, syscall.EINVAL
	case e.n > mostCounted-add:
		e.add = add
		return 0, syscall.EAGAIN
	}
	e.n += add
	e.announce(hooks.Readable)
	return 8, nil
}
