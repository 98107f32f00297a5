//go:build linux

package vfs

import (
	"encoding/binary"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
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

// NewCounter returns an eventfd. With ones it is a semaphore.
func NewCounter(n uint64, ones bool) File {
	e := &counter{n: n, ones: ones, add: 1}
	e.ready = func(write bool) bool {
		e.state.Lock()
		defer e.state.Unlock()
		return !write && e.n > 0 || write && e.n <= mostCounted-e.add
	}
	return e
}

func (e *counter) Events() hooks.Events {
	e.state.Lock()
	defer e.state.Unlock()
	return hooks.Readable.If(e.n > 0) | hooks.Writable.If(e.n < mostCounted)
}

func (e *counter) Release() {}

func (e *counter) TryRead(b []byte) (int, error) {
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

func (e *counter) TryWrite(b []byte) (int, error) {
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
