//go:build linux

package native

import (
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A semaphoreSet is one of System V; see sysvipc(7).
type semaphoreSet struct {
	key      int
	mode     uint32
	values   []uint16
	last     []int // the process that has changed each
	undo     map[*program][]int
	waiters  []*semaphoreWaiter // oldest first
	operated int64              // when, in seconds
	removed  bool
}

// A semaphoreStep is a struct sembuf.
type semaphoreStep struct {
	index         uint16
	change, flags int16
}

// A semaphoreWaiter is a call of semop.
type semaphoreWaiter struct {
	thread  *Thread
	steps   []semaphoreStep
	blocked semaphoreStep
	done    bool
	err     error
}

// ipcPermissions is a struct ipc_perm.
type ipcPermissions [12]uint32

const ipcMode = 5 // its place there

func (p *program) permissionsOf(key int, mode uint32) ipcPermissions {
	user, group := p.Is().User.Effective, p.Is().Group.Effective
	return ipcPermissions{uint32(key), user, group, user, group, mode}
}

func semget(t *Thread, a arguments) (uintptr, error) {
	s, key, count, flags := t.system, a.int(0), a.int(1), a.int(2)
	i := slices.IndexFunc(s.semaphores, func(g *semaphoreSet) bool { return !g.removed && g.key == key })
	switch found := i >= 0 && key != _IPC_PRIVATE; {
	case count < 0 || count > _SEMMSL:
		return 0, syscall.EINVAL
	case found && flags&_IPC_CREAT != 0 && flags&_IPC_EXCL != 0:
		return 0, syscall.EEXIST
	case found && count <= len(s.semaphores[i].values):
		return uintptr(i + 1), nil
	case !found && key != _IPC_PRIVATE && flags&_IPC_CREAT == 0:
		return 0, syscall.ENOENT
	case found || count == 0:
		return 0, syscall.EINVAL
	}
	s.semaphores = append(s.semaphores, &semaphoreSet{
		key: key, mode: uint32(flags & 0o777), values: make([]uint16, count), last: make([]int, count),
		undo: make(map[*program][]int),
	})
	return uintptr(len(s.semaphores)), nil
}

// onSemaphores returns the handler of a call whose first argument is the id of a set.
func onSemaphores(f func(t *Thread, a arguments, g *semaphoreSet) (uintptr, error)) handler {
	return func(t *Thread, a arguments) (uintptr, error) {
		if all, id := t.system.semaphores, a.int(0); id >= 1 && id <= len(all) && !all[id-1].removed {
			return f(t, a, all[id-1])
		}
		return 0, syscall.EINVAL
	}
}

// try takes all steps of a call, or none. It reports whether the call is over.
func (g *semaphoreSet) try(w *semaphoreWaiter) bool {
	values := slices.Clone(g.values)
	for _, s := range w.steps {
		switch next := int(values[s.index]) + int(s.change); {
		case next > _SEMVMX:
			w.err = syscall.ERANGE
		case next >= 0 && (s.change != 0 || next == 0):
			values[s.index] = uint16(next)
			continue
		case s.flags&_IPC_NOWAIT != 0:
			w.err = syscall.EAGAIN
		}
		w.blocked, w.done = s, w.err != nil
		return w.done
	}
	p := w.thread.program
	for _, s := range w.steps {
		if g.last[s.index] = p.Pid; s.flags&_SEM_UNDO != 0 {
			if g.undo[p] == nil {
				g.undo[p] = make([]int, len(values))
			}
			g.undo[p][s.index] -= int(s.change)
		}
	}
	g.values, w.done = values, true
	return true
}

// changed ends the calls that can go on. Each may let an older one go on.
func (g *semaphoreSet) changed() {
	for {
		i := slices.IndexFunc(g.waiters, func(w *semaphoreWaiter) bool { return !w.thread.ended() && g.try(w) })
		if i < 0 {
			return
		}
		g.waiters[i].thread.interrupt.Ring()
		g.waiters = slices.Delete(g.waiters, i, i+1)
	}
}

// semop answers semop and semtimedop.
func semop(t *Thread, a arguments, g *semaphoreSet) (uintptr, error) {
	const stepSize = 6
	switch count := uint32(a[2]); {
	case count == 0:
		return 0, syscall.EINVAL
	case count > _SEMOPM:
		return 0, syscall.E2BIG
	}
	w := &semaphoreWaiter{thread: t, steps: make([]semaphoreStep, a.int(2))}
	for i := range w.steps {
		if w.steps[i] = get[semaphoreStep](t, a.word(1)+uint64(i)*stepSize); int(w.steps[i].index) >= len(g.values) {
			return 0, syscall.EFBIG
		}
	}
	var until time.Time
	if t.call.Trap == syscall.SYS_SEMTIMEDOP && a[3] != 0 {
		d, valid := vfs.Span(get[syscall.Timespec](t, a.word(3)))
		if !valid {
			return 0, syscall.EINVAL
		}
		until = time.Now().Add(d)
	}
	if g.try(w) {
		g.changed()
	} else {
		g.waiters = append(g.waiters, w)
	}
	err := t.interrupt.Await(func() bool { return w.done || g.removed }, until)
	g.waiters = slices.DeleteFunc(g.waiters, func(o *semaphoreWaiter) bool { return o == w })
	switch {
	case w.done:
		g.operated = time.Now().Unix()
		return 0, w.err
	case g.removed:
		return 0, syscall.EIDRM
	case err == syscall.ETIMEDOUT:
		return 0, syscall.EAGAIN
	}
	return 0, err
}

// undoSemaphores takes back what a process that ends has changed with SEM_UNDO.
func (p *program) undoSemaphores() {
	for _, g := range p.system.semaphores {
		if changes := g.undo[p]; changes != nil && !g.removed {
			for i, change := range changes {
				g.values[i] = uint16(min(max(int(g.values[i])+change, 0), _SEMVMX))
			}
			delete(g.undo, p)
			g.changed()
		}
	}
}

// set gives semaphores values, from an index on.
func (g *semaphoreSet) set(pid, from int, values ...int) error {
	if slices.Min(values) < 0 || slices.Max(values) > _SEMVMX {
		return syscall.ERANGE
	}
	for i, v := range values {
		g.values[from+i], g.last[from+i] = uint16(v), pid
	}
	for _, changes := range g.undo { // the order has no effect
		clear(changes[from : from+len(values)])
	}
	g.changed()
	return nil
}

func semctl(t *Thread, a arguments, g *semaphoreSet) (uintptr, error) {
	i, command, at := a.int(1), a.int(2)&^_IPC_64, a.word(3)
	if command >= _GETPID && command <= _SETVAL && command != _GETALL && (i < 0 || i >= len(g.values)) {
		return 0, syscall.EINVAL
	}
	switch command {
	case _IPC_RMID:
		g.removed = true
		for _, w := range g.waiters {
			w.thread.interrupt.Ring()
		}
	case _IPC_SET:
		g.mode = get[ipcPermissions](t, at)[ipcMode] & 0o777
	case _IPC_STAT:
		put(t, at, struct { // semid_ds
			permissions ipcPermissions
			times       semaphoreTimes
			count       [3]int
		}{t.permissionsOf(g.key, g.mode), semaphoreTimes{g.operated}, [3]int{len(g.values)}})
	case _GETPID:
		return uintptr(g.last[i]), nil
	case _GETVAL:
		return uintptr(g.values[i]), nil
	case _GETALL:
		for i, v := range g.values {
			put(t, at+2*uint64(i), v)
		}
	case _GETNCNT, _GETZCNT:
		n := 0
		for _, w := range g.waiters {
			n += vfs.Bit(int(w.blocked.index) == i && (w.blocked.change == 0) == (command == _GETZCNT))
		}
		return uintptr(n), nil
	case _SETVAL:
		return 0, g.set(t.Pid, i, a.int(3))
	case _SETALL:
		values := make([]int, len(g.values))
		for i := range values {
			values[i] = int(get[uint16](t, at+2*uint64(i)))
		}
		return 0, g.set(t.Pid, 0, values...)
	default:
		return t.refuse(syscall.EINVAL, fmt.Sprintf("command %d of semctl", command))
	}
	return 0, nil
}
