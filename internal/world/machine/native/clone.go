//go:build linux

package native

import (
	"fmt"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// The flags of clone that come in groups.
const (
	ofThreads = syscall.CLONE_THREAD | syscall.CLONE_SIGHAND | syscall.CLONE_FILES | syscall.CLONE_FS
	optional  = syscall.CLONE_VM | syscall.CLONE_VFORK | syscall.CLONE_SETTLS | syscall.CLONE_SYSVSEM |
		syscall.CLONE_PARENT_SETTID | syscall.CLONE_CHILD_SETTID | syscall.CLONE_CHILD_CLEARTID | syscall.CLONE_DETACHED
)

func clone(t *Thread, a arguments) (uintptr, error) {
	flags, stack, parentID, childID := a[0], a.word(1), a.word(2), a.word(childIDArgument)
	group := flags &^ (optional | _CSIGNAL)
	if group != 0 && (group != ofThreads || flags&syscall.CLONE_VM == 0) {
		return t.refuse(syscall.EINVAL, fmt.Sprintf("clone with the flags %#x", flags))
	}
	if t.system.tooManyFor(t) {
		return 0, syscall.EAGAIN
	}
	real, err := t.thread.Clone(flags, a[tlsArgument])
	if err != nil {
		return 0, err
	}
	var c *Thread
	if group == ofThreads {
		c = t.newThread(t.Machine.NewID())
	} else {
		p := t.fork(flags&syscall.CLONE_VM != 0)
		c = p.newThread(p.Pid)
	}
	c.thread, c.blocked, c.trapping, c.affinity = real, t.blocked, t.trapping, t.affinity
	if flags&syscall.CLONE_VM == 0 {
		c.Mappings.Inherit(&t.Mappings, &c.memory)
	}
	if flags&(syscall.CLONE_VM|syscall.CLONE_VFORK) != syscall.CLONE_VM {
		c.altStack = t.altStack
	}
	if real.SetResult(0); stack != 0 {
		real.Registers().SP = stack
	}
	// Linux ignores bad addresses here.
	id := int32(c.id)
	if flags&syscall.CLONE_PARENT_SETTID != 0 {
		_ = t.thread.Write(parentID, bytesOf(&id))
	}
	if flags&syscall.CLONE_CHILD_SETTID != 0 {
		_ = real.Write(childID, bytesOf(&id))
	}
	if flags&syscall.CLONE_CHILD_CLEARTID != 0 {
		c.clearID = childID
	}
	if flags&syscall.CLONE_VFORK != 0 && group == 0 {
		c.waiting = t
	}
	go c.run()
	t.awaitDeaf(func() bool { return c.waiting != t })
	return uintptr(id), nil
}

// tooManyFor reports whether RLIMIT_NPROC forbids a thread to start another. It counts all threads of the user.
func (s *System) tooManyFor(t *Thread) bool {
	limit, count := t.Limit(_RLIMIT_NPROC).Cur, uint64(0)
	if limit == process.Unlimited {
		return false
	}
	for _, p := range s.programs() {
		count += uint64(len(p.threads))
	}
	return count >= limit
}

// fork returns a child without threads.
func (p *program) fork(sameMemory bool) *program {
	c := p.system.newProgram(p.NewChild(p.Machine.NewID()))
	c.Files.Inherit(p.Files)
	c.space, c.name, c.path, c.real, c.args, c.env = p.space, p.name, p.path, p.real, p.args, p.env
	c.actions, c.signalFiles = p.actions, slices.Clone(p.signalFiles)
	if !sameMemory {
		c.space = p.space.fork()
	}
	return c
}

func exitGroup(t *Thread, a arguments) (uintptr, error) {
	t.exit(a.int(0) & 0xff)
	return 0, nil
}

func exit(t *Thread, a arguments) (uintptr, error) {
	if len(t.threads) == 1 {
		return exitGroup(t, a)
	}
	t.abandonFutexes()
	if t.clearID != 0 && t.thread.Write(t.clearID, make([]byte, 4)) == nil { // that is what pthread_join waits for
		t.system.wake(t.futexAt(t.clearID, false), 1, _FUTEX_BITSET_MATCH_ANY)
	}
	t.thread.Exit()
	delete(t.usage.threads, t.id)
	t.gone, t.threads = true, slices.DeleteFunc(t.threads, func(o *Thread) bool { return o == t })
	t.ring() // another thread takes its share of the signals
	return 0, nil
}

func gettid(t *Thread, _ arguments) (uintptr, error) { return uintptr(t.id), nil }

func setTidAddress(t *Thread, a arguments) (uintptr, error) {
	t.clearID = a.word(0)
	return uintptr(t.id), nil
}

// personality accepts what is so anyway.
func personality(t *Thread, a arguments) (uintptr, error) {
	const ask = -1 // only reads the personality
	if want := a.int(0); want != ask && want&^_ADDR_NO_RANDOMIZE != 0 {
		return t.refuse(syscall.EINVAL, fmt.Sprintf("the personality %#x", want))
	}
	return _ADDR_NO_RANDOMIZE, nil
}
