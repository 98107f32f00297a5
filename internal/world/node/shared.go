package node

import (
	"slices"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// A sharedDisk is that of several nodes, which are containers on one machine. The disk of each of them is a view of it.
// The cluster's lock guards its fields.
type sharedDisk struct {
	nodes []*Node    // in the order in which they were added
	disk  *disk.Disk // nil until a view is asked for
}

// share puts a new node on the machine of those that have its disk.
func (c *Cluster) share(n *Node) {
	n.locked(func() {
		hasIt := func(o *Node) bool { return o.shared != nil && slices.Contains(n.Sharing.Nodes, o.Name) }
		if i := slices.IndexFunc(c.nodes, hasIt); i >= 0 {
			n.shared = c.nodes[i].shared
		} else {
			n.shared = new(sharedDisk)
		}
		n.shared.nodes = append(n.shared.nodes, n)
		n.Machine.ShareDisk(n.shared.nodes[0].Machine)
	})
}

// onMachine returns the node and those that share its disk, in the order in which they were added.
func (n *Node) onMachine() (all []*Node) {
	if n.shared == nil {
		return []*Node{n}
	}
	n.locked(func() { all = slices.Clone(n.shared.nodes) })
	return all
}

// SharesDisk implements faults.Sharing.
func (c *Cluster) SharesDisk(name string) bool { return c.sharer(name) != nil }

// Neighbours implements faults.Sharing.
func (c *Cluster) Neighbours(name string) (names []string) {
	if n := c.sharer(name); n != nil {
		for _, other := range n.onMachine() {
			if other != n && !other.Supervisor.Finished() {
				names = append(names, other.Name)
			}
		}
	}
	return names
}

// sharer returns the node of a name if that shares its disk, and else nil. The schedule does not show the question.
func (c *Cluster) sharer(name string) (n *Node) {
	kernel.Unmarked(0, func() { n = c.Named(name) })
	if n == nil || n.shared == nil {
		return nil
	}
	return n
}

// view gives a node its view of the disk, and makes the disk if it is the first to ask. The options are the same for
// all nodes, except for their files.
func (s *sharedDisk) view(n *Node, o disk.Options, chosen bool) *disk.Disk {
	c, names := n.cluster, n.Sharing.Nodes
	for i, name := range names { // a plan may give the model to any of them, but a storm draws only one
		c.Injector.SetModel(name, !chosen && i == 0, &o)
	}
	var err error
	n.locked(func() {
		connection := c.World.DiskHooks()
		if s.disk == nil {
			empty := o
			empty.Files, empty.Seed = nil, c.Key.Name("shared disk").Name(names[0]).Uint64()
			s.disk = disk.New(empty)
			hooks.OfDisk(s.disk).Configure(hooks.DiskConfig{Log: connection.Log, Node: names[0]})
		}
		connection.Aim = n.afterWholeCalls(connection.Aim)
		n.disk = n.newDisk(o, connection)
		err = hooks.OfDisk(n.disk).Join(s.disk, n.Sharing.Mounts)
	})
	if err != nil {
		c.World.Misused("node %q can't share its volumes: %v", n.Name, err)
	}
	return n.UsedDisk()
}

// afterWholeCalls postpones the faults that are aimed at the end of an operation of the disk until its system call is
// over. A process that was killed in between would have changed a file without the watches and the mappings of other
// nodes showing it. Reads and syncs change nothing, and a write tells them as it happens.
func (n *Node) afterWholeCalls(aim site.Aim) site.Aim {
	return func(call site.Call) (start, end func()) {
		start, strike := aim(call)
		if strike == nil || call.Kind == site.Read || call.Kind == site.Write || call.Kind == site.Sync {
			return start, strike
		}
		return start, func() { n.Machine.Postpone(strike) }
	}
}

// cutPower takes all nodes down at one moment, because the power has failed on one of them.
func (s *sharedDisk) cutPower(struck *Node, survive func(*disk.Disk) *disk.Disk) {
	var alone turn.Lock // while it is held, no process can see that another has ended
	alone.Lock()
	defer alone.Unlock()
	finishOwn, current := func() {}, struck.cluster.Current()
	for _, n := range struck.onMachine() {
		n.locked(func() { n.faults.dragged = n.faults.dragged || n != struck && n.state != Crashed })
		if finish := n.losePower((*disk.Disk).CrashProcess); n == current {
			finishOwn = finish
		} else {
			finish()
		}
	}
	if d := s.swap(struck, nil); d != nil {
		s.swap(struck, survive(d))
	}
	finishOwn()
}

// swap replaces the disk of a node's machine, and returns the one that it had.
func (s *sharedDisk) swap(n *Node, d *disk.Disk) (old *disk.Disk) {
	n.locked(func() { old, s.disk = s.disk, d })
	return old
}

// restorePower is called when a node has been restarted. It brings back those that went down only because they share
// the disk, unless a fault keeps them down.
func (s *sharedDisk) restorePower(restarted *Node) {
	for _, n := range restarted.onMachine() {
		back := false
		n.locked(func() {
			if n.faults.holds == 0 {
				back, n.faults.dragged = n.faults.dragged && n.state == Crashed, false
			}
		})
		if back {
			n.comeBack()
		}
	}
}

// wipe replaces the disk by a new one, while all nodes are down.
func (s *sharedDisk) wipe(struck *Node) {
	old, all := s.swap(struck, nil), struck.onMachine()
	for _, n := range all {
		n.swapDisk(nil)
		n.Machine.ChangeDisk()
	}
	for _, n := range all { // the volumes get their first files in the same order as before
		n.Disk()
	}
	if old != nil {
		hooks.OfDisk(old).MoveFaults(struck.Disk())
	}
}
