package sim

import (
	"time"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/prng"
	simnet "github.com/terrella-go/terrella/net"
)

// A cluster lets faults happen to the nodes of a world.
type cluster struct{ *World }

var _ faults.Cluster = cluster{}

func (c cluster) Machines() []string { return c.dir.names() }

func (c cluster) Net() *simnet.Network { return c.net }

func (c cluster) Go(key prng.Key, f func()) { c.system.Go(key, f) }

func (c cluster) Fail(err error) { c.Fatalf("sim: %v", err) }

func (c cluster) WhenIdle(f func()) { c.whenIdle(f) }

func (c cluster) PacketsSent() map[string]int64 { return hooks.PacketsSent(c.net) }

func (c cluster) Role(name string) (holders func() []string) {
	r, ok := c.roles[name]
	if !ok {
		return nil
	}
	return func() []string {
		var names []string
		for _, n := range c.servers() {
			if r.holds(n) {
				names = append(names, n.name)
			}
		}
		return names
	}
}

func (c cluster) Version(name string) (upgrade func(machine string)) {
	boot := c.versions[name]
	if boot == nil {
		return nil
	}
	return func(machine string) {
		n := c.dir.node(machine)
		n.setBoot(boot)
		if n.Running() {
			n.Upgrade(boot)
		}
	}
}

func (c cluster) Clock(machine string) *clock.Skewed { return c.dir.node(machine).clock }

func (c cluster) SwapDisk(machine string, d *disk.Disk) *disk.Disk {
	return c.dir.node(machine).swapDisk(d)
}

func (c cluster) FailDisk(machine string, f disk.Fault) (end func(), err error) {
	n := c.dir.node(machine)
	stop, err := n.simDisk().Inject(f)
	if err != nil {
		return nil, err
	}
	n.count(&n.faults.disks, 1)
	return func() {
		stop()
		n.count(&n.faults.disks, -1)
	}, nil
}

func (c cluster) Down(machine string, how faults.Outage) (up func()) {
	n := c.dir.node(machine)
	n.count(&n.faults.holds, 1)
	restart := (*simnet.Host).Restart
	switch how {
	case faults.Killed:
		n.Kill()
	case faults.Stopped:
		n.Stop()
	case faults.Moved:
		restart = (*simnet.Host).RestartElsewhere
		fallthrough
	case faults.PowerFailure:
		n.Crash()
	}
	return func() {
		c.dir.mu.Lock()
		n.faults.holds = max(n.faults.holds-1, 0) // healing has forgotten them
		start := n.faults.holds == 0 && n.state == crashed
		c.dir.mu.Unlock()
		if start {
			n.restart(restart)
		}
	}
}

func (c cluster) Freeze(machine string) (thaw func()) {
	d, n := &c.dir, c.dir.node(machine)
	d.mu.Lock()
	n.faults.freezes++
	p, incarnation := n.process, n.incarnation
	first := n.faults.freezes == 1 && n.state != crashed && !n.paused
	d.mu.Unlock()
	if first {
		p.group.Freeze()
	}
	return func() {
		d.mu.Lock()
		same := n.incarnation == incarnation && n.faults.freezes > 0
		if same {
			n.faults.freezes--
		}
		last := same && n.faults.freezes == 0 && n.state != crashed && !n.paused
		d.mu.Unlock()
		if last {
			p.group.Thaw()
		}
	}
}

func (c cluster) Sleep(machine string) (wake func()) {
	n := c.dir.node(machine)
	if n.count(&n.faults.sleeps, 1) == 1 {
		n.host.Pause()
	}
	return func() {
		if n.count(&n.faults.sleeps, -1) == 0 {
			n.host.Resume()
		}
	}
}

// A faultState is what active faults do to a node. It is guarded by the directory's lock.
type faultState struct {
	holds   int  // faults that keep it down
	freezes int  // faults that keep the present process from running
	sleeps  int  // faults that keep the machine from running
	disks   int  // faults on its disk
	disk    bool // there were faults on the disk since the present process began
	gaveUp  bool // the process ended because of them, and is to be started again
}

// count adds to one of the numbers of a node's fault state, and returns it.
func (n *Node) count(number *int, by int) int {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	*number += by
	n.faults.disk = n.faults.disk || n.faults.disks > 0
	return *number
}

// processBegins is called when a new process starts.
func (s *faultState) processBegins() { s.freezes, s.gaveUp, s.disk = 0, false, s.disks > 0 }

// frozen reports whether faults keep the node's process from running.
func (n *Node) frozen() bool {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	return n.faults.freezes > 0
}

// superviseAfter is how long a process is down that gave up because of its disk.
const superviseAfter = time.Second

// gaveUp reports whether an error of the boot function is no failure of the world: a process may
// give up when its disk fails. It is then started again, as an init system does, until it stays.
func (n *Node) gaveUp(err error) bool {
	w, d := n.world, &n.world.dir
	d.mu.Lock()
	excused := n.faults.disk
	n.faults.gaveUp = excused
	incarnation := n.incarnation
	d.mu.Unlock()
	if !excused {
		return false
	}
	w.Logf("node %s gives up: %v", n.name, err)
	healed := w.injector.Healed()
	w.system.Go(n.key.Name("supervisor").Num(uint64(incarnation)), func() {
		if !faults.Wait(superviseAfter, healed) {
			return // Heal has started it
		}
		d.mu.Lock()
		again := n.incarnation == incarnation && n.faults.gaveUp && n.faults.holds == 0
		d.mu.Unlock()
		if again {
			n.Restart()
		}
	})
	return true
}

// revive ends what faults do to the node, and starts it if it is down.
func (n *Node) revive() {
	n.world.dir.mu.Lock()
	n.faults.holds, n.faults.sleeps = 0, 0
	frozen := n.faults.freezes > 0 && n.state != crashed && !n.paused
	n.faults.freezes = 0
	p := n.process
	n.world.dir.mu.Unlock()
	if frozen {
		p.group.Thaw()
	}
	n.host.Resume()
	n.Resume()
	n.world.dir.mu.Lock()
	down := n.state == crashed || n.state == exited && n.faults.gaveUp
	n.world.dir.mu.Unlock()
	if down {
		n.Restart()
	}
}
