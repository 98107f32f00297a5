package goproc

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine"
)

// A Script is the command of a container, which real programs carry out.
type Script struct {
	Args []string
	// InImage, unless it is nil, starts the command from the machine's image, and not by the installed shell.
	InImage *machine.Start
	// Stop is the signal that asks it to end. Unless Init is set, the command is process 1, and ignores a signal
	// that it does not handle. With Group, the signal goes to the command's whole process group.
	Stop        syscall.Signal
	Init, Group bool
	// Host runs a guest, and returns at its end.
	Host func(machine.Exec) machine.Exit
}

// An Effect is what a signal does to a guest, beyond what the guest's own handlers do.
type Effect int

// The effects.
const (
	None Effect = iota
	Ends
	Stops
	Continues
)
