//go:build linux

package native

import (
	"fmt"
	"math"
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A futexKey is the same for all threads that mean one word of memory.
type futexKey struct {
	object any // a space, or what is shared
	offset uint64
}

// A futexWaiter is a thread that waits at a futex.
type futexWaiter struct {
	key    futexKey
	bits   uint32
	thread *Thread
	woken  bool
}

func (t *Thread) futexAt(address uint64, private bool) futexKey {
	if a := t.space.at(address); !private && a != nil && a.shared != nil {
		return futexKey{a.shared, address - a.start + a.offset}
	}
	return futexKey{t.space, address}
}

// wake wakes the threads that have waited longest, and returns how many.
func (s *System) wake(key futexKey, most int, bits uint32) (n uintptr) {
	s.futexes = slices.DeleteFunc(s.futexes, func(w *futexWaiter) bool {
		if int(n) < most && w.key == key && w.bits&bits != 0 && !w.thread.ended() {
			w.woken, w.thread.activity.stops = true, 0
			w.thread.interrupt.Ring()
			n++
		}
		return w.woken
	})
	return n
}

func futex(t *Thread, a arguments) (uintptr, error) {
	op, private := a.int(1)&^(_FUTEX_PRIVATE_FLAG|_FUTEX_CLOCK_REALTIME), a[1]&_FUTEX_PRIVATE_FLAG != 0
	s, key, bits := t.system, t.futexAt(a.word(0), private), uint32(_FUTEX_BITSET_MATCH_ANY)
	if op == _FUTEX_WAIT_BITSET || op == _FUTEX_WAKE_BITSET {
		bits = uint32(a[5])
	}
	if a[0]%4 != 0 || bits == 0 {
		return 0, syscall.EINVAL
	}
	switch op {
	case _FUTEX_WAIT, _FUTEX_WAIT_BITSET:
		return 0, t.awaitFutex(&futexWaiter{key: key, bits: bits, thread: t}, a, op == _FUTEX_WAIT_BITSET)
	case _FUTEX_WAKE, _FUTEX_WAKE_BITSET:
		return s.wake(key, max(a.int(2), 1), bits), nil
	case _FUTEX_LOCK_PI, _FUTEX_LOCK_PI2, _FUTEX_TRYLOCK_PI:
		return 0, t.lockFutex(key, op, a)
	case _FUTEX_UNLOCK_PI:
		if int(get[uint32](t, a.word(0))&_FUTEX_TID_MASK) != t.id {
			return 0, syscall.EPERM
		}
		put(t, a.word(0), uint32(0))
		s.wake(key, math.MaxInt, _FUTEX_BITSET_MATCH_ANY)
		return 0, nil
	case _FUTEX_REQUEUE, _FUTEX_CMP_REQUEUE:
		if op == _FUTEX_CMP_REQUEUE && get[uint32](t, a.word(0)) != uint32(a[5]) {
			return 0, syscall.EAGAIN
		}
		n, left := s.wake(key, a.int(2), bits), a.int(3)
		for _, w := range s.futexes {
			if w.key == key && left > 0 {
				w.key, left, n = t.futexAt(a.word(4), private), left-1, n+1
			}
		}
		return n, nil
	case _FUTEX_WAKE_OP:
		holds, err := t.changeWord(a.word(4), uint32(a[5]))
		if err != nil {
			return 0, err
		}
		n := s.wake(key, max(a.int(2), 1), bits)
		if holds {
			n += s.wake(t.futexAt(a.word(4), private), max(a.int(3), 1), bits)
		}
		return n, nil
	}
	return t.refuse(syscall.ENOSYS, fmt.Sprintf("operation %d of futex", op))
}

// lockFutex makes the thread the owner of a futex. Threads have no priorities, so all that wait try again.
func (t *Thread) lockFutex(key futexKey, op int, a arguments) error {
	if op == _FUTEX_LOCK_PI {
		a[1] |= _FUTEX_CLOCK_REALTIME
	}
	for {
		word := get[uint32](t, a.word(0))
		owner := int(word & _FUTEX_TID_MASK)
		switch {
		case owner == 0:
			put(t, a.word(0), word|uint32(t.id))
			return nil
		case owner == t.id:
			return syscall.EDEADLK
		case !slices.ContainsFunc(t.system.programs(), func(p *program) bool { return p.find(owner) != nil }):
			return syscall.ESRCH
		case op == _FUTEX_TRYLOCK_PI:
			return syscall.EAGAIN
		}
		a[2] = uintptr(word | _FUTEX_WAITERS)
		put(t, a.word(0), uint32(a[2]))
		w := &futexWaiter{key: key, bits: _FUTEX_BITSET_MATCH_ANY, thread: t}
		if err := t.awaitFutex(w, a, true); err != nil {
			return err
		}
	}
}

func (t *Thread) awaitFutex(w *futexWaiter, a arguments, absolute bool) error {
	clock, end := process.ClockMonotonic, time.Duration(0)
	if a[3] != 0 {
		var valid bool
		if end, valid = vfs.Span(get[syscall.Timespec](t, a.word(3))); !valid {
			return syscall.EINVAL
		}
		if !absolute {
			end += t.Now(clock)
		} else if a[1]&_FUTEX_CLOCK_REALTIME != 0 {
			clock = process.ClockRealtime
		}
	}
	if get[uint32](t, a.word(0)) != uint32(a[2]) {
		return syscall.EAGAIN
	}
	if inode, isFile := w.key.object.(uint64); isFile && t.FS.MappedElsewhere(inode) {
		_, err := t.refuse(syscall.ENOSYS, "waiting at a futex in a file that another service has mapped")
		return err
	}
	s := t.system
	s.futexes = append(s.futexes, w)
	defer func() { s.futexes = slices.DeleteFunc(s.futexes, func(o *futexWaiter) bool { return o == w }) }()
	for {
		var until time.Time
		if a[3] != 0 {
			left := t.Until(clock, end)
			if clock == process.ClockRealtime { // it may jump
				left = min(left, time.Second)
			}
			until = time.Now().Add(left)
		}
		switch err := t.interrupt.Await(func() bool { return w.woken }, until); {
		case w.woken: // also while the timer was stopped
			return nil
		case err != syscall.ETIMEDOUT || t.Until(clock, end) <= 0:
			return err
		}
	}
}

// changeWord does the operation that FUTEX_WAKE_OP encodes. It reports whether the old value meets the condition.
func (t *Thread) changeWord(at uint64, code uint32) (bool, error) {
	op, comparison := code>>28, code>>24&15
	operand, bound := int32(code<<8)>>20, int32(code<<20)>>20
	if op&_FUTEX_OP_OPARG_SHIFT != 0 {
		op, operand = op&^_FUTEX_OP_OPARG_SHIFT, 1<<(operand&31)
	}
	old := get[int32](t, at)
	values := [...]int32{operand, old + operand, old | operand, old &^ operand, old ^ operand}
	conditions := [...]bool{old == bound, old != bound, old < bound, old <= bound, old > bound, old >= bound}
	if int(op) >= len(values) || int(comparison) >= len(conditions) {
		return false, syscall.ENOSYS
	}
	put(t, at, values[op])
	return conditions[comparison], nil
}

func setRobustList(t *Thread, a arguments) (uintptr, error) {
	t.robustList = a.word(0)
	return 0, nil
}

// abandonFutexes marks the robust mutexes that a thread holds at its end; see set_robust_list(2).
func (t *Thread) abandonFutexes() {
	var head struct{ first, offset, changing uint64 }
	if t.robustList == 0 || t.thread.Read(t.robustList, bytesOf(&head)) != nil {
		return
	}
	abandon := func(entry uint64) {
		var word uint32
		at := entry&^1 + head.offset
		if t.thread.Read(at, bytesOf(&word)) != nil {
			return
		}
		if int(word&_FUTEX_TID_MASK) == t.id {
			word = word&_FUTEX_WAITERS | _FUTEX_OWNER_DIED
			_ = t.thread.Write(at, bytesOf(&word)) // then nobody else can use it either
		}
		if word&_FUTEX_TID_MASK == 0 { // the thread may also have unlocked it, and woken nobody yet
			t.system.wake(t.futexAt(at, false), 1, _FUTEX_BITSET_MATCH_ANY)
			t.system.wake(t.futexAt(at, true), 1, _FUTEX_BITSET_MATCH_ANY)
		}
	}
	for entry, n := head.first, 0; entry != t.robustList && n < _ROBUST_LIST_LIMIT; n++ {
		if abandon(entry); t.thread.Read(entry&^1, bytesOf(&entry)) != nil {
			break
		}
	}
	if head.changing != 0 {
		abandon(head.changing)
	}
}
