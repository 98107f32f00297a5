//go:build linux

package syscalls

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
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
