//go:build linux

package vfs

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// An Interrupt lets signals end the waits of one thread of a real program. Goroutines have none: Go
// starts an interrupted call again.
type Interrupt struct {
	pending func() bool
	mu      turn.Lock
	bell    chan struct{}

	broken  time.Time // the limit of the last wait that was interrupted
	resumes bool      // the next wait goes on with that one
	asleep  bool      // the turn guards it
}

// Timed reports whether the last wait that was interrupted had a limit.
func (i *Interrupt) Timed() bool { return !i.broken.IsZero() }

// Asleep reports whether the thread waits, and nobody has rung since it has begun to.
func (i *Interrupt) Asleep() bool { return i.asleep }

// Resume says whether the next call is the interrupted one again. Then its time does not begin anew.
func (i *Interrupt) Resume(again bool) { i.resumes = again }

// NewInterrupt returns one that ends waits while pending is true.
func NewInterrupt(pending func() bool) *Interrupt {
	return &Interrupt{pending: pending, bell: make(chan struct{}, 1)}
}

// interrupt returns that of the caller, nil if it has none.
func interrupt() *Interrupt {
	if c := caller(); c != nil {
		return c.Interrupt()
	}
	return nil
}

// Ring has the thread look again at what it waits for. It is no scheduling point, and uses no device.
func (i *Interrupt) Ring() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.asleep = false
	select {
	case i.bell <- struct{}{}:
	default:
	}
}

// Await waits until done is true after a ring. It fails as WaitFor does.
func (i *Interrupt) Await(done func() bool, until time.Time) error { return i.wait(nil, done, until) }

func (i *Interrupt) wait(ch <-chan struct{}, done func() bool, until time.Time) error {
	var late <-chan time.Time
	if i.resumes && i.Timed() && i.broken.Before(until) {
		until = i.broken
	}
	i.resumes = false
	defer func() { i.asleep = false }()
	for {
		switch {
		case done != nil && done():
			return nil
		case i.pending():
			i.broken = until
			return syscall.EINTR
		case late == nil && !until.IsZero():
			left := time.Until(until)
			if left <= 0 {
				return syscall.ETIMEDOUT
			}
			t := time.NewTimer(left)
			defer t.Stop()
			late = t.C
		}
		i.asleep = len(i.bell) == 0
		select {
		case <-ch:
			return nil
		case <-late:
			if done != nil && done() {
				return nil
			}
			return syscall.ETIMEDOUT
		case <-i.bell:
		}
	}
}

// awaitFile waits until a file is ready. After limit, unless that is 0, it fails with EAGAIN.
func (i *Interrupt) awaitFile(o *Open, w Waiter, write bool, limit time.Duration) error {
	var until time.Time
	if limit > 0 {
		until = time.Now().Add(limit)
	}
	defer o.Watch(func(hooks.Events) { i.Ring() })()
	err := i.Await(func() bool { return w.Expired(write, nil) == hooks.IsClosed || w.Ready(write) }, until)
	switch {
	case err == syscall.ETIMEDOUT:
		return syscall.EAGAIN
	case err == nil && w.Expired(write, nil) == hooks.IsClosed:
		return syscall.EBADF
	}
	return err
}

// WaitFor waits until a channel is ready. It fails with ETIMEDOUT at a time, unless that is zero, and
// with EINTR if the caller gets a signal.
func WaitFor(ch <-chan struct{}, until time.Time) error {
	if i := interrupt(); i != nil {
		return i.wait(ch, nil, until)
	}
	if until.IsZero() {
		<-ch
		return nil
	}
	left := time.Until(until)
	if left <= 0 {
		return syscall.ETIMEDOUT
	}
	t := time.NewTimer(left)
	defer t.Stop()
	select {
	case <-ch:
		return nil
	case <-t.C:
		return syscall.ETIMEDOUT
	}
}

// Sleep lets time pass. It fails with EINTR if the caller gets a signal.
func Sleep(d time.Duration) error {
	if i := interrupt(); i == nil {
		time.Sleep(d)
	} else if i.wait(nil, nil, time.Now().Add(d)) == syscall.EINTR {
		return syscall.EINTR
	}
	return nil
}
