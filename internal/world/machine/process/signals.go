//go:build linux

package process

import (
	"os"
	_ "os/signal" // offers simHandle
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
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

// What packages os/signal asks for. Keep in sync with internal/build/toolchain/inserts/os/signal.
const (
	askNotify = iota
	askStop
	AskIgnore
	AskReset
	askIgnored
	askAnswers
)

func (s *signals) Handle(what int, c chan<- os.Signal, list []os.Signal) bool {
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
	case AskIgnore, AskReset:
		for i := range s.notify {
			n := &s.notify[i]
			if len(list) == 0 {
				n.all, n.want = false, nil
			}
			n.want = slices.DeleteFunc(n.want, func(o os.Signal) bool { return slices.Contains(list, o) })
		}
		s.allow(list)
		if what == AskIgnore {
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
func (p *Process) Signal(sig os.Signal) bool { return p.Signals.deliver(sig) }

// Raise sends a process a signal from one of its own goroutines. It returns if the process goes on.
func (p *Process) Raise(sig syscall.Signal) {
	if sig != syscall.SIGKILL && sig != syscall.SIGSTOP && p.Signals.deliver(sig) {
		return
	}
	switch sig {
	case syscall.SIGCHLD, syscall.SIGCONT, syscall.SIGURG, syscall.SIGWINCH, syscall.SIGIO:
		return
	}
	p.Finish(128+int(sig), sig.String())
}
