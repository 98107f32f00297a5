package machine

import "slices"

// A Missing is a kind of thing that a program may look for in vain.
type Missing int

const (
	MissingHost     Missing = iota // a name that a Go program looks up, and that no node has
	MissingAddress                 // one that no node has, or the path of a Unix socket that is not there
	MissingFile                    // one that a program asks about, as with stat
	MissingProgram                 // one that can't be started
	MissingVariable                // of a Go program's environment
)

// UnknownHosts returns the names that Go programs have looked up in vain.
func (m *Machine) UnknownHosts() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clip(m.unknown)
}

// Miss tells Misses of something.
func (m *Machine) Miss(what Missing, name string) {
	if what == MissingHost {
		m.mu.Lock()
		if !slices.Contains(m.unknown, name) { // a program may keep trying
			m.unknown = append(m.unknown, name)
		}
		m.mu.Unlock()
	}
	if m.Misses != nil {
		m.Misses(what, name)
	}
}

// Find tells Finds of something.
func (m *Machine) Find(what Missing, name string) {
	if m.Finds != nil {
		m.Finds(what, name)
	}
}
