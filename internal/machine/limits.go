//go:build linux

package machine

import (
	"bytes"
	"fmt"
	"math"
	"syscall"

	"github.com/terrella-go/terrella/internal/turn"
)

// settings are what a process has changed by setrlimit and prctl.
type settings struct {
	mu      turn.Lock
	limits  map[int]syscall.Rlimit
	options map[int]uintptr // by the number that sets them
	name    []byte
}

const unlimited = ^uint64(0) // RLIM_INFINITY

// unenforced are the limits that end a process on Linux, and that a simulated machine can't measure.
var unenforced = map[int]string{
	syscall.RLIMIT_CPU: "RLIMIT_CPU", syscall.RLIMIT_DATA: "RLIMIT_DATA", syscall.RLIMIT_AS: "RLIMIT_AS",
}

// limits answers getrlimit, setrlimit and prlimit64.
func limits(p *Process, c *call) (uintptr, error) {
	resource, set, get := c.int(0), 1, 1
	if c.trap == sysPrlimit {
		if pid := c.int(0); pid != 0 && pid != p.pid {
			return 0, syscall.ESRCH
		}
		resource, set, get = c.int(1), 2, 3
	}
	const last = 15
	if resource < 0 || resource > last {
		return 0, syscall.EINVAL
	}
	now := p.limit(resource)
	if l := as[syscall.Rlimit](c, set); l != nil && c.trap != syscall.SYS_GETRLIMIT {
		switch {
		case l.Cur > l.Max:
			return 0, syscall.EINVAL
		case l.Max > now.Max:
			return 0, syscall.EPERM
		case unenforced[resource] != "" && l.Cur != unlimited:
			return 0, p.refuseWith(syscall.ENOSYS, "setting "+unenforced[resource])
		}
		p.settings.mu.Lock()
		p.settings.limits[resource] = *l
		p.settings.mu.Unlock()
	}
	if l := as[syscall.Rlimit](c, get); l != nil && c.trap != syscall.SYS_SETRLIMIT {
		*l = now
	}
	return 0, nil
}

// limit returns how much of a resource the process may have.
func (p *Process) limit(resource int) syscall.Rlimit {
	p.settings.mu.Lock()
	l, ok := p.settings.limits[resource]
	p.settings.mu.Unlock()
	switch {
	case ok:
		return l
	case resource == syscall.RLIMIT_NOFILE:
		return syscall.Rlimit{Cur: mostDescriptors, Max: mostDescriptors}
	}
	return syscall.Rlimit{Cur: unlimited, Max: unlimited}
}

// largestFile returns the size up to which the process may write a file.
func (p *Process) largestFile() int64 {
	return int64(min(p.limit(syscall.RLIMIT_FSIZE).Cur, math.MaxInt64))
}

// tooLarge returns the error for a file beyond RLIMIT_FSIZE. Go programs survive the signal.
func (p *Process) tooLarge() error {
	p.Signal(syscall.SIGXFSZ)
	return syscall.EFBIG
}

// storedOptions are the options of prctl that concern only other processes, debuggers or speed. The
// process can set them and read them back.
var storedOptions = []struct {
	set, get int
	first    uintptr
	indirect bool // get stores the value at an address
}{
	{set: syscall.PR_SET_PDEATHSIG, get: syscall.PR_GET_PDEATHSIG, indirect: true},
	{set: syscall.PR_SET_DUMPABLE, get: syscall.PR_GET_DUMPABLE, first: 1},
	{set: syscall.PR_SET_KEEPCAPS, get: syscall.PR_GET_KEEPCAPS},
	{set: syscall.PR_SET_TIMERSLACK, get: syscall.PR_GET_TIMERSLACK, first: 50_000},
	{set: 36, get: 37, indirect: true}, // PR_SET_CHILD_SUBREAPER
	{set: 38, get: 39},                 // PR_SET_NO_NEW_PRIVS
	{set: 41, get: 42},                 // PR_SET_THP_DISABLE
}

// controlProcess answers prctl.
func controlProcess(p *Process, c *call) (uintptr, error) {
	const nameSize, nameMemory, setTracer = 16, 0x53564d41, 0x59616d61
	s, option := &p.settings, c.int(0)
	switch option {
	case nameMemory, setTracer: // only debuggers see these
		return 0, nil
	case syscall.PR_SET_NAME:
		name := c.text(1)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.name = []byte(name)
		return 0, nil
	case syscall.PR_GET_NAME:
		to := c.bytes(1, nameSize)
		clear(to)
		copy(to[:nameSize-1], p.name())
		return 0, nil
	}
	for _, o := range storedOptions {
		if option != o.set && option != o.get {
			continue
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		value, ok := s.options[o.set]
		if !ok {
			value = o.first
		}
		switch {
		case option == o.set:
			s.options[o.set] = c.args[1]
		case o.indirect:
			*as[int32](c, 1) = int32(value)
		default:
			return value, nil
		}
		return 0, nil
	}
	return 0, p.refuseWith(syscall.EINVAL, fmt.Sprintf("option %d of prctl", option))
}

// name returns what the process is called.
func (p *Process) name() []byte {
	p.settings.mu.Lock()
	defer p.settings.mu.Unlock()
	return bytes.Clone(p.settings.name)
}
