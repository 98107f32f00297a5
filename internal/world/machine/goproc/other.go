//go:build !linux

package goproc

import (
	"context"
	"errors"
	"io"
	"os"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/world/machine"
)

// Hosted says that the system calls of programs are answered on this operating system.
const Hosted = false

// A Process is one life of a program on a machine.
type Process struct{}

// New returns a process whose goroutines the kernel starts.
func New(m *machine.Machine) *Process {
	m.Boot()
	return new(Process)
}

// End is called when the process is to run no more.
func (p *Process) End() {}

// Signal sends a signal to the process from outside.
func (p *Process) Signal(os.Signal) bool { return false }

// Said returns what the process printed last, and the world's time then.
func (p *Process) Said() (string, time.Time) { return "", time.Time{} }

// SaidLast returns the world's time at which the process last printed some words.
func (p *Process) SaidLast(func(lines string) bool) time.Time { return time.Time{} }

// SaidBeforePanic is Said for what the calling goroutine printed last before it began to panic.
func (p *Process) SaidBeforePanic() (string, time.Time) { return "", time.Time{} }

// LastWords returns the last line of the output, as an addition to a sentence.
func (p *Process) LastWords() string { return "" }

// Environ returns the variables of the process.
func (p *Process) Environ() []string { return nil }

// CloseFiles closes the descriptors of a process that has ended.
func (p *Process) CloseFiles() {}

// Run refuses to run a real program.
func (p *Process) Run(context.Context, string, []string) error {
	return installed.NoRealPrograms(errors.New("they need Linux"))
}

// RunShell refuses to run the shell.
func (p *Process) RunShell(string, string, io.Reader, io.Writer, io.Writer) (int, error) {
	return 0, p.Run(context.Background(), "sh", nil)
}

// RunScript refuses to run a script.
func (p *Process) RunScript(ctx context.Context, _ Script) (machine.Exit, error) {
	return machine.Exit{}, p.Run(ctx, "sh", nil)
}

// RunContainer refuses to run a container.
func (p *Process) RunContainer(ctx context.Context, _ machine.Start, _ syscall.Signal, _ bool) error {
	return p.Run(ctx, "sh", nil)
}

// RunBeside refuses to run a program of a container.
func (p *Process) RunBeside(machine.Start, io.Writer, time.Duration) error {
	return p.Run(context.Background(), "sh", nil)
}

// RunAttached refuses to run a program of a container.
func (p *Process) RunAttached(machine.Start, io.Reader, io.Writer, io.Writer, time.Duration) (int, error) {
	return 0, p.Run(context.Background(), "sh", nil)
}

// Attach does nothing.
func (p *Process) Attach(io.Reader, io.Writer, io.Writer) {}

// Show returns "".
func (p *Process) Show(string) string { return "" }

// Deliver does nothing.
func (p *Process) Deliver(syscall.Signal) Effect { return None }

// Inherit does nothing.
func (p *Process) Inherit(machine.Exec) {}

// PutOnPath does nothing.
func (p *Process) PutOnPath(string) {}

// Variables returns the environment of a program.
func Variables([]string) []string { return nil }

// Forget does nothing.
func (*Process) Forget() {}
