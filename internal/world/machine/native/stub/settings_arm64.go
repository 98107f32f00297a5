//go:build linux

package stub

import "syscall"

// threadSettings are the state of a thread that its frame lacks.
type threadSettings struct{ tls uintptr }

// settings also gets the thread into the agent, which passes TPIDR_EL0 whenever it asks for a command.
func (t *Thread) settings() (threadSettings, error) {
	if !t.enter() {
		return threadSettings{}, syscall.ESRCH
	}
	return threadSettings{tls: t.call.args[1]}, nil
}

// changeSettings has nothing to do, since a new thread gets its TLS from clone.
func (t *Thread) changeSettings(_, _ threadSettings) error { return nil }
