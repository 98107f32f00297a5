//go:build linux

package goproc

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"path"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/native"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// RunContainer runs the main process of a container, and returns when that has ended. The process gets the signal stop
// when the context ends. As process 1 it ignores signals that it does not handle, unless init says that a program such
// as tini passes them on.
func (p *Process) RunContainer(ctx context.Context, s machine.Start, stop syscall.Signal, init bool) (err error) {
	kernel.AsThread(nil, func() {
		c := native.Command{Files: p.standardFiles(), WithoutInit: !init}
		var pid int
		if pid, err = p.startInContainer(c, s); err != nil {
			return
		}
		defer context.AfterFunc(ctx, func() { p.signalChild(pid, stop) })()
		end := p.awaitChild(pid)
		if p.Flush(); end.Status != 0 {
			err = &EndError{end.How == process.Killed, end.Fate + p.LastWords(), end.Status}
		}
	})
	return err
}

// standardFiles returns the standard input, output and error, for a child.
func (p *Process) standardFiles() (files []*vfs.Open) {
	for fd := range 3 {
		o, _ := p.Files.Get(fd) // they stay open for good
		files = append(files, o)
	}
	return files
}

// RunBeside runs a further process in the container, as docker exec does. It returns an error unless the process
// succeeds within the limit. Its output is not logged. Stdout may be nil.
func (p *Process) RunBeside(s machine.Start, stdout io.Writer, limit time.Duration) (err error) {
	kernel.AsThread(nil, func() {
		var said tail
		out := &vfs.Open{File: stream{out: &said}, Flags: syscall.O_WRONLY}
		c := native.Command{Files: []*vfs.Open{{File: vfs.Null{}}, out, out}}
		if stdout != nil {
			c.Files[1] = &vfs.Open{File: stream{out: stdout}, Flags: syscall.O_WRONLY}
		}
		var pid int
		if pid, err = p.startInContainer(c, s); err != nil {
			return
		}
		late := time.AfterFunc(limit, func() { p.signalChild(pid, syscall.SIGKILL) })
		if end := p.awaitChild(pid); !late.Stop() {
			err = fmt.Errorf("it did not end within %v", limit)
		} else if end.Status != 0 {
			err = fmt.Errorf("%s%s", end.Fate, lastWords(string(said)))
		}
	})
	return err
}

// RunAttached is RunBeside for a process with its own standard streams, which must keep the turn. It returns the exit
// code as a shell would. A limit of 0 means none.
func (p *Process) RunAttached(
	s machine.Start, in io.Reader, out, errs io.Writer, limit time.Duration,
) (code int, err error) {
	kernel.AsThread(nil, func() {
		var pid int
		if pid, err = p.startInContainer(native.Command{Files: streams(in, out, errs)}, s); err != nil {
			return
		}
		if limit > 0 {
			defer time.AfterFunc(limit, func() { p.signalChild(pid, syscall.SIGKILL) }).Stop()
		}
		end := p.awaitChild(pid)
		code = (&EndError{BySignal: end.How != process.Exited, Status: end.Status}).ExitCode()
	})
	return code, err
}

// A tail keeps the end of what is written to it.
type tail []byte

func (t *tail) Write(b []byte) (int, error) {
	const kept = 1 << 10
	*t = append(*t, b...)
	*t = bytes.Clone((*t)[max(0, len(*t)-kept):])
	return len(b), nil
}

// startInContainer starts a program of the container's image.
func (p *Process) startInContainer(c native.Command, s machine.Start) (int, error) {
	c.Path, c.Args, c.Env, c.Dir, c.Start, c.NewSession = p.findOnPath(s), s.Args, s.Env, s.Dir, &s, true
	if c.Path == "" {
		return 0, &EndError{Text: fmt.Sprintf("the image has no program %q on its PATH", s.Path), Status: 127}
	}
	pid, err := p.start(c)
	if errno, ok := err.(syscall.Errno); ok {
		err = &EndError{Text: fmt.Sprintf("cannot start %s of the image: %v", c.Path, errno), Status: 126}
	}
	return pid, err
}

// findOnPath returns the file of a program, or "" if no directory of the PATH has one.
func (p *Process) findOnPath(s machine.Start) string {
	if strings.Contains(s.Path, "/") {
		return s.Path
	}
	for _, v := range s.Env {
		dirs, isPath := strings.CutPrefix(v, "PATH=")
		for dir := range strings.SplitSeq(dirs, ":") {
			if name := path.Join(dir, s.Path); isPath && path.IsAbs(name) {
				at, err := p.Locate(process.AtWorkingDir, name, true)
				if err == nil && at.Mode.IsRegular() && at.Mode&0o111 != 0 {
					return name
				}
			}
		}
	}
	return ""
}

func (p *Process) awaitChild(pid int) process.Change {
	end, _ := p.Wait(func(child *process.Process) bool { return child.Pid == pid }, process.WaitExited) // it exists
	return end
}

func (p *Process) signalChild(pid int, sig syscall.Signal) {
	kernel.AsThread(nil, func() {
		if child := p.Family.Find(pid); child != nil {
			child.Send(process.Signal{Number: sig})
		}
	})
}
