//go:build linux

package syscalls

import (
	"fmt"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/fdtable"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// unenforced are the limits that end a process on Linux, and that a simulated machine can't measure.
var unenforced = map[int]string{
	syscall.RLIMIT_CPU: "RLIMIT_CPU", syscall.RLIMIT_DATA: "RLIMIT_DATA", syscall.RLIMIT_AS: "RLIMIT_AS",
}

// limits answers getrlimit, setrlimit and prlimit64.
func limits(p *Task, c *Call) (uintptr, error) {
	resource, set, get := c.int(0), 1, 1
	if c.Trap == sysPrlimit {
		of, err := p.named(c.int(0))
		if err != nil {
			return 0, err
		}
		p = &Task{Process: of, Machine: p.Machine}
		resource, set, get = c.int(1), 2, 3
	}
	const last = 15
	if resource < 0 || resource > last {
		return 0, syscall.EINVAL
	}
	now := p.Limit(resource)
	if c.Args[set] != 0 && c.Trap != syscall.SYS_GETRLIMIT {
		l := load[syscall.Rlimit](c, set)
		switch {
		case l.Cur > l.Max:
			return 0, syscall.EINVAL
		case l.Max > now.Max && !p.mayRaise(resource, now.Max, l.Max):
			return 0, syscall.EPERM
		case unenforced[resource] != "" && l.Cur != process.Unlimited:
			return 0, p.refuseWith(syscall.ENOSYS, "setting "+unenforced[resource])
		}
		p.SetLimit(resource, l)
	}
	if c.Trap != syscall.SYS_SETRLIMIT {
		storeOptional(c, get, &now)
	}
	return 0, nil
}

// mayRaise reports whether a hard limit may grow. Docker lets a container have a million descriptors, and scripts ask
// for them. A real program begins with fewer, because some servers fill a table of that size, or close each one.
func (p *Task) mayRaise(resource int, from, to uint64) bool {
	return p.Program != nil && resource == syscall.RLIMIT_NOFILE && from == fdtable.DescriptorsEach &&
		to <= process.MostDescriptors
}

// storedOptions are the options of prctl that a process can set and read back. Most concern only
// debuggers or speed.
var storedOptions = []struct {
	set, get int
	first    uintptr
	indirect bool // get stores the value at an address
}{
	{set: syscall.PR_SET_PDEATHSIG, get: syscall.PR_GET_PDEATHSIG, indirect: true},
	{set: syscall.PR_SET_DUMPABLE, get: syscall.PR_GET_DUMPABLE, first: 1},
	{set: syscall.PR_SET_TIMERSLACK, get: syscall.PR_GET_TIMERSLACK, first: 50_000},
	{set: process.Subreaper, get: 37, indirect: true},
	{set: process.NoNewPrivileges, get: 39},
	{set: 41, get: 42}, // PR_SET_THP_DISABLE
}

// controlProcess answers prctl.
func controlProcess(p *Task, c *Call) (uintptr, error) {
	const nameSize, nameMemory, setTracer = 16, 0x53564d41, 0x59616d61
	option := c.int(0)
	switch option {
	case nameMemory, setTracer: // only debuggers see these
		return 0, nil
	case syscall.PR_GET_KEEPCAPS, syscall.PR_SET_KEEPCAPS, syscall.PR_GET_SECUREBITS, syscall.PR_SET_SECUREBITS:
		return secureBits(p, c)
	case syscall.PR_CAPBSET_READ, syscall.PR_CAPBSET_DROP:
		return boundingSet(p, c)
	case ambient:
		return ambientSet(p, c)
	case syscall.PR_SET_NAME:
		p.SetThreadName(p.Pid, c.text(1))
		return 0, nil
	case syscall.PR_GET_NAME:
		var name [nameSize]byte
		copy(name[:nameSize-1], p.ThreadName(p.Pid))
		store(c, 1, name)
		return 0, nil
	}
	for _, o := range storedOptions {
		if option != o.set && option != o.get {
			continue
		}
		value, ok := p.Option(o.set)
		if !ok {
			value = o.first
		}
		switch {
		case option == o.set:
			p.SetOption(o.set, c.Args[1])
		case o.indirect:
			store(c, 1, int32(value))
		default:
			return value, nil
		}
		return 0, nil
	}
	return 0, p.refuseWith(syscall.EINVAL, fmt.Sprintf("option %d of prctl", option))
}
