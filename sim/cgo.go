package sim

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"reflect"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/machine/goproc"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/reexec/link"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// A Go program that needs C runs as a real program. A small Go process stands for it on the node, so that stop signals,
// restarts, start scripts and upgrades treat it like any other.

func init() {
	link.OnStub = func() {
		if w, ok := kernel.Value().(*World); ok {
			w.stubCalled()
		}
	}
}

// stubCalled ends the world, so that it runs again with a build of the calling program that has C. Each world finds
// that out for itself, and so it depends on nothing but its seed.
func (w *World) stubCalled() {
	m, _ := kernel.Now()
	n := w.dir.at(m.Group)
	if n == nil {
		return
	}
	var program control.Program
	n.changeFaults(func(*faultState) { program = n.step.Program })
	if p := n.currentSidecar(); p != nil {
		program = p.Program
	}
	if program.Path == "" {
		return
	}
	w.mu.Lock()
	w.needsC = append(w.needsC, program)
	w.mu.Unlock()
	kernel.Stop()
}

// A choiceOfC has the programs that the world of a case runs with C. A second run of that world begins with them,
// since its steps are compared with those of the first.
type choiceOfC struct {
	input    plan.Case
	programs []control.Program
}

func (known choiceOfC) of(c plan.Case) []control.Program {
	if known.programs == nil || !reflect.DeepEqual(known.input, c) {
		return nil
	}
	return known.programs
}

// build returns the build of a program that this world runs.
func (w *World) build(p control.Program) link.Program {
	if slices.Contains(w.withC, p) {
		return link.Program(p).WithC()
	}
	return link.Program(p)
}

// warnOfC tells which programs of a world have run as real ones.
func (p *program) warnOfC(w *World) {
	for _, path := range w.ranWithC {
		p.warnOnce("C in "+path, path+" needs C, so it runs as a real program. Races between its goroutines are not "+
			"searched for, and reports don't quote its code; see docs/stacks.md")
	}
}

// runWithC is the main function of the process that stands for a program with C. It does not return.
func (n *Node) runWithC(l launch) {
	w := n.world
	w.mu.Lock()
	if !slices.Contains(w.ranWithC, l.Program.Path) {
		w.ranWithC = append(w.ranWithC, l.Program.Path)
	}
	w.mu.Unlock()
	var stderr goproc.CrashLog
	cmd := exec.Command(kernel.Process().(*goproc.Process).Show(l.linked.Binary))
	cmd.Args, cmd.Stdin, cmd.Stdout = os.Args, os.NewFile(0, "input"), os.NewFile(1, "output")
	cmd.Stderr = io.MultiWriter(&stderr, os.NewFile(2, "log"))
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM,
		cmp.Or(n.container.StopSignal, syscall.SIGTERM))
	if err := cmd.Start(); err != nil {
		w.misused("the program %s needs C, and so has to run as a real program: %v", l.Program.Path, err)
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
