//go:build linux

package syscalls

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/machine"
	"github.com/terrella-go/terrella/internal/machine/process"
	"github.com/terrella-go/terrella/internal/machine/vfs"
)

func processID(p *Task, _ *Call) (uintptr, error) { return uintptr(p.Pid), nil }

func setUmask(p *Task, c *Call) (uintptr, error) {
	return uintptr(p.SetUmask(uint32(c.Args[0]))), nil
}

func systemName(p *Task, c *Call) (uintptr, error) {
	var to syscall.Utsname
	set := func(field *[65]int8, text string) {
		for i := range min(len(text), len(field)-1) {
			field[i] = int8(text[i])
		}
	}
	set(&to.Sysname, "Linux")
	set(&to.Nodename, p.Machine.Name)
	set(&to.Release, machine.KernelRelease)
	set(&to.Version, "#1 SMP")
	set(&to.Machine, architecture)
	set(&to.Domainname, "(none)")
	store(c, 0, to)
	return 0, nil
}

func systemInfo(p *Task, c *Call) (uintptr, error) {
	uptime := int64(p.Now(process.ClockBoot) / time.Second)
	store(c, 0, syscall.Sysinfo_t{Uptime: uptime, Totalram: 8 << 30, Freeram: 4 << 30, Procs: 1, Unit: 1})
	return 0, nil
}

func usage(p *Task, c *Call) (uintptr, error) {
	if who := c.int(0); who < -1 || who > 1 {
		return 0, syscall.EINVAL
	}
	store(c, 1, syscall.Rusage{Maxrss: 4096})
	return 0, nil
}

func groups(p *Task, c *Call) (uintptr, error) {
	if c.int(0) > 0 {
		store(c, 1, uint32(vfs.UserID))
	}
	return 1, nil
}

// allIDs answers getresuid and getresgid.
func allIDs(p *Task, c *Call) (uintptr, error) {
	for i := range 3 {
		store(c, i, uint32(vfs.UserID))
	}
	return 0, nil
}

// setIDs returns the handler of a call that sets so many ids. A process can only keep the one that it has.
func setIDs(count int) handler {
	return func(p *Task, c *Call) (uintptr, error) {
		for i := range count {
			if id := c.int(i); id != -1 && id != vfs.UserID {
				return 0, syscall.EPERM
			}
		}
		return 0, nil
	}
}

// capabilities answers capget: a process has none.
func capabilities(p *Task, c *Call) (uintptr, error) {
	const first, second, third = 0x19980330, 0x20071026, 0x20080522
	switch version := load[uint32](c, 0); {
	case version == first:
		storeOptional(c, 1, new([3]uint32))
	case version == second || version == third:
		storeOptional(c, 1, new([6]uint32))
	default:
		if store(c, 0, uint32(third)); c.Args[1] != 0 {
			return 0, syscall.EINVAL
		}
	}
	return 0, nil
}

// times answers the call of that name, in hundredths of a second.
func times(p *Task, c *Call) (uintptr, error) {
	storeOptional(c, 0, new(syscall.Tms))
	return uintptr(p.Now(process.ClockBoot) / (10 * time.Millisecond)), nil
}

func fillRandom(p *Task, c *Call) (uintptr, error) {
	const nonblocking, blocking, insecure = 1, 2, 4 // a simulated machine always has enough entropy
	if flags := c.int(2); flags&^(nonblocking|blocking|insecure) != 0 || flags&^nonblocking == blocking|insecure {
		return 0, syscall.EINVAL
	}
	return c.fill(0, c.Args[1], vfs.Random{}.TryRead)
}
