package node

import (
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// Disk returns the node's disk, and makes one if it has none.
func (n *Node) Disk() *disk.Disk {
	if d := n.UsedDisk(); d != nil {
		return d
	}
	c := n.cluster
	o, chosen := c.World.DiskOptions()
	if n.DiskOptions != nil {
		o, chosen = *n.DiskOptions, true
	}
	if n.Supervisor != nil {
		n.Supervisor.ShapeDisk(&o, chosen)
	}
	if n.shared != nil {
		return n.shared.view(n, o, chosen)
	}
	c.Injector.SetModel(n.Name, !chosen, &o)
	c.mu.Lock()
	defer c.mu.Unlock()
	if n.disk == nil {
		n.disk = n.newDisk(o, c.World.DiskHooks())
		if n.installing {
			n.installed = hooks.OfDisk(n.disk).BeginEquip()
		}
	}
	return n.disk
}

// newDisk returns a disk for the node that is connected to the world.
func (n *Node) newDisk(o disk.Options, connection hooks.DiskConfig) *disk.Disk {
	o.Seed, o.Now = n.Key.Name("disk").Uint64(), n.localTime
	d := disk.New(o)
	connection.Node, connection.Immune = n.Name, n.Immune
	hooks.OfDisk(d).Configure(connection)
	return d
}

// UsedDisk returns the node's disk, or nil if nobody has asked for it.
func (n *Node) UsedDisk() (d *disk.Disk) {
	n.locked(func() { d = n.disk })
	return d
}

func (n *Node) localTime() time.Time { return n.Clock.Now().Local() }

// swapDisk gives the node another disk and returns the one it had.
func (n *Node) swapDisk(d *disk.Disk) (old *disk.Disk) {
	n.locked(func() { old, n.disk = n.disk, d })
	return old
}

// crashDisk replaces the node's disk by what survives a crash.
func (n *Node) crashDisk(survive func(*disk.Disk) *disk.Disk) {
	if d := n.swapDisk(nil); d != nil {
		n.swapDisk(survive(d))
	}
}

// IsInstalling reports whether [Options.Installing] still holds.
func (n *Node) IsInstalling() (is bool) {
	n.locked(func() { is = n.installing })
	return is
}

// EndInstalling makes the node's disk an ordinary one.
func (n *Node) EndInstalling() {
	var end func()
	n.locked(func() { end, n.installing, n.installed = n.installed, false, nil })
	if end != nil {
		end()
	}
}
