//go:build linux && (amd64 || arm64)

package stub

import (
	"slices"
	"syscall"
	"time"
	"unsafe"
)

// A Thread is a real one. It waits for the supervisor, except during Run.
type Thread struct {
	keeper  *Keeper
	process *process
	tid     int
	slot    *slot

	waits  bool
	call   notification // in which it waits
	frame  *Frame       // nil unless it is in the agent
	result uintptr      // of the program's call, while there is no frame

	parked bool // its last stop was in a loop
	period int  // the instructions in a round of its last such loop; 0 if it has had none

	watched *writes // nil except during ComesBack
}

// A Stop is why a thread has stopped running.
type Stop struct {
	Why    Reason
	Trap   uintptr // of a call
	Args   [6]uintptr
	Signal syscall.Signal // of a fault, or of a death
	Code   int32          // of a fault
	Fault  uint64         // its address
}

// A Reason is a kind of Stop.
type Reason uint8

// The reasons.
const (
	Called  Reason = iota
	Foreign        // it has made a system call of another architecture
	Faulted
	Waits      // it is in a loop that only another thread or a signal can end
	StillWaits // nothing has happened in that loop since the last stop
	Spins      // it has run for too long
	Died       // somebody outside has killed its process
)

// Gone reports whether the thread's process has ended. Such a thread has no frame.
func (t *Thread) Gone() bool { return t.process.dead }

// SetResult sets what the call returns in which the thread has stopped.
func (t *Thread) SetResult(result uintptr) {
	if t.result = result; t.frame != nil && !t.Gone() {
		t.frame.setResult(uint64(result))
	}
}

// Run lets the thread run until it stops. It spins when it has computed or was blocked for so many ticks, unless
// that is 0. Writable returns the memory that the thread could change.
func (t *Thread) Run(patience int, writable func() []Range) Stop {
	// A thread that has waited in a loop before probably does so again, so it is looked at sooner.
	steps, nextLook := max(firstSteps, t.period), 3
	if t.period > 0 {
		nextLook = 1
	}
	if t.parked && !t.Gone() {
		if t.stillRound(t.period, writable()) != nil {
			return Stop{Why: StillWaits}
		}
		if t.parked = t.park(steps, writable); t.parked {
			return Stop{Why: Waits}
		}
	}
	var watch stopwatch
	late := false
	for !t.Gone() {
		t.resume()
		poked := !t.keeper.awaitUntil(t, func() bool {
			late = watch.tick(t) >= time.Duration(patience)*Tick && patience > 0
			return late || CanStep && watch.ticks >= nextLook
		})
		if poked {
			syscall.Tgkill(t.process.pid, t.tid, poke)
			t.settle()
		}
		if t.Gone() {
			break
		}
		if t.call.trap != ask {
			return Stop{Trap: uintptr(t.call.trap), Args: t.call.args}
		}
		if !t.findFrame() {
			break
		}
		switch f, sig := t.frame, syscall.Signal(t.frame.Info.Signal); {
		case sig == poke && poked:
			if f.hideInterruption(); late {
				steps = maxSteps
			}
			if t.parked = t.park(steps, writable); t.parked {
				return Stop{Why: Waits}
			} else if late && !t.Gone() {
				return Stop{Why: Spins}
			}
			steps, nextLook = min(2*steps, maxSteps), 2*watch.ticks
		case f.Info.Code <= 0: // a poke that came late, or a signal from outside
		case sig == syscall.SIGSEGV && t.watched != nil && t.watched.allow(uintptr(f.Info.Fields[0])):
		case sig != syscall.SIGSYS || f.Info.Code != _SYS_SECCOMP:
			return Stop{Why: Faulted, Signal: sig, Code: f.Info.Code, Fault: f.Info.Fields[0]}
		case f.Info.Fields[1]>>32 != auditArch:
			return Stop{Why: Foreign}
		default:
			return Stop{Trap: uintptr(uint32(f.Info.Fields[1])), Args: f.arguments()}
		}
	}
	return Stop{Why: Died, Signal: t.process.status.Signal()}
}

// resume lets the program go on.
func (t *Thread) resume() {
	if f := t.frame; f != nil {
		s := t.keeper.shared
		f.Stack, f.Mask = Stack{Base: uint64(remote(s, &t.slot.stack)), Size: uint64(len(t.slot.stack))}, 0
		t.slot.command.stack, t.frame = remote(s, f)+uintptr(ReturnOffset), nil
		t.order(syscall.SYS_RT_SIGRETURN)
		return
	}
	t.answer(t.result)
}

func (t *Thread) answer(result uintptr) {
	t.waits = false
	t.keeper.listener.answer(t.call.id, result)
}

// settle waits for what takes a thread no time. It kills a process that does not get there.
func (t *Thread) settle() {
	if !t.keeper.await(t, giveUp) {
		t.process.kill()
	}
}

// findFrame is called when the thread has entered the agent. It kills a process whose frame is elsewhere.
func (t *Thread) findFrame() bool {
	at := t.call.args[0] - uintptr(ContextOffset) - remote(t.keeper.shared, &t.slot.stack)
	if at > uintptr(len(t.slot.stack))-unsafe.Sizeof(Frame{}) {
		t.process.kill()
		return false
	}
	t.frame = (*Frame)(unsafe.Pointer(&t.slot.stack[at]))
	return true
}

// enter gets a thread that waits in a call of the program into the agent.
func (t *Thread) enter() bool {
	if t.frame == nil && !t.Gone() && t != t.keeper.self {
		syscall.Tgkill(t.process.pid, t.tid, poke)
		t.answer(t.result)
		if t.settle(); !t.Gone() {
			t.findFrame()
		}
	}
	return !t.Gone()
}

// Registers returns those of the thread. They can be changed until it runs again.
func (t *Thread) Registers() *Registers {
	if !t.enter() {
		return new(Registers)
	}
	return &t.frame.Registers
}

// IP returns the address of the thread's next instruction.
func (t *Thread) IP() uint64 {
	if t.frame != nil && !t.Gone() {
		return t.frame.IP
	}
	return t.call.ip
}

// order gives the agent a command.
func (t *Thread) order(trap uintptr, args ...uintptr) {
	if t.Gone() {
		return
	}
	c := &t.slot.command
	c.trap, c.args = trap, [6]uintptr{}
	copy(c.args[:], args)
	t.answer(remote(t.keeper.shared, c))
}

// Call has Linux make a system call in the thread.
func (t *Thread) Call(trap uintptr, args ...uintptr) (uintptr, error) {
	if t.enter() {
		t.order(trap, args...)
		t.settle()
		t.forgetMappings(trap)
	}
	switch result := t.call.args[0]; {
	case t.Gone():
		return 0, syscall.ESRCH
	case -result <= _MAX_ERRNO && result != 0:
		return 0, syscall.Errno(-result)
	default:
		return result, nil
	}
}

// Map is Call for mmap. Its descriptor is one of the supervisor's.
func (t *Thread) Map(args [6]uintptr) (uintptr, error) {
	if args[3]&syscall.MAP_ANON == 0 && t.enter() {
		if err := t.keeper.listener.lend(t.call.id, int(args[4])); err != nil {
			return 0, err
		}
		args[4] = lentFD
	}
	return t.Call(syscall.SYS_MMAP, args[:]...)
}

// Clone returns a new thread with the same registers. Of the flags it looks at CLONE_THREAD, CLONE_VM and
// CLONE_SETTLS.
func (t *Thread) Clone(flags, tls uintptr) (*Thread, error) {
	flags &= syscall.CLONE_THREAD | syscall.CLONE_VM | syscall.CLONE_SETTLS
	if flags&syscall.CLONE_THREAD != 0 {
		flags |= syscall.CLONE_SIGHAND | syscall.CLONE_FILES | syscall.CLONE_FS
	} else {
		flags |= syscall.CLONE_PARENT | uintptr(syscall.SIGCHLD)
	}
	c, err := t.clone(flags, tls)
	if err != nil {
		return nil, err
	}
	c.copyFrame(t)
	return c, nil
}

// copyFrame gives the thread the registers of another, which is in the agent.
func (t *Thread) copyFrame(from *Thread) {
	at := uintptr(unsafe.Pointer(from.frame)) - uintptr(unsafe.Pointer(&from.slot.stack))
	copy(t.slot.stack[at:], from.slot.stack[at:])
	t.frame = (*Frame)(unsafe.Pointer(&t.slot.stack[at]))
	t.frame.moved(uintptr(unsafe.Pointer(t.slot)) - uintptr(unsafe.Pointer(from.slot)))
}

// clone returns a new thread that waits in the agent, without a frame.
func (t *Thread) clone(flags, tls uintptr) (*Thread, error) {
	if t.Gone() {
		return nil, syscall.ESRCH
	}
	k, p := t.keeper, t.process
	if flags&syscall.CLONE_THREAD == 0 {
		p = &process{sharesSpace: flags&syscall.CLONE_VM != 0, advised: p.advised}
	}
	c := k.newThread(p, 0)
	if c == nil {
		k.noteExhausted()
		return nil, syscall.EAGAIN
	}
	tid, err := t.Call(syscall.SYS_CLONE, flags, 0, 0, tls, tls) // architectures differ in which they read
	if err != nil {
		k.noteExhausted()
		c.forget()
		return nil, err
	}
	if c.tid = int(tid); p != t.process {
		p.pid, k.children = c.tid, append(k.children, p)
	}
	if i := slices.IndexFunc(k.early, func(n notification) bool { return int(n.tid) == c.tid }); i >= 0 {
		c.call, c.waits = k.early[i], true
	}
	k.early = k.early[:0]
	if c.settle(); p != t.process { // for the case that the keeper is killed too
		c.order(syscall.SYS_PRCTL, syscall.PR_SET_PDEATHSIG, uintptr(syscall.SIGKILL))
		c.settle()
		c.admitBranches()
	}
	if c.Gone() {
		return nil, syscall.ESRCH
	}
	return c, nil
}

// forget gives the slot of a thread back.
func (t *Thread) forget() {
	if i := slices.Index(t.process.threads, t); i >= 0 {
		t.process.threads, t.keeper.free = slices.Delete(t.process.threads, i, i+1), append(t.keeper.free, t.slot)
	}
}

// Exit ends a thread that is not the last of its process.
func (t *Thread) Exit() {
	if t.enter() {
		t.answer(remote(t.keeper.shared, &t.keeper.shared.exit))
		t.forget()
		t.process = &process{dead: true}
	}
}

// Kill ends the thread's process.
func (t *Thread) Kill() { t.process.kill() }
