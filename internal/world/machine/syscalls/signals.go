//go:build linux

package syscalls

import (
	"os"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/process"
)

func exit(p *Task, c *Call) (uintptr, error) {
	p.Finish(c.int(0)&0xff, "")
	return 0, nil
}

// sigaction sets what a signal does without package os/signal: nothing, or what it does by default.
// Handlers can't be set: they are machine code.
func sigaction(p *Task, c *Call) (uintptr, error) {
	const byDefault, ignored = 0, 1
	sig := []os.Signal{syscall.Signal(c.int(0))}
	handler := optional[uintptr](c, 1)
	switch {
	case handler == nil || c.Args[2] != 0:
		p.Machine.Refuse("asking what a signal does")
		return 0, syscall.ENOSYS
	case *handler == byDefault:
		p.Signals.Handle(process.AskReset, nil, sig)
	case *handler == ignored:
		p.Signals.Handle(process.AskIgnore, nil, sig)
	default:
		p.Machine.Refuse("a signal handler of machine code")
		return 0, syscall.ENOSYS
	}
	return 0, nil
}
