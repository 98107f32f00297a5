//go:build linux

package machine

import (
	"os"
	_ "os/signal" // offers simHandle
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/patched"
	"github.com/terrella-go/terrella/internal/turn"
)

// signals is what a process does when it gets one.
type signals struct {
	mu      turn.Lock
	notify  []notification // in the order of the calls of signal.Notify
	ignored map[os.Signal]bool
}

// A notification is a channel of signal.Notify.
type notification struct {
	c    chan<- os.Signal
	all  bool
	want []os.Signal
}

// What packages os/signal asks for. Keep in sync with internal/toolchain/inserts/os/signal.
const (
	askNotify = iota
	askStop
	askIgnore
	askReset
	askIgnored
	askAnswers
)

func init() {
	*patched.Func("os/signal.simHandle", new(func(what int, c chan<- os.Signal, list []os.Signal) bool)) =
		func(what int, c chan<- os.Signal, list []os.Signal) bool {
			p := current()
			return p != nil && p.signals.handle(what, c, list)
		}
}

func (s *signals) handle(what int, c chan<- os.Signal, list []os.Signal) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch what {
	case askNotify:
		i := slices.IndexFunc(s.notify, func(n notification) bool { return n.c == c })
		if i < 0 {
			i = len(s.notify)
			s.notify = append(s.notify, notification{c: c})
		}
		n := &s.notify[i]
		n.all = n.all || len(list) == 0
		n.want = append(n.want, list...)
		s.allow(list)
	case askStop:
		s.notify = slices.DeleteFunc(s.notify, func(n notification) bool { return n.c == c })
	case askIgnored:
		return s.ignored[list[0]]
	case askIgnore, askReset:
		for i := range s.notify {
			n := &s.notify[i]
			if len(list) == 0 {
				n.all, n.want = false, nil
			}
			n.want = slices.DeleteFunc(n.want, func(o os.Signal) bool { return slices.Contains(list, o) })
		}
		s.allow(list)
		if what == askIgnore {
			for _, sig := range list {
				s.ignored[sig] = true
			}
		}
	}
	return true
}

// allow forgets that signals were ignored.
func (s *signals) allow(list []os.Signal) {
	if s.ignored == nil || len(list) == 0 {
		s.ignored = make(map[os.Signal]bool)
	}
	for _, sig := range list {
		delete(s.ignored, sig)
	}
}

// deliver hands a signal to the program. It reports whether the program wants it, or ignores it.
func (s *signals) deliver(sig os.Signal) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	taken := s.ignored[sig]
	for _, n := range s.notify {
		if n.all || slices.Contains(n.want, sig) {
			taken = true
			select {
			case n.c <- sig:
			default:
			}
		}
	}
	return taken
}

// Signal sends a signal to the process from outside. It reports whether the program handles or
// ignores it: if not, whoever calls has to end the process.
func (p *Process) Signal(sig os.Signal) bool { return p.signals.deliver(sig) }

// kill answers kill, tkill and tgkill: a process can reach itself only.
func kill(p *Process, c *call) (uintptr, error) {
	target, sig := c.int(0), syscall.Signal(c.int(1))
	if c.trap == syscall.SYS_TGKILL {
		sig = syscall.Signal(c.int(2))
	}
	switch {
	case target != p.pid && target != 0 && target != -p.pid:
		return 0, syscall.ESRCH
	case sig == 0:
		return 0, nil
	case sig < 0 || sig > 64:
		return 0, syscall.EINVAL
	}
	p.raise(sig)
	return 0, nil
}

// raise sends a process a signal from one of its own goroutines. It returns if the process goes on.
func (p *Process) raise(sig syscall.Signal) {
	if sig != syscall.SIGKILL && sig != syscall.SIGSTOP && p.signals.deliver(sig) {
		return
	}
	switch sig {
	case syscall.SIGCHLD, syscall.SIGCONT, syscall.SIGURG, syscall.SIGWINCH, syscall.SIGIO:
		return
	}
	p.finish(128+int(sig), sig.String())
}

// sigaction sets what a signal does without package os/signal: nothing, or what it does by default.
// Handlers can't be set: they are machine code.
func sigaction(p *Process, c *call) (uintptr, error) {
	const byDefault, ignored = 0, 1
	sig := []os.Signal{syscall.Signal(c.int(0))}
	handler := (*uintptr)(c.pointer(1))
	switch {
	case handler == nil || c.pointer(2) != nil:
		p.refuse("asking what a signal does")
		return 0, syscall.ENOSYS
	case *handler == byDefault:
		p.signals.handle(askReset, nil, sig)
	case *handler == ignored:
		p.signals.handle(askIgnore, nil, sig)
	default:
		p.refuse("a signal handler of machine code")
		return 0, syscall.ENOSYS
	}
	return 0, nil
}
