//go:build linux

package vfs

import (
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// Waiter is a file that goroutines wait for. hooks.Socket describes the methods.
type Waiter interface {
	Events() hooks.Events
	Wait(write bool, evicted *bool) hooks.Woken
	Ready(write bool) bool
	Expired(write bool, evicted *bool) hooks.Woken
	SetDeadline(t time.Time, read, write bool)
	Evict(evicted *bool)
	Watch(f func(hooks.Events))
}

// A bell is rung when a file may have become ready.
type bell = func(hooks.Events)

// bellsLock guards the bells of all open files.
var bellsLock turn.Lock

// Watch has f called whenever the file may have become ready. It returns what ends that.
func (o *Open) Watch(f bell) (end func()) {
	w, ok := o.File.(Waiter)
	if !ok {
		return func() {}
	}
	change := func(edit func([]*bell) []*bell) {
		bellsLock.Lock()
		bells := edit(slices.Clone(o.bells))
		o.bells = bells
		bellsLock.Unlock()
		w.Watch(func(e hooks.Events) {
			for _, f := range bells {
				(*f)(e)
			}
		})
	}
	change(func(all []*bell) []*bell { return append(all, &f) })
	return func() {
		change(func(all []*bell) []*bell { return slices.DeleteFunc(all, func(g *bell) bool { return g == &f }) })
	}
}

func (o *Open) Blocks() bool { return o.Flags&syscall.O_NONBLOCK == 0 }

// ErrShutDown ends the wait for a datagram after shutdown: a read that blocks then returns nothing.
var ErrShutDown error = syscall.ESHUTDOWN

// A limited file has reasons of its own to end a wait.
type limited interface {
	// Patience returns how long a call may wait, 0 for ever. With an error it may not wait at all.
	Patience(write bool) (time.Duration, error)
}

// A streaming file takes a write in parts: it is a socket or a pipe.
type streaming interface{ Streams() }

// Wait waits until a file is ready. It returns EAGAIN if the program does not want to wait.
func (o *Open) Wait(write bool) error {
	w, ok := o.File.(Waiter)
	if !ok || !o.Blocks() {
		return syscall.EAGAIN
	}
	var limit time.Duration
	if l, ok := w.(limited); ok {
		var err error
		if limit, err = l.Patience(write); err != nil {
			return err
		}
	}
	if i := interrupt(); i != nil {
		return i.awaitFile(o, w, write, limit)
	}
	var evicted *bool
	if limit > 0 {
		w.SetDeadline(time.Now().Add(limit), !write, write)
		defer w.SetDeadline(time.Time{}, !write, write)
		evicted = new(bool)
	}
	switch w.Wait(write, evicted) {
	case hooks.IsClosed:
		return syscall.EBADF
	case hooks.IsLate:
		return syscall.EAGAIN
	}
	return nil
}

// Async has signal called whenever the file may have become ready, as O_ASYNC says, or no more.
func (o *Open) Async(on bool, signal func()) {
	if o.endAsync != nil {
		o.endAsync()
	}
	if o.Flags, o.endAsync = o.Flags&^syscall.O_ASYNC, nil; on {
		o.Flags |= syscall.O_ASYNC
		o.endAsync = o.Watch(func(e hooks.Events) {
			if o.users > 0 && e != hooks.Writable {
				signal()
			}
		})
	}
}

// Patiently calls f until it no longer fails because it would have to wait.
func (o *Open) Patiently(write bool, f func() (int, error)) (uintptr, error) {
	for {
		n, err := f()
		if err == syscall.EAGAIN {
			if err := o.Wait(write); err == ErrShutDown {
				return 0, nil
			} else if err != nil {
				return 0, err
			}
			continue
		}
		return uintptr(n), err
	}
}

// WriteAll answers write.
func (o *Open) WriteAll(data []byte) (uintptr, error) {
	if _, ok := o.File.(streaming); ok {
		return o.Completely(data, o.TryWrite)
	}
	return o.Patiently(true, func() (int, error) { return o.TryWrite(data) })
}

// Completely writes to a socket or a pipe. If the file blocks, only an error or a time-out ends that
// before all is written.
func (o *Open) Completely(data []byte, write func([]byte) (int, error)) (done uintptr, err error) {
	for {
		n, err := o.Patiently(true, func() (int, error) {
			if done > 0 && o.Events(0)&hooks.Failed != 0 {
				return 0, syscall.EIO // the error stays for the next call
			}
			return write(data[done:])
		})
		if err != nil && done == 0 {
			return 0, err
		}
		if done += n; err != nil || int(done) == len(data) || !o.Blocks() {
			return done, nil
		}
	}
}

// BrokenPipe sends SIGPIPE if a write has failed with EPIPE, and returns the error. The signal ends no
// Go program: only one that has asked for it notices. It ends a real program that does not handle it.
func BrokenPipe(err error) error {
	if err == syscall.EPIPE {
		if p := caller(); p != nil {
			p.Signal(syscall.SIGPIPE)
		}
	}
	return err
}

// The bits of poll that hooks.Events does not name.
const (
	pollReadNormal  = hooks.Events(0x40)
	pollWriteNormal = hooks.Events(0x100)
)

// withSynonyms adds the other names of events.
func withSynonyms(e hooks.Events) hooks.Events {
	return e | pollReadNormal.If(e&hooks.Readable != 0) | pollWriteNormal.If(e&hooks.Writable != 0)
}

// Events returns what poll and epoll say of an open file: what is asked for, errors and hang-ups.
func (o *Open) Events(asked hooks.Events) hooks.Events {
	e := hooks.Readable | hooks.Writable // files on a disk are always ready
	if w, ok := o.File.(Waiter); ok {
		e = w.Events()
	}
	return withSynonyms(e) & (asked | hooks.Failed | hooks.HungUp)
}
