//go:build !linux

package machine

import (
	"os"
	"time"
)

// Hosted says that the system calls of programs are answered on this operating system.
const Hosted = false

// A Process is one life of a program on a machine.
type Process struct{}

// NewProcess returns a process whose goroutines the kernel starts.
func (m *Machine) NewProcess() *Process {
	m.boot()
	return new(Process)
}

// End is called when the process is to run no more.
func (p *Process) End() {}

// Signal sends a signal to the process from outside.
func (p *Process) Signal(os.Signal) bool { return false }

// Said returns what the process printed last, and the world's time then.
func (p *Process) Said() (string, time.Time) { return "", time.Time{} }

func (p *Process) release() {}

// Variables returns the environment of a program.
func Variables([]string) []string { return nil }
