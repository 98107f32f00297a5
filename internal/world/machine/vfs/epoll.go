//go:build linux

package vfs

import (
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// An Epoll is a set of files that are waited for together.
//
// As on Linux, a file joins a queue when something happens to it, and epoll_wait asks only the files
// in that queue. A level-triggered one that is ready joins it again at the end. So calls go round the
// ready files.
type Epoll struct {
	gate

	state  turn.Lock
	set    map[interestKey]*interest
	nested []*interest // those of the set that are sets themselves
	queue  []*interest
	sweep  int // the size of the set at which closed files are next looked for
}

// An interestKey is what epoll knows a file by.
type interestKey struct {
	fd   int
	open *Open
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

// NewEpoll returns an empty set.
func NewEpoll() *Epoll {
	e := &Epoll{set: make(map[interestKey]*interest)}
	e.ready = func(write bool) bool {
		e.state.Lock()
		queue := slices.Clone(e.queue)
		e.state.Unlock()
		return !write && slices.ContainsFunc(queue, func(i *interest) bool { return e.ask(i) != 0 })
	}
	return e
}

func (e *Epoll) TryRead([]byte) (int, error)  { return 0, syscall.EINVAL }
func (e *Epoll) TryWrite([]byte) (int, error) { return 0, syscall.EINVAL }

func (e *Epoll) Release() { e.remove(func(*interest) bool { return true }) }

// remove takes files out of the set.
func (e *Epoll) remove(which func(*interest) bool) {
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

func (e *Epoll) forget(i *interest) {
	i.end()
	e.state.Lock()
	defer e.state.Unlock()
	i.off = true
	delete(e.set, i.interestKey)
	e.nested = slices.DeleteFunc(slices.Clone(e.nested), func(o *interest) bool { return o == i })
}

// closed reports whether a file has lost its last descriptor. Linux then takes it out of all sets.
func (e *Epoll) closed(i *interest) bool { return i.open.users == 0 }

// ask returns what is to be reported of a file.
func (e *Epoll) ask(i *interest) hooks.Events {
	e.state.Lock()
	asked, off := i.asked, i.off
	e.state.Unlock()
	if off || e.closed(i) {
		return 0
	}
	return i.open.Events(asked)
}

// notice puts a file in the queue, if something has happened that is asked for.
func (e *Epoll) notice(i *interest, what hooks.Events) {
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
func (e *Epoll) contains(other *Epoll) bool {
	e.state.Lock()
	nested := e.nested
	e.state.Unlock()
	return slices.ContainsFunc(nested, func(i *interest) bool {
		inner := i.open.File.(*Epoll)
		return inner == other || inner.contains(other)
	})
}

// Change adds, changes or removes the file of a descriptor, as epoll_ctl does.
func (e *Epoll) Change(op, fd int, o *Open, event syscall.EpollEvent) error {
	if _, ok := o.File.(Waiter); !ok {
		return syscall.EPERM
	}
	key, asked := interestKey{fd, o}, hooks.Events(event.Events)
	e.state.Lock()
	i := e.set[key]
	e.state.Unlock()
	inner, _ := o.File.(*Epoll)
	// EPOLLEXCLUSIVE promises to wake one set or more. All are woken.
	const withExclusive = epollExclusive | epollWakeUp | epollEdge |
		hooks.Readable | hooks.Writable | hooks.Failed | hooks.HungUp
	switch exclusive := asked&epollExclusive != 0; {
	case inner == e, op < syscall.EPOLL_CTL_ADD || op > syscall.EPOLL_CTL_MOD:
		return syscall.EINVAL
	case exclusive && (op == syscall.EPOLL_CTL_MOD || inner != nil || asked&^withExclusive != 0):
		return syscall.EINVAL
	case op == syscall.EPOLL_CTL_ADD && inner != nil && inner.contains(e):
		return syscall.ELOOP
	case op == syscall.EPOLL_CTL_ADD && i != nil:
		return syscall.EEXIST
	case op == syscall.EPOLL_CTL_ADD:
		i = e.add(key)
	case i == nil:
		return syscall.ENOENT
	case op == syscall.EPOLL_CTL_DEL:
		e.forget(i)
		return nil
	case i.asked&epollExclusive != 0:
		return syscall.EINVAL
	}
	e.state.Lock()
	i.asked, i.data, i.off = asked, [2]int32{event.Fd, event.Pad}, false
	e.state.Unlock()
	if e.ask(i) != 0 {
		e.notice(i, hooks.AnyEvent)
	}
	return nil
}

// add puts a file in the set. Nothing is asked of it yet.
func (e *Epoll) add(key interestKey) *interest {
	i := &interest{interestKey: key, off: true}
	i.end = key.open.Watch(func(what hooks.Events) { e.notice(i, what) })
	e.state.Lock()
	e.set[key] = i
	if _, ok := key.open.File.(*Epoll); ok {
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

// Await reports the files that are ready, as soon as one is. The zero time is never.
func (e *Epoll) Await(to []syscall.EpollEvent, until time.Time) (int, error) {
	for {
		changes, _ := e.next(false)
		if n := e.collect(to); n > 0 {
			return n, nil
		}
		if err := WaitFor(changes, until); err == syscall.ETIMEDOUT {
			return 0, nil
		} else if err != nil {
			return 0, err
		}
	}
}

// collect reports files from the front of the queue, and returns how many.
func (e *Epoll) collect(to []syscall.EpollEvent) (n int) {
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
