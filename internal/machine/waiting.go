//go:build linux

package machine

import (
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/turn"
)

// waiter is a file that goroutines wait for. hooks.Socket describes the methods.
type waiter interface {
	Events() hooks.Events
	Wait(write bool, evicted *bool) hooks.Woken
	Expired(write bool, evicted *bool) hooks.Woken
	SetDeadline(t time.Time, read, write bool)
	Evict(evicted *bool)
	Watch(f func(hooks.Events))
}

// A bell is rung when a file may have become ready.
type bell = func(hooks.Events)

// bellsLock guards the bells of all open files.
var bellsLock turn.Lock

// watch has f called whenever the file may have become ready. It returns what ends that.
func (o *open) watch(f bell) (end func()) {
	w, ok := o.file.(waiter)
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

func (o *open) blocks() bool { return o.flags&syscall.O_NONBLOCK == 0 }

// errShutDown ends the wait for a datagram after shutdown: a read that blocks then returns nothing.
var errShutDown error = syscall.ESHUTDOWN

// wait waits until a file is ready. It returns EAGAIN if the program does not want to wait.
func (o *open) wait(write bool) error {
	w, ok := o.file.(waiter)
	if !ok || !o.blocks() {
		return syscall.EAGAIN
	}
	if s, ok := w.(*socket); ok {
		if !write && s.kind == syscall.SOCK_DGRAM && s.Events()&hooks.PeerEnded != 0 {
			return errShutDown
		}
		if limit := s.Option(receiveTimeout + hooks.SocketOption(boolean(write))); limit != 0 {
			return s.waitWithin(write, time.Duration(limit))
		}
	}
	if w.Wait(write, nil) == hooks.IsClosed {
		return syscall.EBADF
	}
	return nil
}

// patiently calls f until it no longer fails because it would have to wait.
func (o *open) patiently(write bool, f func() (int, error)) (uintptr, error) {
	for {
		n, err := f()
		if err == syscall.EAGAIN {
			if err := o.wait(write); err == errShutDown {
				return 0, nil
			} else if err != nil {
				return 0, err
			}
			continue
		}
		return uintptr(n), err
	}
}

// writeAll answers write. Data is a function because the caller's stack may move while it waits.
func (o *open) writeAll(data func() []byte) (uintptr, error) {
	switch o.file.(type) {
	case *socket, *pipeEnd, *fifoEnd:
		return o.completely(data, o.write)
	}
	return o.patiently(true, func() (int, error) { return o.write(data()) })
}

// completely writes to a socket or a pipe. If the file blocks, only an error or a time-out ends that
// before all is written.
func (o *open) completely(data func() []byte, write func([]byte) (int, error)) (done uintptr, err error) {
	for {
		n, err := o.patiently(true, func() (int, error) {
			if done > 0 && o.events(0)&hooks.Failed != 0 {
				return 0, syscall.EIO // the error stays for the next call
			}
			return write(data()[done:])
		})
		if err != nil && done == 0 {
			return 0, err
		}
		if done += n; err != nil || int(done) == len(data()) || !o.blocks() {
			return done, nil
		}
	}
}

// brokenPipe sends SIGPIPE if a write has failed with EPIPE, and returns the error. The signal ends no
// Go program: only one that has asked for it notices.
func brokenPipe(err error) error {
	if err == syscall.EPIPE {
		if p := current(); p != nil {
			p.Signal(syscall.SIGPIPE)
		}
	}
	return err
}
