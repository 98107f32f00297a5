//go:build linux

package machine

import (
	"slices"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/turn"
)

// An epoll is a set of files that are waited for together.
//
// As on Linux, a file joins a queue when something happens to it, and epoll_wait asks only the files
// in that queue. A level-triggered one that is ready joins it again at the end. So calls go round the
// ready files.
type epoll struct {
	gate
	p *Process

	state  turn.Lock
	set    map[interestKey]*interest
	nested []*interest // those of the set that are sets themselves
	queue  []*interest
	sweep  int // the size of the set at which closed files are next looked for
}

// An interestKey is what epoll knows a file by.
type interestKey struct {
	fd   int
	open *open
}

// An interest is one file of the set.
type interest struct {
	interestKey
	asked  hooks.Events // with the flags
	data   [2]int32
	queued bool
	off    bool // it was removed, or has fired its one shot
	end    func()
}

const (
	epollExclusive hooks.Events = 1 << 28
	epollWakeUp    hooks.Events = 1 << 29 // keeps a machine from suspending, which none does
	epollOneShot   hooks.Events = 1 << 30
	epollEdge      hooks.Events = 1 << 31
)

func makeEpoll(p *Process, c *call) (uintptr, error) {
	flags := c.int(0)
	if c.trap != syscall.SYS_EPOLL_CREATE1 { // the argument is a size
		if flags <= 0 {
			return 0, syscall.EINVAL
		}
		flags = 0
	}
	if flags&^syscall.O_CLOEXEC != 0 {
		return 0, syscall.EINVAL
	}
	e := &epoll{p: p, set: make(map[interestKey]*interest)}
	e.ready = func(write bool) bool {
		e.state.Lock()
		queue := slices.Clone(e.queue)
		e.state.Unlock()
		return !write && slices.ContainsFunc(queue, func(i *interest) bool { return e.ask(i) != 0 })
	}
	return p.open(e, flags|syscall.O_RDWR, "anon_inode:[eventpoll]")
}

func (e *epoll) read([]byte) (int, error)  { return 0, syscall.EINVAL }
func (e *epoll) write([]byte) (int, error) { return 0, syscall.EINVAL }

func (e *epoll) close() { e.remove(func(*interest) bool { return true }) }

// remove takes files out of the set.
func (e *epoll) remove(which func(*interest) bool) {
	var all []*interest
	e.state.Lock()
	for _, i := range e.set { // the order has no effect
		if which(i) {
			all = append(all, i)
		}
	}
	e.state.Unlock()
	for _, i := range all {
		e.forget(i)
	}
}

func (e *epoll) forget(i *interest) {
	i.end()
	e.state.Lock()
	defer e.state.Unlock()
	i.off = true
	delete(e.set, i.interestKey)
	e.nested = slices.DeleteFunc(slices.Clone(e.nested), func(o *interest) bool { return o == i })
}

// closed reports whether a file has lost its last descriptor. Linux then takes it out of all sets.
func (e *epoll) closed(i *interest) bool {
	e.p.mu.Lock()
	defer e.p.mu.Unlock()
	return i.open.users == 0
}

// ask returns what is to be reported of a file.
func (e *epoll) ask(i *interest) hooks.Events {
	e.state.Lock()
	asked, off := i.asked, i.off
	e.state.Unlock()
	if off || e.closed(i) {
		return 0
	}
	return i.open.events(asked)
}

// notice puts a file in the queue, if something has happened that is asked for.
func (e *epoll) notice(i *interest, what hooks.Events) {
	e.state.Lock()
	wanted := !i.off && withSynonyms(what)&(i.asked|hooks.Failed|hooks.HungUp) != 0
	if wanted && !i.queued {
		i.queued, e.queue = true, append(e.queue, i)
	}
	e.state.Unlock()
	if wanted {
		e.announce(hooks.Readable)
	}
}

// contains reports whether another set is in this one, at any depth.
func (e *epoll) contains(other *epoll) bool {
	e.state.Lock()
	nested := e.nested
	e.state.Unlock()
	return slices.ContainsFunc(nested, func(i *interest) bool {
		inner := i.open.file.(*epoll)
		return inner == other || inner.contains(other)
	})
}

func changeEpoll(p *Process, c *call, e *epoll) (uintptr, error) {
	op, event := c.int(1), as[syscall.EpollEvent](c, 3)
	var asked hooks.Events
	if op != syscall.EPOLL_CTL_DEL {
		if event == nil {
			return 0, syscall.EFAULT
		}
		asked = hooks.Events(event.Events)
	}
	o, err := p.file(c.int(2))
	if err != nil {
		return 0, err
	}
	if _, ok := o.file.(waiter); !ok {
		return 0, syscall.EPERM
	}
	key := interestKey{c.int(2), o}
	e.state.Lock()
	i := e.set[key]
	e.state.Unlock()
	inner, _ := o.file.(*epoll)
	// EPOLLEXCLUSIVE promises to wake one set or more. All are woken.
	const withExclusive = epollExclusive | epollWakeUp | epollEdge |
		hooks.Readable | hooks.Writable | hooks.Failed | hooks.HungUp
	switch exclusive := asked&epollExclusive != 0; {
	case inner == e, op < syscall.EPOLL_CTL_ADD || op > syscall.EPOLL_CTL_MOD:
		return 0, syscall.EINVAL
	case exclusive && (op == syscall.EPOLL_CTL_MOD || inner != nil || asked&^withExclusive != 0):
		return 0, syscall.EINVAL
	case op == syscall.EPOLL_CTL_ADD && inner != nil && inner.contains(e):
		return 0, syscall.ELOOP
	case op == syscall.EPOLL_CTL_ADD && i != nil:
		return 0, syscall.EEXIST
	case op == syscall.EPOLL_CTL_ADD:
		i = e.add(key)
	case i == nil:
		return 0, syscall.ENOENT
	case op == syscall.EPOLL_CTL_DEL:
		e.forget(i)
		return 0, nil
	case i.asked&epollExclusive != 0:
		return 0, syscall.EINVAL
	}
	e.state.Lock()
	i.asked, i.data, i.off = asked, [2]int32{event.Fd, event.Pad}, false
	e.state.Unlock()
	if e.ask(i) != 0 {
		e.notice(i, hooks.AnyEvent)
	}
	return 0, nil
}

// add puts a file in the set. Nothing is asked of it yet.
func (e *epoll) add(key interestKey) *interest {
	i := &interest{interestKey: key, off: true}
	i.end = key.open.watch(func(what hooks.Events) { e.notice(i, what) })
	e.state.Lock()
	e.set[key] = i
	if _, ok := key.open.file.(*epoll); ok {
		e.nested = append(slices.Clip(e.nested), i)
	}
	grown := len(e.set) > e.sweep
	e.state.Unlock()
	if grown {
		e.remove(e.closed)
		e.state.Lock()
		e.sweep = 2*len(e.set) + 16
		e.state.Unlock()
	}
	return i
}

func waitEpoll(p *Process, c *call, e *epoll) (_ uintptr, err error) {
	most := c.int(2)
	if most <= 0 {
		return 0, syscall.EINVAL
	}
	until := deadline(c.int(3))
	if c.trap == sysEpollPwait2 {
		if until, err = deadlineOf(as[syscall.Timespec](c, 3)); err != nil {
			return 0, err
		}
	}
	for {
		changes, _ := e.next(false)
		n := e.collect(unsafe.Slice(as[syscall.EpollEvent](c, 1), most))
		if n > 0 || !waitFor(changes, until) {
			return uintptr(n), nil
		}
	}
}

// sysEpollPwait2 is the same on all processors.
const sysEpollPwait2 = 441

// collect reports files from the front of the queue, and returns how many.
func (e *epoll) collect(to []syscall.EpollEvent) (n int) {
	e.state.Lock()
	defer e.state.Unlock()
	for left := len(e.queue); left > 0 && n < len(to) && len(e.queue) > 0; left-- {
		i := e.queue[0]
		e.queue, i.queued = e.queue[1:], false
		e.state.Unlock() // files ring their bells with their own lock held
		got := e.ask(i)
		e.state.Lock()
		if got == 0 {
			continue
		}
		to[n] = syscall.EpollEvent{Events: uint32(got), Fd: i.data[0], Pad: i.data[1]}
		n++
		if i.off = i.asked&epollOneShot != 0; !i.off && i.asked&epollEdge == 0 && !i.queued {
			i.queued, e.queue = true, append(e.queue, i)
		}
	}
	return n
}
