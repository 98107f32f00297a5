package faults

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/kernel"
	simnet "github.com/terrella-go/terrella/net"
)

// A Cluster is what faults happen to: the machines of one world, by their names, and their network.
// Several faults may do the same to one machine. It then lasts until the last of them has ended.
type Cluster interface {
	// Machines returns the names of all machines, in the order in which they were added.
	Machines() []string
	// Owner returns the machine whose process a group of goroutines is, or "".
	Owner(kernel.Group) string
	// IsExternal reports whether a name is that of a machine which stands for an outside service.
	IsExternal(name string) bool
	// Down ends a machine's process and keeps it from starting until up is called.
	Down(machine string, how Outage) (up func())
	// Freeze keeps a machine's process from running until thaw is called.
	Freeze(machine string) (thaw func())
	// Sleep keeps a machine's kernel from running until wake is called.
	Sleep(machine string) (wake func())
	// Collect has a machine's process collect its garbage, and returns afterwards.
	Collect(machine string)
	// SwapDisk gives a machine another disk, nil for a new one, and returns the one it had.
	SwapDisk(machine string, d *disk.Disk) *disk.Disk
	// HasUnsynced reports whether a power failure could take anything from a machine's disk.
	HasUnsynced(machine string) bool
	// DiskChanges is hooks.Disk.Changes for a machine's disk.
	DiskChanges(machine string) (ofNames uint64, hasUnsyncedData bool)
	// FailDisk begins a fault on a machine's disk. It lasts until end is called.
	FailDisk(machine string, f disk.Fault) (end func(), err error)
	// CanErr reports whether a machine runs a service that carries out a kind of fault.
	CanErr(machine, kind string) bool
	// Err has a machine's service carry out a fault until end is called. End is nil if it can't. For an outside API,
	// amount is how many requests the fault concerns, and 0 means all.
	Err(machine, kind string, amount int64) (end func())
	// Replicated returns the servers that have standbys.
	Replicated() []Replicated
	// Clock returns a machine's clock.
	Clock(machine string) *clock.Skewed
	// Net returns the network.
	Net() *simnet.Network
	// PacketsSent returns how many packets each machine has sent to others.
	PacketsSent() map[string]int64
	// Version returns a function that upgrades a machine to a version, nil if there is none of that
	// name.
	Version(name string) (upgrade func(machine string))
	// Role returns a function that names the machines that have a role, nil if there is none of
	// that name. Faults strike one of them.
	Role(name string) (holders func() []string)
	// WhenIdle calls f when all goroutines of the world wait, and returns afterwards.
	WhenIdle(f func())
	// Go starts a goroutine of the simulator's own: its work takes no time, so one fault more moves
	// nothing else.
	Go(key prng.Key, f func())
	// Fail ends the world as a failure.
	Fail(err error)
}

// An Outage is a way in which a machine goes down, and comes back.
type Outage uint8

// The outages.
const (
	PowerFailure      Outage = iota
	Killed                   // as by SIGKILL
	Stopped                  // it was asked to stop
	Moved                    // a power failure; the machine returns with another address
	WorstPowerFailure        // a power failure that nothing survives which was not synced
)

// Wait waits for a time. It returns false if over is closed before that.
func Wait(d time.Duration, over <-chan struct{}) bool {
	if d > 0 {
		t := time.NewTimer(d)
		defer t.Stop()
		select {
		case <-t.C:
		case <-over:
			return false
		}
	}
	select {
	case <-over: // at the same moment
		return false
	default:
		return true
	}
}

// inTurn returns a function that calls the given ones, the last first.
func inTurn(ends []func()) func() {
	return func() {
		for _, end := range slices.Backward(ends) {
			end()
		}
	}
}

// An effect begins a fault. The fault lasts until end is called, which may be nil.
type effect func(Cluster, *Active) (end func(), err error)

// each returns the effect of a fault that does the same to each victim.
func each(begin func(c Cluster, a *Active, machine string) (end func(), err error)) effect {
	return func(c Cluster, a *Active) (func(), error) {
		var ends []func()
		for _, machine := range a.Victims() {
			end, err := begin(c, a, machine)
			if err != nil {
				return nil, err
			}
			if end != nil {
				ends = append(ends, end)
			}
		}
		return inTurn(ends), nil
	}
}
