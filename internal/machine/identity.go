//go:build linux

package machine

import (
	"syscall"
	"time"
	_ "time/tzdata" // a simulated disk has no time zones, and those of real machines differ

	"github.com/terrella-go/terrella/internal/patched"
)

// What all simulated machines are alike in.
const (
	userID     = 1000
	release    = "6.12.0-terrella"
	processors = 4 // the runtime's simProcs
)

// number returns a handler of a call that always has the same answer.
func number(n uintptr) handler { return func(*Process, *call) (uintptr, error) { return n, nil } }

// fails returns a handler of a call that programs try, and do without.
func fails(err syscall.Errno) handler {
	return func(*Process, *call) (uintptr, error) { return 0, err }
}

// refused returns a handler of a call that is not simulated, and has an error of its own for that.
func refused(err syscall.Errno) handler {
	return func(p *Process, c *call) (uintptr, error) {
		return 0, p.refuseWith(err, "system call "+callName(c.trap))
	}
}

func processID(p *Process, _ *call) (uintptr, error) { return uintptr(p.pid), nil }

func setUmask(p *Process, c *call) (uintptr, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	old := p.umask
	p.umask = uint32(c.args[0]) & 0o777
	return uintptr(old), nil
}

func systemName(p *Process, c *call) (uintptr, error) {
	to := as[syscall.Utsname](c, 0)
	*to = syscall.Utsname{}
	store := func(field *[65]int8, text string) {
		for i := range min(len(text), len(field)-1) {
			field[i] = int8(text[i])
		}
	}
	store(&to.Sysname, "Linux")
	store(&to.Nodename, p.machine.Name)
	store(&to.Release, release)
	store(&to.Version, "#1 SMP")
	store(&to.Machine, architecture)
	store(&to.Domainname, "(none)")
	return 0, nil
}

func systemInfo(p *Process, c *call) (uintptr, error) {
	*as[syscall.Sysinfo_t](c, 0) = syscall.Sysinfo_t{Uptime: int64(p.now(clockBoot) / time.Second), Totalram: 8 << 30, Freeram: 4 << 30, Procs: 1, Unit: 1}
	return 0, nil
}

func usage(p *Process, c *call) (uintptr, error) {
	if who := c.int(0); who < -1 || who > 1 {
		return 0, syscall.EINVAL
	}
	*as[syscall.Rusage](c, 1) = syscall.Rusage{Maxrss: 4096}
	return 0, nil
}

func groups(p *Process, c *call) (uintptr, error) {
	if c.int(0) > 0 {
		*as[uint32](c, 1) = userID
	}
	return 1, nil
}

func affinity(p *Process, c *call) (uintptr, error) {
	to := c.bytes(2, c.args[1])
	if len(to) < 8 {
		return 0, syscall.EINVAL
	}
	clear(to)
	to[0] = 1<<processors - 1
	return 8, nil
}

func fillRandom(p *Process, c *call) (uintptr, error) {
	const nonblocking, blocking, insecure = 1, 2, 4 // a simulated machine always has enough entropy
	if flags := c.int(2); flags&^(nonblocking|blocking|insecure) != 0 || flags&^nonblocking == blocking|insecure {
		return 0, syscall.EINVAL
	}
	n, err := random{}.read(c.bytes(0, c.args[1]))
	return uintptr(n), err
}

func init() {
	*patched.Func("time.simZone", new(func() *time.Location)) = func() *time.Location {
		p := current()
		if p == nil {
			return nil
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.zone
	}
}
