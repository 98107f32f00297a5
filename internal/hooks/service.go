package hooks

import "cmp"

// A Port is one at which a host waits for others: a TCP listener, or a UDP socket whose program chose the port.
type Port struct {
	Number   int
	UDP      bool
	Loopback bool // it is bound to a loopback address, so no other host can reach it
}

// Ports says where a host listens. The lists are sorted by number, and a number may occur several times.
type Ports struct {
	Open, Ever []Port
	Opens      int // how often the host has opened one
}

// PortsOf returns the ports of a *simnet.Host.
var PortsOf func(host any) Ports

// Listen says at which ports a container is meant to listen. One open port is enough, because the others may be
// those of a feature that is turned off.
type Listen struct {
	Ports []int
	// Required says that it has to open one of them. Otherwise they are only checked once it has done so.
	Required bool
	// Unless names other nodes that the ports may be meant for. It is not required once one of them has listened.
	Unless []string
	// Remedy is a sentence that tells the user how to turn the check off.
	Remedy string
}

// A Condition says what is wrong with a node, as far as that can be seen from outside of its programs.
type Condition struct {
	Down  error // its service does not run, and has not exited with code 0 either
	Loops error // it keeps ending, and its present process has not yet got further than those before
	Deaf  error // it does not listen, although it should
	// Waits says that it is down because it still repeats a command of its start script.
	Waits bool
	// Ended says how a process of the node last ended by itself. It is "" if none has.
	Ended string
}

// Err returns the first thing that is wrong, or nil.
func (c Condition) Err() error { return cmp.Or(c.Loops, c.Down, c.Deaf) }

// ConditionOf returns the condition of a *sim.Node.
var ConditionOf func(node any) Condition

// NoteService tells the summary of a passing test that a *sim.Node runs a service of a compose file. Runs describes
// the service if its steps can't, as with an image.
var NoteService func(node any, runs ...string)

// NoteLeftOut tells the summary of a passing test that a *sim.World does without a service, and why.
var NoteLeftOut func(world any, service, why string)
