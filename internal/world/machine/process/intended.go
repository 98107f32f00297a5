//go:build linux

package process

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// sent is what a process remembers of the signals that other processes of its program have sent it.
type sent struct {
	signals uint64        // a bit for each
	stopAt  time.Duration // the machine's uptime when it was last asked to stop
}

// stopRequests are the signals that ask a process to end, which it may do by its own handler.
const stopRequests = 1<<(syscall.SIGINT-1) | 1<<(syscall.SIGQUIT-1) | 1<<(syscall.SIGTERM-1)

// obeysWithin is how long after such a request an exit counts as the answer to it. Docker waits as long.
const obeysWithin = 10 * time.Second

// noteSent is called for each signal to a real program. Those of the kernel, of the process itself and of the
// node's first process say nothing about what the program wants.
func (p *Process) noteSent(s Signal) {
	if s.Code > 0 || s.Pid == 0 || s.Pid == p.Pid || s.Pid == p.Family.all[0].Pid {
		return
	}
	bit := uint64(1) << (s.Number - 1)
	if p.sent.signals |= bit; bit&stopRequests != 0 {
		p.sent.stopAt, _ = p.Uptime()
	}
}

// wasEnded reports whether the rest of the program has brought about the end of a process.
func (p *Process) wasEnded(c Change) bool {
	got := func(sig int) bool { return sig > 0 && p.sent.signals>>(sig-1)&1 != 0 }
	if c.How == Killed {
		return got(c.Status) || c.Status == int(syscall.SIGPIPE) && p.lostItsReader()
	}
	const bySignal = 128 // shells and runtimes that handle a signal exit with its number plus this
	now, _ := p.Uptime()
	return got(c.Status-bySignal) || p.sent.signals&stopRequests != 0 && now-p.sent.stopAt <= obeysWithin
}

// lostItsReader reports whether the standard output is a pipe that nobody reads any more. That is how a pipeline
// ends its writers, whereas a server that dies of SIGPIPE from a socket has a bug.
func (p *Process) lostItsReader() bool {
	out, err := p.Files.Get(syscall.Stdout)
	var stat syscall.Stat_t
	return err == nil && out.File.Fstat(&stat) == nil && stat.Mode&syscall.S_IFMT == syscall.S_IFIFO &&
		out.Events(0)&hooks.Failed != 0
}
