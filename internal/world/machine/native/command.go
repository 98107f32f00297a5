//go:build linux

package native

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A Command is a program to start.
type Command struct {
	Path      string // on the node, or absolute on the real machine
	Args, Env []string
	Dir       string      // "" for that of the parent
	Files     []*vfs.Open // by descriptor; nil for one that is closed

	// Start, unless it is nil, has the user and the other settings of a process in a container.
	Start *machine.Start

	WithoutInit bool // it is process 1 of a container, and no program such as tini stands before it
	NewSession  bool
	SetGroup    bool
	Group       int            // with SetGroup; 0 for a new one
	DeathSignal syscall.Signal // that it gets when its parent ends
}
