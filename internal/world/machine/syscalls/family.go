//go:build linux

package syscalls

import (
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// named returns the process that an argument names. 0 names the caller.
func (p *Task) named(pid int) (*process.Process, error) {
	if pid == 0 {
		return p.Process, nil
	}
	if other := p.Family.Find(pid); other != nil {
		return other, nil
	}
	return nil, syscall.ESRCH
}

// among returns which processes the first argument of kill or wait4 stands for.
func (p *Task) among(pid int) func(*process.Process) bool {
	return func(o *process.Process) bool {
		return o.Pid == pid || pid == -1 || pid == 0 && o.Group == p.Group || o.Group == -pid
	}
}

func parentID(p *Task, _ *Call) (uintptr, error) { return uintptr(p.ParentID()), nil }

// groupID answers getpgid and getsid.
func groupID(p *Task, c *Call) (uintptr, error) {
	of, err := p.named(c.int(0))
	switch {
	case err != nil:
		return 0, err
	case c.Trap == syscall.SYS_GETSID:
		return uintptr(of.Session), nil
	}
	return uintptr(of.Group), nil
}

func setGroup(p *Task, c *Call) (uintptr, error) {
	of, err := p.named(c.int(0))
	if err != nil || of != p.Process && of.Parent != p.Process {
		return 0, syscall.ESRCH
	}
	return 0, JoinGroup(of, c.int(1))
}

// JoinGroup moves a process to a group of its session, or with 0 to a new one.
func JoinGroup(p *process.Process, group int) error {
	if group == 0 {
		group = p.Pid
	}
	there := func(o *process.Process) bool { return o.Group == group && o.Session == p.Session }
	switch {
	case group < 0:
		return syscall.EINVAL
	case p.Session == p.Pid, group != p.Pid && !slices.ContainsFunc(p.Family.All(), there):
		return syscall.EPERM
	}
	p.Group = group
	return nil
}

func setSession(p *Task, _ *Call) (uintptr, error) {
	if slices.ContainsFunc(p.Family.All(), p.among(-p.Pid)) {
		return 0, syscall.EPERM
	}
	p.Group, p.Session = p.Pid, p.Pid
	return uintptr(p.Pid), nil
}

// ofThreads are the options of wait4 and waitid that tell children of threads apart. All count.
const ofThreads = 0xe0000000

// waitForChild answers wait4.
func waitForChild(p *Task, c *Call) (uintptr, error) {
	options := int(uint32(c.Args[2]) &^ ofThreads)
	if options&^(process.WaitNoHang|process.WaitStopped|process.WaitContinued) != 0 {
		return 0, syscall.EINVAL
	}
	change, err := p.Wait(p.among(c.int(0)), options|process.WaitExited)
	if change.Pid == 0 {
		return 0, err
	}
	status := int32(change.Status)
	switch change.How {
	case process.Exited:
		status <<= 8
	case process.Stopped:
		status = status<<8 | 0x7f
	case process.Continued:
		status = 0xffff
	}
	storeOptional(c, 1, &status)
	storeOptional(c, 3, new(syscall.Rusage))
	return uintptr(change.Pid), nil
}

// waitForID answers waitid.
func waitForID(p *Task, c *Call) (uintptr, error) {
	const all, byPid, byGroup = 0, 1, 2
	const changes = process.WaitExited | process.WaitStopped | process.WaitContinued
	kind, pid, options := c.int(0), c.int(1), int(uint32(c.Args[3])&^ofThreads)
	switch {
	case options&^(changes|process.WaitNoHang|process.WaitOnlyLook) != 0 || options&changes == 0:
		return 0, syscall.EINVAL
	case kind == all:
		pid = -1
	case kind == byGroup && pid >= 0:
		pid = -pid
	case kind != byPid || pid <= 0:
		return 0, syscall.EINVAL
	}
	change, err := p.Wait(p.among(pid), options)
	if err != nil {
		return 0, err
	}
	var info [7]int32 // the beginning of a siginfo_t
	if change.Pid != 0 {
		user := int32(p.Is().User.Real)
		info = [7]int32{int32(syscall.SIGCHLD), 0, change.How, 0, int32(change.Pid), user, int32(change.Status)}
	}
	storeOptional(c, 2, &info)
	storeOptional(c, 4, new(syscall.Rusage))
	return 0, nil
}

// kill answers kill, and tkill and tgkill for a Go program, whose threads all have the id of the process.
func kill(p *Task, c *Call) (uintptr, error) {
	pid, sig := c.int(0), syscall.Signal(c.int(1))
	if c.Trap == syscall.SYS_TGKILL {
		sig = syscall.Signal(c.int(2))
	}
	all := p.Family.All()
	if pid == -1 { // Linux spares the first process and the caller
		all = slices.DeleteFunc(all[1:], func(o *process.Process) bool { return o == p.Process })
	}
	all = slices.DeleteFunc(all, func(o *process.Process) bool { return !p.among(pid)(o) })
	switch {
	case len(all) == 0:
		return 0, syscall.ESRCH
	case sig < 0 || sig > 64:
		return 0, syscall.EINVAL
	}
	all = slices.DeleteFunc(all, func(o *process.Process) bool { return !p.MaySignal(o, sig) })
	if len(all) == 0 && pid != -1 {
		return 0, syscall.EPERM
	}
	for _, to := range all {
		to.Send(process.Signal{Number: sig, Pid: p.Pid})
	}
	return 0, nil
}

// signalReadiness has the owner of a file get SIGIO whenever the file may have become ready, or no more.
func (p *Task) signalReadiness(o *vfs.Open, on bool) {
	o.Async(on, func() {
		for _, to := range p.Family.All() {
			if to.Pid == o.Owner || to.Group == -o.Owner {
				to.Send(process.Signal{Number: syscall.SIGIO, Code: process.FromKernel})
			}
		}
	})
}
