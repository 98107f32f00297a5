//go:build linux

package native

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/fdtable"
	"github.com/terrella-go/terrella/internal/world/machine/memfile"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/syscalls"
)

// A System runs the real programs of one life of a machine.
type System struct {
	// Host, unless it is nil, runs a guest, and returns at its end.
	Host func(machine.Exec) machine.Exit

	first  *syscalls.Task // the Go program from which they descend
	keeper *stub.Keeper
	// generates says that one of its programs has generated code.
	generates bool
	// running is held while a real thread runs. So sim.Exhaustive knows that all such steps conflict.
	running turn.Lock

	shown      time.Duration // by the clocks of programs; see resume
	futexes    []*futexWaiter
	segments   []*segment
	semaphores []*semaphoreSet

	anonymous   []*memfile.File // see mapSharedAnonymous
	stillMapped int             // how many of them closeUnmapped has last kept
}

// NewSystem returns the system for the children of a process, or why this machine can't have one. The end
// of that process ends the system.
func NewSystem(first *syscalls.Task) (*System, error) {
	s := &System{first: first}
	var err error
	quietly(func() { s.keeper, err = stub.Start() })
	if err != nil {
		return nil, err
	}
	s.keeper.Ticked = kernel.Working // a thread that spins is our business
	first.Family.Stop = s.stop
	return s, nil
}

func (s *System) stop() {
	quietly(s.keeper.Close)
	for _, f := range s.anonymous {
		f.Close()
	}
}

// quietly calls f, which uses the real machine, and leaves no mark in the schedule.
func quietly(f func()) { kernel.Unmarked(0, func() { kernel.OnRealMachine(f) }) }

// The limits that real programs begin with are Linux's usual ones.
var firstLimits = []struct {
	resource int
	syscall.Rlimit
}{
	{syscall.RLIMIT_NOFILE, syscall.Rlimit{Cur: 1024, Max: fdtable.DescriptorsEach}},
	{syscall.RLIMIT_STACK, syscall.Rlimit{Cur: 8 << 20, Max: process.Unlimited}},
	{syscall.RLIMIT_CORE, syscall.Rlimit{Cur: 0, Max: process.Unlimited}},
	{_RLIMIT_MSGQUEUE, syscall.Rlimit{Cur: 819200, Max: 819200}},
	{_RLIMIT_NICE, syscall.Rlimit{}},
	{_RLIMIT_RTPRIO, syscall.Rlimit{}},
}

// Start starts a child of the first process, and returns its id. It is called as a system call is answered.
func (s *System) Start(c Command) (pid int, err error) {
	if pid = 1; c.Start == nil || !c.Start.Main {
		pid = s.first.Machine.NewID()
	}
	p := s.newProgram(s.first.NewChild(pid))
	t := p.newThread(p.Pid)
	kernel.AsThread(t, func() {
		if err = p.prepare(c); err == nil {
			err = t.exec(process.AtWorkingDir, c.Path, c.Args, c.Env)
		}
	})
	if err != nil {
		p.Discard()
		return 0, err
	}
	go t.run()
	return p.Pid, nil
}

// prepare does what a Go program does between fork and exec.
func (p *program) prepare(c Command) error {
	for _, l := range firstLimits {
		if p.Limit(l.resource).Cur > l.Max || p.Limit(l.resource).Cur == process.Unlimited {
			p.SetLimit(l.resource, l.Rlimit)
		}
	}
	for fd, o := range c.Files {
		if o != nil {
			if _, err := p.Files.DuplicateTo(o, fd, false); err != nil {
				return err
			}
		}
	}
	p.first = c.WithoutInit
	p.SetOption(syscall.PR_SET_PDEATHSIG, uintptr(c.DeathSignal))
	if c.NewSession {
		p.Group, p.Session = p.Pid, p.Pid
	} else if c.SetGroup {
		if err := syscalls.JoinGroup(p.Process, c.Group); err != nil {
			return err
		}
	}
	if c.Dir != "" {
		if err := p.ChangeDir(c.Dir); err != nil {
			return err
		}
	}
	if c.Start != nil {
		p.adopt(c.Start)
	}
	return nil
}
