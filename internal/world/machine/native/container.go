//go:build linux

package native

import (
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/fdtable"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// resources is how many kinds of limits a process has.
const resources = 16

// adopt gives a new process of a container its settings.
func (p *program) adopt(s *machine.Start) {
	p.Credentials = s.Credentials
	p.SetUmask(s.Umask)
	// Docker starts a container with as many descriptors as it may have.
	p.SetLimit(syscall.RLIMIT_NOFILE, syscall.Rlimit{Cur: fdtable.DescriptorsEach, Max: fdtable.DescriptorsEach})
	for resource, l := range s.Limits {
		p.SetLimit(resource, syscall.Rlimit{Cur: l[0], Max: l[1]})
	}
	for _, sig := range s.Ignored {
		p.actions[sig].handler = _SIG_IGN
	}
	p.SetOption(process.NoNewPrivileges, uintptr(vfs.Bit(s.NoNewPrivileges)))
	if p.first {
		p.SetOption(process.Subreaper, 1)
	}
	p.main = s.Main
}

// offerStart is called when a process is about to run another program. If a machine.Start and the disk then hold all
// that there is to the container, it tells the supervisor.
func (t *Thread) offerStart(dir int, name string, args, env []string) {
	offer, s := t.Machine.Supervisor.Starts, t.system
	if offer == nil || !t.main || dir != process.AtWorkingDir || !t.isAlone() || t.blocked != 0 || t.Confined() ||
		slices.ContainsFunc(s.segments, func(g *segment) bool { return !g.removed }) ||
		slices.ContainsFunc(s.semaphores, func(g *semaphoreSet) bool { return !g.removed }) ||
		slices.ContainsFunc(t.timers, func(m *timer) bool { return m.left() > 0 }) || t.FS.UsesMemory() {
		return
	}
	start := machine.Start{Path: name, Args: args, Env: env, Credentials: t.Is(), Umask: t.Umask(), Main: true}
	var err error
	if start.Dir, err = t.WorkingName(); err != nil {
		return
	}
	for resource := range resources {
		l := t.Limit(resource)
		start.Limits = append(start.Limits, [2]uint64{l.Cur, l.Max})
	}
	for sig, a := range t.actions {
		if a.handler == _SIG_IGN {
			start.Ignored = append(start.Ignored, sig)
		}
	}
	on, _ := t.Option(process.NoNewPrivileges)
	start.NoNewPrivileges = on != 0
	t.FS.Store()
	offer(start)
}

// isAlone reports whether the container has no other process, and this one keeps only the standard descriptors that it
// has begun with.
func (p *program) isAlone() bool {
	first := p.system.first
	for _, fd := range p.Files.Numbers() {
		d, _ := p.Files.Descriptor(fd) // it is open
		if !d.CloseOnExec && fd > syscall.Stderr {
			return false
		}
	}
	for fd := range syscall.Stderr + 1 {
		own, _ := p.Files.GetAny(fd) // nil if it is closed
		if given, _ := first.Files.GetAny(fd); own != given {
			return false
		}
	}
	return len(first.Family.All()) == 2
}
