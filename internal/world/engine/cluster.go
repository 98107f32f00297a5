package engine

import (
	"slices"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
	simnet "github.com/terrella-go/terrella/net"
)

// A cluster lets faults happen to the nodes of a world.
type cluster struct{ *World }

var _ faults.Cluster = cluster{}

func (c cluster) Machines() []string {
	return nodeNames(slices.DeleteFunc(c.nodes.All(), func(n *node.Node) bool { return n.Internal }))
}

func (c cluster) Owner(g kernel.Group) string {
	name, _ := c.nodes.Owner(g)
	return name
}

func (c cluster) IsExternal(name string) bool {
	n := c.nodes.Named(name)
	return n != nil && n.IsExternal()
}

func (c cluster) Net() *simnet.Network { return c.nodes.Net }

func (c cluster) Go(key prng.Key, f func()) { c.nodes.System.Go(key, f) }

func (c cluster) Fail(err error) { c.misused("%v", err) }

func (c cluster) WhenIdle(f func()) { c.idle.whenIdle(f) }

func (c cluster) PacketsSent() map[string]int64 { return hooks.OfNetwork(c.nodes.Net).PacketsSent() }

func (c cluster) Role(name string) (holders func() []string) {
	c.mu.Lock()
	r, ok := c.roles[name]
	c.mu.Unlock()
	if !ok {
		return nil
	}
	return func() []string { return c.holders(r) }
}

func (c cluster) Version(name string) (upgrade func(machine string)) {
	c.mu.Lock()
	boot := c.versions[name]
	c.mu.Unlock()
	if boot == nil {
		return c.containers.Version(name)
	}
	return func(machine string) {
		n := nodeOf(c.nodes.Named(machine))
		n.setBoot(boot)
		if n.Running() {
			n.restartWith(boot)
		}
	}
}

func (c cluster) Clock(machine string) *clock.Skewed { return c.nodes.Named(machine).FaultyClock() }

func (c cluster) SwapDisk(machine string, d *disk.Disk) *disk.Disk {
	c.databases.losesDisk(machine)
	c.replicas.newDisk(machine)
	return c.nodes.Named(machine).SwapDisk(d)
}

func (c cluster) FailDisk(machine string, f disk.Fault) (end func(), err error) {
	return c.nodes.Named(machine).FailDisk(f)
}

func (c cluster) Down(machine string, how faults.Outage) (up func()) {
	return c.nodes.Named(machine).Down(how)
}

func (c cluster) HasUnsynced(machine string) bool {
	d := c.nodes.Named(machine).UsedDisk()
	return d != nil && hooks.OfDisk(d).HasUnsynced()
}

func (c cluster) DiskChanges(machine string) (ofNames uint64, hasUnsyncedData bool) {
	if d := c.nodes.Named(machine).UsedDisk(); d != nil {
		return hooks.OfDisk(d).Changes()
	}
	return 0, false
}

func (c cluster) Freeze(machine string) (thaw func()) { return c.nodes.Named(machine).Freeze() }

func (c cluster) Sleep(machine string) (wake func()) { return c.nodes.Named(machine).Sleep() }

func (c cluster) Collect(machine string) { c.nodes.Named(machine).Collect() }

func (c cluster) CanErr(machine, kind string) bool {
	n := c.nodes.Named(machine)
	if f := (faults.Fault{Kind: kind}); f.IsOfAPI() {
		return n != nil && c.stores.storageOf(n).API != nil
	}
	return container.Of(n).CarriesOut(kind)
}

func (c cluster) Err(machine, kind string, amount int64) (end func()) {
	n := c.nodes.Named(machine)
	if f := (faults.Fault{Kind: kind}); f.IsOfAPI() && c.CanErr(machine, kind) {
		return c.stores.storageOf(n).API.BeginFault(kind, int(amount))
	}
	return container.Of(n).BeginFault(kind, amount)
}
