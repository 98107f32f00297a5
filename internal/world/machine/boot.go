package machine

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// boots says when a machine's kernel started last. It is guarded by the machine's lock.
type boots struct {
	count              uint64
	on                 bool
	monotonic, stopped time.Duration // what the machine's clock showed then
}

// bootTakes is the uptime at which a machine starts its first process.
const bootTakes = time.Minute

// PowerOff is called when the power fails. It reports whether the machine was on.
func (m *Machine) PowerOff() (wasOn bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	wasOn, m.boots.on = m.boots.on, false
	return wasOn
}

// boot starts the kernel, unless it runs. It returns what CLOCK_MONOTONIC shows.
func (m *Machine) boot() time.Duration {
	monotonic, stopped := m.readClock()
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.boots.on {
		m.boots = boots{m.boots.count + 1, true, monotonic, stopped}
	}
	return bootTakes + monotonic - m.boots.monotonic
}

// uptime returns how long the kernel has run, and how long it was suspended besides.
func (m *Machine) uptime() (running, suspended time.Duration) {
	monotonic, stopped := m.readClock()
	m.mu.Lock()
	defer m.mu.Unlock()
	return bootTakes + monotonic - m.boots.monotonic, stopped - m.boots.stopped
}

func (m *Machine) readClock() (monotonic, stopped time.Duration) {
	if m.Clock == nil {
		return time.Duration(kernel.Nano(kernel.WorldTime())), 0
	}
	return m.Clock()
}

// bootID returns a random UUID, which is another after each boot.
func (m *Machine) bootID() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := rand.NewPCG(m.Seed, m.boots.count)
	return uuid(r.Uint64(), r.Uint64())
}

// uuid returns a UUID of version 4.
func uuid(a, b uint64) string {
	return fmt.Sprintf("%08x-%04x-4%03x-%04x-%012x", a>>32, a>>16&0xffff, a&0xfff, 0x8000|b>>50, b&(1<<48-1))
}
