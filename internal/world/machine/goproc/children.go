//go:build linux

package goproc

import (
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/hostfs"
	"github.com/terrella-go/terrella/internal/world/machine/native"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

func init() {
	*patched.Func("syscall.simRefuse", new(func(string) error)) = func(program string) error {
		return current().refuseProgram(program)
	}
	*patched.Func("syscall.simLookFor", new(func(string))) = func(file string) {
		kernel.AsThread(nil, func() { current().lookFor(file) })
	}
	*patched.Func("syscall.simStart", new(func(string, []string, *syscall.ProcAttr) (int, error))) =
		func(file string, args []string, attr *syscall.ProcAttr) (pid int, err error) {
			kernel.Point()
			kernel.AsThread(nil, func() { pid, err = current().forkExec(file, args, attr) })
			return pid, err
		}
}

// lookFor is called before package os/exec looks at a file. If that is an installed program, the process
// sees installed files from now on. Other Go programs never do, so they run the same on every machine.
func (p *Process) lookFor(file string) {
	if path.IsAbs(file) && !p.Machine.NoChildren && p.Machine.Installed().Show(file) != "" {
		p.FS.Host = p.Machine.Installed()
		return
	}
	onPath, _ := p.Getenv("PATH")
	exists := func(name string) bool {
		at, err := p.Locate(process.AtWorkingDir, name, true)
		return err == nil && at.Exists || !p.Machine.NoChildren && path.IsAbs(name) && hostfs.Exists(name)
	}
	base := path.Base(file)
	has := func(dir string) bool { return exists(dir + "/" + base) }
	if exists(file) || slices.ContainsFunc(filepath.SplitList(onPath), has) {
		return
	}
	if may := p.Machine.MayLookFor; may == nil || !may() {
		p.refuseProgram(base)
	}
}

// refuseProgram notes that the process has asked for a program that it can't start, and returns the error.
func (p *Process) refuseProgram(name string) error {
	p.Machine.Miss(machine.MissingProgram, name)
	return p.Machine.Refuse("starting " + name)
}

// Show lets the process see a program of the real machine, and returns its path on the node.
func (p *Process) Show(program string) (at string) {
	kernel.AsThread(nil, func() {
		p.FS.Host = p.Machine.Installed()
		at = p.Machine.Installed().Show(program)
	})
	return at
}

// forkExec answers syscall.ForkExec.
func (p *Process) forkExec(file string, args []string, attr *syscall.ProcAttr) (int, error) {
	if attr == nil {
		attr = new(syscall.ProcAttr)
	}
	c := native.Command{Path: file, Args: args, Env: attr.Env, Dir: attr.Dir}
	if strings.Contains(strings.Join(slices.Concat([]string{file, c.Dir}, args, c.Env), ""), "\x00") {
		return 0, syscall.EINVAL
	}
	if sys := attr.Sys; sys != nil {
		if name := unsimulated(sys); name != "" {
			return 0, p.Machine.Refuse("starting a program with SysProcAttr." + name)
		}
		c.NewSession, c.SetGroup, c.Group, c.DeathSignal = sys.Setsid, sys.Setpgid, sys.Pgid, sys.Pdeathsig
		if sys.PidFD != nil {
			*sys.PidFD = -1 // as on a kernel that has none
		}
	}
	for _, fd := range attr.Files {
		o, err := p.Files.GetAny(int(fd))
		if err != nil && int(fd) != -1 {
			return 0, err
		}
		c.Files = append(c.Files, o)
	}
	return p.start(c)
}

// unsimulated returns the name of a setting that needs terminals, privileges or namespaces; "" if none does.
func unsimulated(sys *syscall.SysProcAttr) string {
	switch c := sys.Credential; {
	case sys.Chroot != "":
		return "Chroot"
	case c != nil && (c.Uid != users.OrdinaryID || c.Gid != users.OrdinaryID):
		return "Credential"
	case sys.Ptrace:
		return "Ptrace"
	case sys.Setctty || sys.Noctty || sys.Foreground:
		return "Setctty, Noctty or Foreground"
	case sys.Cloneflags != 0 || sys.Unshareflags != 0:
		return "Cloneflags or Unshareflags"
	case len(sys.AmbientCaps) > 0:
		return "AmbientCaps"
	case sys.UseCgroupFD:
		return "UseCgroupFD"
	}
	return ""
}

// start starts a child.
func (p *Process) start(c native.Command) (pid int, err error) {
	if p.Machine.NoChildren {
		return 0, p.refuseProgram(c.Path)
	}
	if p.children == nil {
		if p.children, err = native.NewSystem(p.Task); err != nil {
			p.refuseProgram(c.Path)
			err = installed.NoRealPrograms(err)
			if tell := p.Machine.Supervisor.Unable; tell != nil {
				tell(err)
			}
			return 0, fmt.Errorf("terrella: %w", err)
		}
	}
	if p.children.Host = p.host; !p.Machine.FromImage {
		p.FS.Host = p.Machine.Installed()
	}
	pid, err = p.children.Start(c)
	if errors.Is(err, syscall.ENOENT) {
		p.Machine.Miss(machine.MissingProgram, c.Path)
	}
	return pid, err
}

// Run runs a program as an init system does: until it fails, or it and all its descendants have ended.
// They get SIGTERM when the context ends. The program's output is that of the process.
func (p *Process) Run(ctx context.Context, program string, args []string) (err error) {
	kernel.AsThread(nil, func() {
		p.SetOption(process.Subreaper, 1)
		var pid int
		if pid, err = p.startInstalled(program, args); err != nil {
			return
		}
		defer context.AfterFunc(ctx, func() { kernel.AsThread(nil, p.stopChildren) })()
		end := p.awaitFamily(pid)
		if p.Flush(); end.Status != 0 {
			err = &EndError{end.How == process.Killed, end.Fate + p.LastWords() + missingFiles(p, args), end.Status}
		}
	})
	return err
}

// awaitFamily waits until the first process of a program fails, or all of its processes have ended. It returns
// the end that decides whether the program has failed. Once the first process has exited with code 0, those that
// it has left behind are daemons. The first of them to fail decides, unless the program itself has ended it.
func (p *Process) awaitFamily(first int) (failure process.Change) {
	for left := false; ; {
		end, none := p.Wait(func(*process.Process) bool { return true }, process.WaitExited)
		switch {
		case none != nil:
			return failure
		case end.Pid == first && end.Status != 0:
			return end
		case end.Pid == first:
			left = true
		case left && failure.Status == 0 && !end.Intended:
			failure = end
		}
	}
}

// startInstalled starts a program of the real machine, or else one on the node's disk.
func (p *Process) startInstalled(program string, args []string) (int, error) {
	c := native.Command{Path: program, Env: p.Environ(), NewSession: true}
	search := hostfs.SystemPath
	if real := hostfs.Find(program); real != "" {
		c.Path = p.Machine.Installed().Show(real)
		if dir := path.Dir(c.Path); !slices.Contains(filepath.SplitList(search), dir) {
			search = dir + ":" + search
		}
	}
	if i := slices.Index(c.Env, "PATH="+defaultPath); i >= 0 {
		c.Env[i] = "PATH=" + search
	}
	for fd := range 3 {
		o, _ := p.Files.Get(fd) // a closed one stays closed
		c.Files = append(c.Files, o)
	}
	c.Args = append([]string{c.Path}, args...)
	pid, err := 0, error(syscall.ENOENT)
	if strings.Contains(c.Path, "/") {
		pid, err = p.start(c)
	}
	if errors.Is(err, syscall.ENOENT) && c.Path == program && !hostfs.Exists(program) {
		return 0, installed.NoProgram(program)
	} else if errno, ok := err.(syscall.Errno); ok {
		return 0, fmt.Errorf("cannot start %s: %w", c.Path, errno)
	}
	return pid, err
}

func (p *Process) stopChildren() {
	for _, child := range p.Family.All() {
		if child.Parent == p.Process {
			child.Send(process.Signal{Number: syscall.SIGTERM, Pid: p.Pid})
		}
	}
}

// LastWords returns the last line of the output, as an addition to a sentence.
func (p *Process) LastWords() string {
	said, _ := p.Said()
	return lastWords(said)
}

// withoutStack returns a message without the stack that a logger may add to a fatal one. Each frame has a line with its
// function, and an indented one with its place.
func withoutStack(said string) string {
	lines := strings.Split(said, "\n")
	for n := len(lines); n > 2 && strings.HasPrefix(lines[n-1], "\t") && !strings.Contains(lines[n-2], " "); n -= 2 {
		if !strings.Contains(lines[n-1], ".go:") && !strings.Contains(lines[n-1], ".s:") {
			break
		}
		lines = lines[:n-2]
	}
	return strings.Join(lines, "\n")
}

func lastWords(said string) string {
	if said = withoutStack(strings.TrimSpace(said)); said == "" {
		return ""
	}
	return "; its last line is: " + strings.TrimSpace(said[strings.LastIndexByte(said, '\n')+1:])
}

// missingFiles returns a hint if an argument names a file that only the real machine has.
func missingFiles(p *Process, args []string) string {
	for _, name := range args {
		if at, err := p.Locate(process.AtWorkingDir, name, true); (err != nil || !at.Exists) && hostfs.Exists(name) {
			return fmt.Sprintf("\nThe node has no file %s. Write it to the node's Disk right after Exec.", name)
		}
	}
	return ""
}
