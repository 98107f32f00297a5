//go:build !linux

package machine

// Only Linux has simulated processes.
type processTable struct{}

func (processTable) release() {}

// Boot starts the kernel, unless it runs.
func (m *Machine) Boot() { m.boot() }
