//go:build ignore

package exec

import (
	"errors"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simHosted runtime.simHosted
func runtime_simHosted() bool

//go:linkname syscall_simRefuseProgram syscall.simRefuseProgram
func syscall_simRefuseProgram(program string) error

//go:linkname syscall_simLookForProgram syscall.simLookForProgram
func syscall_simLookForProgram(file string)

// simRefused names a program that a simulated machine does not find.
func (c *Cmd) simRefused() {
	var e *Error
	if errors.As(c.Err, &e) && e.Err == ErrNotFound {
		c.Err = &Error{e.Name, simNotFound{syscall_simRefuseProgram(e.Name)}}
	}
}

// simNotFound is ErrNotFound to programs that do without what they don't find.
type simNotFound struct{ error }

func (simNotFound) Is(target error) bool { return target == ErrNotFound }
