package control

import "cmp"

// Listen says at which ports a container is meant to listen. One open port is usually enough, because the others may
// be those of a feature that is turned off.
type Listen struct {
	// Service is the name that its replicas have in common.
	Service string
	Ports   []int
	// Promised are the ports that the user has given to this very service, and is told about if they stay closed.
	Promised []int
	// Required says that it has to open one of them. Otherwise they are only checked once it has done so.
	Required bool
	// Unless names other nodes that the ports may be meant for. It is not required once one of them has listened.
	Unless []string
	// Hinted says that only a Dockerfile names them, so the service's settings may choose another port.
	Hinted bool
	// Composed says that the ports come from a compose file, and not from a deployment.
	Composed bool
}

// A Condition says what is wrong with a node, as far as that can be seen from outside of its programs.
type Condition struct {
	Down  error // its service does not run, and has not exited with code 0 either
	Loops error // it keeps ending, and its present process has not yet got further than those before
	Deaf  error // it does not listen, although it should
	// Elsewhere says that it is deaf, but listens on another port and seems to wait for nothing.
	Elsewhere bool
	// Waits says that it is down because it still repeats a command of its start script.
	Waits bool
	// Ended says how a process of the node last ended by itself. It is "" if none has.
	Ended string
}

// Err returns the first thing that is wrong, or nil.
func (c Condition) Err() error { return cmp.Or(c.Loops, c.Down, c.Deaf) }
