//go:build !linux

package machine

// Only Linux has simulated processes.
type processTable struct{}

func (processTable) release() {}

// ShareDisk does nothing, since programs have the real files.
func (m *Machine) ShareDisk(*Machine) {}

// Boot starts the kernel, unless it runs.
func (m *Machine) Boot() { m.boot() }
