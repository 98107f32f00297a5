//go:build linux

package native

import (
	"path"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
)

// A guest runs as goroutines of its own. The process that has called exec stays in its family as a proxy: it has the
// pid and the descriptors, passes signals on, and ends as the guest does.
type guest struct {
	machine.Exec
	signals chan syscall.Signal
}

// becomeProxy is exec for the file of a guest.
func (t *Thread) becomeProxy(file executable, args, env []string) error {
	dir, err := t.WorkingName()
	if err != nil {
		return err
	}
	if t.ended() { // while the disk was read
		return syscall.EINTR
	}
	t.forgetProgram(nil)
	t.name, t.path, t.real, t.args, t.env = path.Base(file.name), "/"+file.Path, "", args, env
	t.SetThreadName(t.Pid, t.name)
	signals := make(chan syscall.Signal, _SIGRTMAX)
	t.guest = &guest{machine.Exec{
		Guest: file.guest, Path: t.path, Dir: dir, Args: args, Env: env, Signals: signals, Caller: t.Process,
	}, signals}
	for s, ok := t.take(^signalSet(0)); ok; s, ok = t.take(^signalSet(0)) {
		t.guest.receive(s.Number)
	}
	t.Files.CloseAll(true)
	t.releaseParent()
	return nil
}

// receive passes a signal on. Like Linux, it drops those that come faster than they are handled.
func (g *guest) receive(sig syscall.Signal) {
	select {
	case g.signals <- sig:
	default:
	}
}

// awaitGuest is what is left to do for the goroutine of a proxy.
func (t *Thread) awaitGuest() {
	exit := t.system.Host(t.guest.Exec)
	kernel.AsThread(t, func() {
		if exit.Signal != 0 {
			t.kill(exit.Signal, "")
		} else {
			t.exit(exit.Code & 0xff)
		}
		t.leave()
	})
}
