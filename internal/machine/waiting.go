//go:build linux

package machine

import (
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
)

// waiter is a file that goroutines wait for.
type waiter interface {
	Ready() (read, write, hangup, failed bool)
	Wait(write bool, evicted *bool) hooks.Woken
	Expired(write bool, evicted *bool) hooks.Woken
	SetDeadline(t time.Time, read, write bool)
	Evict(evicted *bool)
	Watch(f func())
}

// A bell is called whenever a file may have become ready.
type bell = func()

// watch has f called whenever the file may have become ready. It returns what ends that.
func (o *open) watch(f func()) (end func()) {
	w, ok := o.file.(waiter)
	if !ok {
		return func() {}
	}
	o.bells = append(o.bells, &f)
	w.Watch(func() {
		for _, f := range o.bells {
			(*f)()
		}
	})
	return func() {
		o.bells = slices.DeleteFunc(slices.Clone(o.bells), func(g *func()) bool { return g == &f })
		if len(o.bells) == 0 {
			w.Watch(nil)
		}
	}
}

// wait waits until a file is ready. It returns EAGAIN if the program does not want to wait.
func (o *open) wait(write bool) error {
	w, ok := o.file.(waiter)
	if !ok || o.flags&syscall.O_NONBLOCK != 0 {
		return syscall.EAGAIN
	}
	if s, ok := w.(*socket); ok && s.limits[boolean(write)] > 0 {
		return s.waitWithin(write, s.limits[boolean(write)])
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
			if err := o.wait(write); err != nil {
				return 0, err
			}
			continue
		}
		return uintptr(n), err
	}
}

// writeAll writes what data returns.
func (o *open) writeAll(data func() []byte) (uintptr, error) {
	return o.patiently(true, func() (int, error) { return o.write(data()) })
}
