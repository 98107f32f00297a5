//go:build linux

package goproc

import (
	"io"
	"io/fs"
	"path"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/hostfs"
	"github.com/terrella-go/terrella/internal/world/machine/native"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// RunShell runs a script in the installed shell, and returns its exit code. As in a shell, that is 128 and the number
// of the signal if a signal ends it. The standard streams are called inside system calls, and must keep the turn.
func (p *Process) RunShell(script, dir string, in io.Reader, out, errs io.Writer) (code int, err error) {
	kernel.AsThread(nil, func() {
		const shell = "/bin/sh"
		p.Machine.Installed().Show(shell)
		c := native.Command{Path: shell, Args: []string{"sh", "-c", script}, Env: p.Environ(), Dir: dir, NewSession: true}
		c.Files = streams(in, out, errs)
		var pid int
		if pid, err = p.start(c); err != nil {
			return
		}
		var end process.Change
		end, err = p.Wait(func(child *process.Process) bool { return child.Pid == pid }, process.WaitExited)
		if code = end.Status; end.How != process.Exited {
			code += 128
		}
	})
	return code, err
}

// Attach gives a new process other standard streams, which must keep the turn.
func (p *Process) Attach(in io.Reader, out, errs io.Writer) {
	kernel.AsThread(nil, func() {
		for fd, o := range streams(in, out, errs) {
			p.Files.DuplicateTo(o, fd, false)
		}
	})
}

func streams(in io.Reader, out, errs io.Writer) []*vfs.Open {
	return []*vfs.Open{
		{File: stream{in: in}, Flags: syscall.O_RDONLY},
		{File: stream{out: out}, Flags: syscall.O_WRONLY},
		{File: stream{out: errs}, Flags: syscall.O_WRONLY},
	}
}

// PutOnPath lets the process find a program that is on the real machine's PATH, wherever it is installed.
func (p *Process) PutOnPath(program string) {
	if strings.Contains(program, "/") {
		return
	}
	kernel.AsThread(nil, func() {
		if real := hostfs.Find(program); real != "" {
			own, _ := p.Getenv("PATH")
			p.Setenv("PATH", own+":"+path.Dir(p.Machine.Installed().Show(real)))
		}
	})
}

// A stream is a standard descriptor that leads out of the world. Programs take it for a pipe.
type stream struct {
	in  io.Reader
	out io.Writer
}

func (s stream) TryRead(b []byte) (int, error) {
	if s.in == nil {
		return 0, syscall.EBADF
	}
	n, err := s.in.Read(b)
	if err == io.EOF {
		err = nil
	}
	return n, err
}

func (s stream) TryWrite(b []byte) (int, error) {
	if s.out == nil {
		return 0, syscall.EBADF
	}
	return s.out.Write(b)
}

func (stream) Fstat(to *syscall.Stat_t) error {
	vfs.DescribeSpecial(to, "stream", fs.ModeNamedPipe|0o600)
	return nil
}

func (stream) Release() {}
