//go:build linux && (amd64 || arm64)

package stub

import (
	"errors"
	"slices"
	"syscall"
	"time"
	"unsafe"
)

// A Keeper has the real processes of one machine. One goroutine at a time may use it, and its threads.
//
// The keeper's process waits for children to die, and reports once in each Tick. So the supervisor never
// waits for ever, and needs neither a timer nor a thread of its own.
type Keeper struct {
	// Ticked, unless it is nil, is called for each tick that the supervisor waits.
	Ticked func()

	shared   *shared
	listener listener
	pidfd    int // of its process, if the listener would not tell of its death
	self     *Thread
	reaping  bool       // its last command was wait4
	children []*process // that it has not reaped
	early    []notification
	received notification
	slots    int // that were ever used
	free     []*slot

	memoryFile *memoryFile // nil unless process_vm_readv is refused

	starter   int  // the id of the process that has started it; 0 until it has been in a snapshot
	inherited bool // it belongs to the snapshot of which this process is a branch
}

// Tick is the real time between two reports of a keeper.
const Tick = 50 * time.Millisecond

// giveUp is after how many ticks a process counts as dead that owes the result of a command.
const giveUp = int(time.Minute / Tick)

// A process is a real one.
type process struct {
	pid     int
	threads []*Thread
	dead    bool
	status  syscall.WaitStatus // if it has died by itself

	sharesSpace bool // it runs in the memory of another process, as after vfork
	advised     bool // see Thread.AdvisesFork

	mappings []mapping // nil until a memoryFile needs them, and again when they have changed
}

// Clock returns what the vDSO of all processes shows.
func (k *Keeper) Clock() *Clock { return &k.shared.clock }

// newThread returns nil if there is no slot for it.
func (k *Keeper) newThread(p *process, tid int) *Thread {
	t := &Thread{keeper: k, process: p, tid: tid}
	switch last := len(k.free) - 1; {
	case last >= 0:
		t.slot, k.free = k.free[last], k.free[:last]
	case k.slots < len(k.shared.slots):
		t.slot = &k.shared.slots[k.slots]
		k.slots++
	default:
		return nil
	}
	p.threads = append(p.threads, t)
	return t
}

// await waits until a thread has made a call, or has died. It reports false when the thread has taken so many
// ticks by a stopwatch, unless that is 0.
func (k *Keeper) await(t *Thread, patience int) bool {
	var watch stopwatch
	return k.awaitUntil(t, func() bool { return patience > 0 && watch.tick(t) >= time.Duration(patience)*Tick })
}

// awaitUntil is like await, but asks at each tick whether to give up.
func (k *Keeper) awaitUntil(t *Thread, enough func() bool) bool {
	n := &k.received
	ticks, silent := 0, t == k.self || k.self.waits // a keeper that is borrowed does not tick
	for !t.waits && !t.process.dead {
		switch err := k.listener.receive(n, k.pidfd, ticks > 0 || silent); {
		case err != nil:
			k.self.process.dead, t.process.dead, t.process.status = true, true, syscall.WaitStatus(syscall.SIGKILL)
		case int(n.tid) == t.tid:
			t.call, t.waits = *n, true
		case int(n.tid) != k.self.tid: // a new thread can be faster than its parent
			k.early = append(k.early, *n)
		default:
			k.self.call, k.self.waits = *n, true
			if !k.keep() {
				continue
			}
			if k.Ticked != nil {
				k.Ticked()
			}
			if ticks++; enough() {
				return false
			}
		}
	}
	return true
}

// keep gives the keeper's process its next command. It reports whether a tick has passed.
func (k *Keeper) keep() (ticked bool) {
	k.noteDeath()
	if result := int(k.self.call.args[0]); result > 0 {
		k.reap()
		return false
	}
	s := k.shared
	ticked, k.reaping = !k.reaping, false
	k.self.order(syscall.SYS_RT_SIGTIMEDWAIT, remote(s, &s.signals), 0, remote(s, &s.tick), 8)
	return ticked
}

// reap has the keeper's process look for a child that has died.
func (k *Keeper) reap() {
	k.reaping = true
	k.self.order(syscall.SYS_WAIT4, ^uintptr(0), remote(k.shared, &k.shared.status), syscall.WNOHANG|syscall.WALL)
}

// noteDeath looks at the result of the keeper's last command.
func (k *Keeper) noteDeath() {
	pid := int(k.self.call.args[0])
	i := slices.IndexFunc(k.children, func(p *process) bool { return p.pid == pid })
	if !k.reaping || i < 0 {
		return
	}
	p := k.children[i]
	p.dead, p.status = true, k.shared.status
	k.remove(p)
}

// remove forgets a child that is gone.
func (k *Keeper) remove(p *process) {
	for _, t := range p.threads {
		k.free = append(k.free, t.slot)
	}
	p.threads = nil
	k.children = slices.DeleteFunc(k.children, func(other *process) bool { return other == p })
}

// borrow has the keeper's process wait for a command. The caller ends with reap.
func (k *Keeper) borrow() {
	if !k.self.waits && !k.self.process.dead {
		syscall.Kill(k.self.tid, syscall.SIGCHLD)
		k.await(k.self, 0)
		k.noteDeath()
	}
}

// Spawn returns the thread of a new process, whose memory is empty and whose registers are 0.
func (k *Keeper) Spawn() (*Thread, error) {
	k.borrow()
	defer k.reap()
	t, err := k.self.clone(uintptr(syscall.SIGCHLD), 0)
	if err == nil {
		t.frame = (*Frame)(unsafe.Pointer(&t.slot.stack))
		t.frame.reset()
	}
	return t, err
}

// Close kills all processes, and waits until they are gone.
func (k *Keeper) Close() {
	k.unregister()
	if k.inherited {
		k.handBack()
	} else if k.self != nil {
		for _, p := range k.children {
			p.kill()
		}
		if k.listener != 0 { // orphans would stay for ever in a container whose first process reaps none
			k.borrow()
			for err := error(nil); err == nil; {
				_, err = k.self.Call(syscall.SYS_WAIT4, ^uintptr(0), 0, syscall.WALL)
			}
		}
		syscall.Kill(-k.self.tid, syscall.SIGKILL)
		for {
			if _, err := syscall.Wait4(k.self.tid, nil, 0, nil); !errors.Is(err, syscall.EINTR) {
				break
			}
		}
		k.self.process.dead = true
	}
	if k.listener != 0 {
		syscall.Close(int(k.listener))
	}
	k.memoryFile.close()
	if k.pidfd != 0 {
		syscall.Close(k.pidfd)
	}
	if k.shared != nil {
		syscall.RawSyscall(syscall.SYS_MUNMAP, uintptr(unsafe.Pointer(k.shared)), sharedSize, 0)
	}
	*k = Keeper{}
}

func (p *process) kill() {
	if !p.dead {
		p.dead = true
		syscall.Kill(p.pid, syscall.SIGKILL)
	}
}
