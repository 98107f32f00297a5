//go:build linux

package machine

import (
	"syscall"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/internal/hooks"
)

// waitFor waits until a channel is ready, or until a time. The zero time is never. It reports false if
// the time is over.
func waitFor(ch <-chan struct{}, until time.Time) bool {
	if until.IsZero() {
		<-ch
		return true
	}
	left := time.Until(until)
	if left <= 0 {
		return false
	}
	t := time.NewTimer(left)
	defer t.Stop()
	select {
	case <-ch:
		return true
	case <-t.C:
		return false
	}
}

// deadline returns when a wait of so many milliseconds ends; the zero time is never.
func deadline(ms int) time.Time {
	if ms < 0 {
		return time.Time{}
	}
	return time.Now().Add(time.Duration(ms) * time.Millisecond)
}

// deadlineOf is deadline for a time that may be absent.
func deadlineOf(t *syscall.Timespec) (time.Time, error) {
	if t == nil {
		return time.Time{}, nil
	}
	d, valid := spanOf(*t)
	if !valid {
		return time.Time{}, syscall.EINVAL
	}
	return time.Now().Add(d), nil
}

// The bits of poll that hooks.Events does not name.
const (
	pollNval        = 0x20
	pollReadNormal  = hooks.Events(0x40)
	pollWriteNormal = hooks.Events(0x100)
)

// withSynonyms adds the other names of events.
func withSynonyms(e hooks.Events) hooks.Events {
	return e | pollReadNormal.If(e&hooks.Readable != 0) | pollWriteNormal.If(e&hooks.Writable != 0)
}

// events returns what poll and epoll say of an open file: what is asked for, errors and hang-ups.
func (o *open) events(asked hooks.Events) hooks.Events {
	e := hooks.Readable | hooks.Writable // files on a disk are always ready
	if w, ok := o.file.(waiter); ok {
		e = w.Events()
	}
	return withSynonyms(e) & (asked | hooks.Failed | hooks.HungUp)
}

type pollFd struct {
	fd              int32
	events, revents uint16
}

func poll(p *Process, c *call) (_ uintptr, err error) {
	until := deadline(c.int(2))
	if c.trap == sysPpoll {
		if until, err = deadlineOf(as[syscall.Timespec](c, 2)); err != nil {
			return 0, err
		}
	}
	n := uint32(c.args[1])
	if uint64(n) > p.limit(syscall.RLIMIT_NOFILE).Cur {
		return 0, syscall.EINVAL
	}
	list := func() []pollFd {
		if n == 0 {
			return nil
		}
		return unsafe.Slice(as[pollFd](c, 0), n)
	}
	news := make(chan struct{}, 1)
	ring := func(hooks.Events) {
		select {
		case news <- struct{}{}:
		default:
		}
	}
	for i := range list() {
		if o, err := p.file(int(list()[i].fd)); err == nil {
			defer o.watch(ring)()
		}
	}
	for {
		ready := 0
		for i := range list() {
			f := &list()[i]
			f.revents = 0
			if f.fd < 0 {
				continue
			}
			o, err := p.file(int(f.fd))
			if err != nil {
				f.revents = pollNval
			} else {
				f.revents = uint16(o.events(hooks.Events(f.events)))
			}
			if f.revents != 0 {
				ready++
			}
		}
		if ready > 0 || !waitFor(news, until) {
			return uintptr(ready), nil
		}
	}
}

func selectFiles(p *Process, c *call) (uintptr, error) {
	if c.int(0) != 0 {
		// Descriptors of a simulated machine are larger than the sets of select can hold, but for the
		// standard ones.
		p.refuse("select of descriptors; use poll or epoll")
		return 0, syscall.ENOSYS
	}
	limit := as[syscall.Timespec](c, 4)
	if limit != nil && c.trap != syscall.SYS_PSELECT6 {
		t := syscall.NsecToTimespec(as[syscall.Timeval](c, 4).Nano())
		limit = &t
	}
	until, err := deadlineOf(limit)
	if err != nil {
		return 0, err
	}
	waitFor(make(chan struct{}), until)
	*as[syscall.Timespec](c, 4) = syscall.Timespec{} // no time is left
	return 0, nil
}
