//go:build linux

package machine

import (
	"fmt"
	"runtime"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A RefusedError says that a program asked for something that is not simulated.
type RefusedError struct{ What string }

func (e *RefusedError) Error() string { return e.What + " is not possible on a simulated machine" }

// Is has the error count as one of the system: programs that can do without go on.
func (e *RefusedError) Is(target error) bool { return target == syscall.ENOSYS }

// Refuse notes that the program has asked for something that is not simulated, and who did. It
// returns the error.
func (m *Machine) Refuse(what string) error {
	err := &RefusedError{what}
	key, by := what, func() string { return "\n" + callers() }
	if t, real := kernel.Thread().(Thread); real && t.ProgramName() != "" {
		key, by = what+" "+t.ProgramName(), func() string { return " " + t.ProgramName() + ", at " + t.Place() }
	}
	if m.First(key) {
		if m.Refused != nil {
			m.Refused(err)
		}
		m.Print(fmt.Sprintf("terrella: %v; asked for by%s", err, by()))
	}
	return err
}

// A Thread is one of a real program.
type Thread interface {
	ProgramName() string
	// Place says where in its code it stands.
	Place() string
}

// callers returns the calls that led to the system call, from the program's own code on.
func callers() string {
	pcs := make([]uintptr, 100)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(4, pcs)])
	tests := source.TestPackage()
	var lines []string
	last := ""
	own := false // a function of the program was seen
	for more := true; more && len(lines) < 6; {
		var f runtime.Frame
		f, more = frames.Next()
		if f.Function == "" || source.Machinery(f.Function) {
			continue
		}
		if !own { // of the standard library, only what the program calls itself
			own, lines = !source.Standard(f.Function, tests), lines[:0]
			if own && last != "" {
				lines = append(lines, last)
			}
		}
		last = fmt.Sprintf("    %s\n        %s:%d", f.Function, source.ShortFile(f.File), f.Line)
		lines = append(lines, last)
	}
	return strings.Join(lines, "\n")
}
