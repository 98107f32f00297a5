package goproc

import (
	"context"
	"fmt"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/native"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// RunScript runs the command of a container, and returns when its first process has ended. That process gets the
// script's signal when the context ends. The output is that of p.
func (p *Process) RunScript(ctx context.Context, s Script) (exit machine.Exit, err error) {
	kernel.AsThread(nil, func() {
		p.host = s.Host
		// The shell finds the command on the PATH.
		c := native.Command{Path: "/bin/sh", Args: append([]string{"sh", "-c", `exec "$@"`, "sh"}, s.Args...)}
		c.Env, c.Files, c.WithoutInit, c.NewSession = p.Environ(), p.standardFiles(), !s.Init, true
		var pid int
		if s.InImage != nil {
			pid, err = p.startInContainer(c, *s.InImage)
		} else if pid, err = p.start(c); err != nil {
			err = fmt.Errorf("cannot start the shell: %w", err)
		}
		if err != nil {
			return
		}
		defer context.AfterFunc(ctx, func() {
			kernel.AsThread(nil, func() {
				for _, child := range p.Family.All() {
					if child.Pid == pid || s.Group && child.Group == pid {
						child.Send(process.Signal{Number: s.Stop, Pid: p.Pid})
					}
				}
			})
		})()
		var end process.Change
		end, err = p.Wait(func(child *process.Process) bool { return child.Pid == pid }, process.WaitExited)
		if exit.Code = end.Status; end.How != process.Exited {
			exit = machine.Exit{Signal: syscall.Signal(end.Status)}
		}
	})
	return exit, err
}

// Inherit gives a new process the pid, user, standard descriptors and umask of the one that has called exec.
func (p *Process) Inherit(call machine.Exec) {
	from := call.Caller.(*process.Process)
	kernel.AsThread(nil, func() {
		p.Pid, p.Holder.Pid, p.Credentials = from.Pid, from.Pid, from.Credentials
		p.SetUmask(from.Umask())
		for fd := range 3 {
			if o, err := from.Files.GetAny(fd); err == nil {
				p.Files.DuplicateTo(o, fd, false)
			}
		}
	})
}

// Deliver sends a signal to a guest, and returns what the caller has to do for it.
func (p *Process) Deliver(sig syscall.Signal) Effect {
	handled := sig != syscall.SIGKILL && sig != syscall.SIGSTOP && p.Signal(sig)
	switch sig {
	case syscall.SIGCONT:
		return Continues
	case syscall.SIGSTOP:
		return Stops
	case syscall.SIGKILL, syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM, syscall.SIGQUIT, syscall.SIGABRT:
		if !handled {
			return Ends
		}
	}
	return None // Go's runtime catches the others, and ignores them
}
