// Package processes tells about other processes of this machine, where the system lets it.
package processes

import "os"

// A Process is what is known of one.
type Process struct {
	ID   int
	Args []string // its command line
	// Split says that Args were split at spaces: one that held some is several.
	Split bool
}

// Parent returns the process that started the one with this ID; ok is false if that can't be found
// out.
func Parent(id int) (p Process, ok bool) { return parent(id) }

// Children returns the processes that the one with this ID has started and that still run. Where
// that can't be found out there are none.
func Children(id int) []Process { return children(id) }

// WithVariable returns the IDs of the user's processes that were started with a variable, given as "NAME=value".
func WithVariable(variable string) []int { return withVariable(variable) }

// Session returns the session of a process; ok is false if that can't be found out.
func Session(id int) (_ int, ok bool) { return session(id) }

// Programs returns the files that the processes of this machine run, as far as they can be seen.
func Programs() []string { return programs() }

// Dir returns the folder that the process works in.
func (p Process) Dir() (string, error) { return dir(p.ID) }

// Environ returns the environment that the process was started with, nil if the system does not
// tell.
func (p Process) Environ() []string { return environ(p.ID) }

// Stderr opens the standard error of the process for writing.
func (p Process) Stderr() (*os.File, error) { return stderr(p.ID) }
