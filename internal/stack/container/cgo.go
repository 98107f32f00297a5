package container

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
)

// A Go program that needs C runs as a real program. A small Go process stands for it on the node, so that stop signals,
// restarts, start scripts and upgrades treat it like any other.

// StubCalled ends the world, so that it runs again with a build of the calling program that has C. Each world finds
// that out for itself, and so it depends on nothing but its seed.
func (r *Runtime) StubCalled() {
	c := Of(r.Nodes.Current())
	if c == nil {
		return
	}
	var program control.Program
	c.locked(func() { program = c.launched.Program })
	if s := c.node.CurrentSidecar(); s != nil {
		program = s.Step.Program
	}
	if program.Path != "" {
		r.locked(func() { r.builds.NeedC = append(r.builds.NeedC, program) })
		kernel.Stop()
	}
}

// runWithC is the main function of the process that stands for a program with C. It does not return.
func (c *Container) runWithC(l launch) {
	c.locked(func() {
		if ran := &c.runtime.builds.RanWithC; !slices.Contains(*ran, l.Program.Path) {
			*ran = append(*ran, l.Program.Path)
		}
	})
	if c.Image != nil {
		c.runtime.World.Refuse(fmt.Sprintf("the program %s needs C, and this machine's libraries are not in the "+
			"image %s; add compose.Ignore(service, \"image\")", l.Program.Path, c.Image.Name))
	}
	var stderr goproc.CrashLog
	cmd := exec.Command(kernel.Process().(*goproc.Process).Show(l.linked.Binary))
	cmd.Args, cmd.Stdin, cmd.Stdout = os.Args, os.NewFile(0, "input"), os.NewFile(1, "output")
	cmd.Stderr = io.MultiWriter(&stderr, os.NewFile(2, "log"))
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM,
		cmp.Or(c.StopSignal, syscall.SIGTERM))
	if err := cmd.Start(); err != nil {
		c.runtime.World.Misused("the program %s needs C, and so has to run as a real program: %v", l.Program.Path, err)
	}
	go func() {
		for sig := range signals {
			cmd.Process.Signal(sig)
		}
	}()
	var exit *exec.ExitError
	if !errors.As(cmd.Wait(), &exit) {
		os.Exit(0)
	}
	status := exit.Sys().(syscall.WaitStatus)
	if crash, ok := stderr.Crash(); ok && (status.Signaled() || status.ExitStatus() == 2) {
		panic(crash) // a restart policy must not hide it
	} else if status.Signaled() {
		fmt.Fprintf(os.NewFile(2, "log"), "%s has ended by the signal %q\n", l.Program.Path, status.Signal())
		os.Exit(128 + int(status.Signal()))
	}
	os.Exit(status.ExitStatus())
}
