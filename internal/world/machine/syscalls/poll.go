//go:build linux

package syscalls

import (
	"syscall"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/fdtable"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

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
	d, valid := vfs.Span(*t)
	if !valid {
		return time.Time{}, syscall.EINVAL
	}
	return time.Now().Add(d), nil
}

// pollNval is what poll says of a descriptor that is not open.
const pollNval = 0x20

type pollFd struct {
	fd              int32
	events, revents uint16
}

func poll(p *Task, c *Call) (_ uintptr, err error) {
	until := deadline(c.int(2))
	if c.Trap == sysPpoll {
		if until, err = deadlineOf(optional[syscall.Timespec](c, 2)); err != nil {
			return 0, err
		}
	}
	n := uint32(c.Args[1])
	if uint64(n) > p.Limit(syscall.RLIMIT_NOFILE).Cur {
		return 0, syscall.EINVAL
	}
	b := c.bytes(0, uintptr(n)*unsafe.Sizeof(pollFd{}))
	list := memory.Slice[pollFd](b)
	ready, err := p.await(list, until)
	if err == nil {
		c.put(0, b)
	}
	return uintptr(ready), err
}

// await waits until one of some files has an event, and returns how many have.
func (p *Task) await(list []pollFd, until time.Time) (int, error) {
	news := make(chan struct{}, 1)
	ring := func(hooks.Events) {
		select {
		case news <- struct{}{}:
		default:
		}
	}
	for i := range list {
		if o, err := p.Files.Get(int(list[i].fd)); err == nil {
			defer o.Watch(ring)()
		}
	}
	for {
		ready := 0
		for i := range list {
			f := &list[i]
			f.revents = 0
			if f.fd < 0 {
				continue
			}
			o, err := p.Files.Get(int(f.fd))
			if err != nil {
				f.revents = pollNval
			} else if f.revents = uint16(o.Events(hooks.Events(f.events))); f.events&pollSelect != 0 {
				f.revents &= f.events
			}
			if f.revents != 0 {
				ready++
			}
		}
		if ready > 0 {
			return ready, nil
		}
		if err := vfs.WaitFor(news, until); err == syscall.ETIMEDOUT {
			return 0, nil
		} else if err != nil {
			return 0, err
		}
	}
}

// pollSelect is a bit that poll does not use. It says that only the events count that are asked for.
const pollSelect = 0x8000

// selected are the events that count for each of the three sets of select.
var selected = [3]hooks.Events{hooks.Readable | hooks.HungUp | hooks.Failed, hooks.Writable | hooks.Failed, 0}

func selectFiles(p *Task, c *Call) (uintptr, error) {
	switch {
	case c.int(0) < 0:
		return 0, syscall.EINVAL
	case c.int(0) != 0 && p.FirstDescriptor != 0:
		// Descriptors of a Go program are larger than the sets of select can hold, but for the
		// standard ones.
		p.Machine.Refuse("select of descriptors; use poll or epoll")
		return 0, syscall.ENOSYS
	}
	limit, coarse := optional[syscall.Timespec](c, 4), c.Trap != syscall.SYS_PSELECT6
	if limit != nil && coarse {
		*limit = syscall.NsecToTimespec(limit.Sec*1e9 + limit.Nsec*1e3)
	}
	until, err := deadlineOf(limit)
	if err != nil {
		return 0, err
	}
	count := min(c.int(0), fdtable.DescriptorsEach)
	var sets [3][]byte
	var list []pollFd
	var setOf []int
	for i := range sets {
		if c.Args[1+i] == 0 {
			continue
		}
		sets[i] = c.bytes(1+i, uintptr(count+63)/64*8)
		for fd := range count {
			if sets[i][fd/8]>>(fd%8)&1 != 0 {
				list = append(list, pollFd{fd: int32(fd), events: uint16(selected[i]) | pollSelect})
				setOf = append(setOf, i)
			}
		}
	}
	ready, err := p.await(list, until)
	if limit != nil {
		left := syscall.NsecToTimespec(int64(max(time.Until(until), 0)))
		if coarse {
			left.Nsec /= 1e3
		}
		store(c, 4, left)
	}
	if err != nil {
		return 0, err
	}
	for _, set := range sets {
		clear(set)
	}
	for i, f := range list {
		if f.revents == pollNval {
			return 0, syscall.EBADF
		}
		sets[setOf[i]][f.fd/8] |= byte(vfs.Bit(f.revents != 0)) << (f.fd % 8)
	}
	for i, set := range sets {
		c.put(1+i, set)
	}
	return uintptr(ready), nil
}

func makeEpoll(p *Task, c *Call) (uintptr, error) {
	flags := c.int(0)
	if c.Trap != syscall.SYS_EPOLL_CREATE1 { // the argument is a size
		if flags <= 0 {
			return 0, syscall.EINVAL
		}
		flags = 0
	}
	if flags&^syscall.O_CLOEXEC != 0 {
		return 0, syscall.EINVAL
	}
	return p.Files.Open(vfs.NewEpoll(), flags|syscall.O_RDWR, "anon_inode:[eventpoll]")
}

func changeEpoll(p *Task, c *Call, e *vfs.Epoll) (uintptr, error) {
	var event syscall.EpollEvent
	if c.int(1) != syscall.EPOLL_CTL_DEL {
		event = load[syscall.EpollEvent](c, 3)
	}
	o, err := p.Files.Get(c.int(2))
	if err != nil {
		return 0, err
	}
	return 0, e.Change(c.int(1), c.int(2), o, event)
}

func waitEpoll(p *Task, c *Call, e *vfs.Epoll) (_ uintptr, err error) {
	most := c.int(2)
	if most <= 0 {
		return 0, syscall.EINVAL
	}
	until := deadline(c.int(3))
	if c.Trap == sysEpollPwait2 {
		if until, err = deadlineOf(optional[syscall.Timespec](c, 3)); err != nil {
			return 0, err
		}
	}
	const size = int(unsafe.Sizeof(syscall.EpollEvent{}))
	b := c.buffer(1, uintptr(most*size))
	n, err := e.Await(memory.Slice[syscall.EpollEvent](b), until)
	c.put(1, b[:n*size])
	return uintptr(n), err
}

// sysEpollPwait2 is the same on all processors.
const sysEpollPwait2 = 441
