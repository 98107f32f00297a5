package sim

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	simnet "github.com/terrella-go/terrella/net"
)

// A cluster lets faults happen to the nodes of a world.
type cluster struct{ *World }

var _ faults.Cluster = cluster{}

func (c cluster) Machines() []string {
	return namesOf(slices.DeleteFunc(c.dir.all(), (*Node).isInternal))
}

// isInternal reports whether the node is a part of the simulator, and no machine of the system under test.
func (n *Node) isInternal() bool { return n.container != nil && n.container.Internal }

func (c cluster) Net() *simnet.Network { return c.net }

func (c cluster) Go(key prng.Key, f func()) { c.system.Go(key, f) }

func (c cluster) Fail(err error) { c.misused("%v", err) }

func (c cluster) WhenIdle(f func()) { c.whenIdle(f) }

func (c cluster) PacketsSent() map[string]int64 { return hooks.PacketsSent(c.net) }

func (c cluster) Role(name string) (holders func() []string, zone bool) {
	c.mu.Lock()
	r, ok := c.roles[name]
	c.mu.Unlock()
	if !ok {
		return nil, false
	}
	return func() []string { return c.holders(r) }, r.zone
}

func (c cluster) Version(name string) (upgrade func(machine string)) {
	c.mu.Lock()
	boot := c.versions[name]
	c.mu.Unlock()
	if boot == nil {
		return c.programVersion(name)
	}
	return func(machine string) {
		n := c.dir.node(machine)
		n.setBoot(boot)
		if n.Running() {
			n.Upgrade(boot)
		}
	}
}

func (c cluster) Clock(machine string) *clock.Skewed {
	n := c.dir.node(machine)
	n.changeFaults(func(s *faultState) { s.clock = true })
	return n.clock
}

// SwapDisk leaves the faults of the disk with the machine, for which they were planned.
func (c cluster) SwapDisk(machine string, d *disk.Disk) *disk.Disk {
	n := c.dir.node(machine)
	old := n.swapDisk(d)
	n.machine.ChangeDisk()
	if d != nil {
		hooks.MoveDisk(d, n.name, func() time.Time { return n.clock.Now().Local() })
	}
	if old != nil {
		hooks.MoveFaults(old, n.simDisk())
	}
	return old
}

func (c cluster) FailDisk(machine string, f disk.Fault) (end func(), err error) {
	n := c.dir.node(machine)
	n.changeFaults(func(s *faultState) { s.disk = true })
	return n.simDisk().Inject(f)
}

func (c cluster) Down(machine string, how faults.Outage) (up func()) {
	n := c.dir.node(machine)
	var heals int
	n.changeFaults(func(s *faultState) {
		heals = s.heals
		s.holds++
		s.moved = s.moved || how == faults.Moved
	})
	switch how {
	case faults.Killed:
		n.Kill()
	case faults.Stopped:
		n.Stop()
	case faults.PowerFailure, faults.Moved:
		n.losePower()
	}
	return func() {
		start := false
		n.changeFaults(func(s *faultState) {
			if s.heals == heals { // else healing has forgotten this fault
				s.holds--
			}
			start = s.holds == 0 && n.state == crashed
		})
		if start {
			n.comeBack()
		}
	}
}

// comeBack starts a node that faults have taken down.
func (n *Node) comeBack() {
	host := (*simnet.Host).Restart
	n.changeFaults(func(s *faultState) {
		if s.moved {
			host, s.moved = (*simnet.Host).RestartElsewhere, false
		}
	})
	if n.wake(); !n.staysFinished(host) {
		n.restart(host)
	}
}

func (c cluster) Freeze(machine string) (thaw func()) {
	d, n := &c.dir, c.dir.node(machine)
	d.mu.Lock()
	n.faults.freezes++
	p, incarnation, heals := n.process, n.incarnation, n.faults.heals
	first := n.faults.freezes == 1 && n.state != crashed && !n.paused
	d.mu.Unlock()
	began := kernel.WorldTime()
	if first {
		n.freeze(p)
	}
	return func() {
		d.mu.Lock()
		same := n.incarnation == incarnation && n.faults.heals == heals && n.faults.freezes > 0
		if same {
			n.faults.freezes--
			n.faults.thawed.from, n.faults.thawed.to = began, kernel.WorldTime()
		}
		last := same && n.faults.freezes == 0 && n.state != crashed && !n.paused
		d.mu.Unlock()
		if last {
			n.thaw(p)
		}
	}
}

// A suspension keeps a machine's kernel from running.
type suspension struct{ startClock func() }

// Sleep stops the machine's clock too. A new process ends the sleep: it needs a kernel that runs.
func (c cluster) Sleep(machine string) (wake func()) {
	n := c.dir.node(machine)
	own := &suspension{n.clock.Stop()}
	n.changeFaults(func(s *faultState) { s.sleeps = append(s.sleeps, own) })
	n.host.Pause()
	return func() { n.endSleeps(func(s *suspension) bool { return s == own }) }
}

// wake ends all suspensions of the node.
func (n *Node) wake() { n.endSleeps(func(*suspension) bool { return true }) }

func (n *Node) endSleeps(ends func(*suspension) bool) {
	var ended, left []*suspension
	n.changeFaults(func(s *faultState) {
		for _, sleep := range s.sleeps {
			if ends(sleep) {
				ended = append(ended, sleep)
			} else {
				left = append(left, sleep)
			}
		}
		s.sleeps = left
	})
	for _, sleep := range ended {
		sleep.startClock()
	}
	if len(ended) > 0 && len(left) == 0 {
		n.host.Resume()
	}
}

// A faultState is what faults do to a node. It is guarded by the directory's lock.
type faultState struct {
	holds   int           // faults that keep it down
	freezes int           // faults that keep the present process from running
	sleeps  []*suspension // faults that keep the machine from running
	heals   int           // how often it was healed
	moved   bool          // it is to come back with another address
	clock   bool          // there were faults of its clock since it was healed
	disk    bool          // there were faults of its disk
	gaveUp  bool          // the process ended because of its disk, and is to be started again

	service serviceFaults

	// thawed is when faults last kept the process from running.
	thawed struct{ from, to time.Time }
}

func (n *Node) changeFaults(f func(*faultState)) {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	f(&n.faults)
}

// processBegins is called when a new process starts.
func (s *faultState) processBegins() { s.freezes, s.gaveUp = 0, false }

// frozen reports whether faults keep the node's process from running.
func (n *Node) frozen() bool {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	return n.faults.freezes > 0
}

// revive ends what faults do to the node, and starts it if it is down.
func (n *Node) revive() {
	var frozen, clock, down bool
	n.changeFaults(func(s *faultState) {
		frozen, clock = s.freezes > 0 && n.state != crashed && !n.paused, s.clock
		s.holds, s.freezes, s.clock = 0, 0, false
		s.heals++
		if n.container != nil {
			n.container.restarts = restarts{began: n.container.restarts.began}
		}
	})
	if frozen {
		n.thaw(n.present())
	}
	n.wake()
	if clock {
		hooks.CorrectClock(n.clock)
	}
	n.host.Resume()
	n.Resume()
	n.changeFaults(func(s *faultState) {
		stuck := s.disk && n.container != nil && n.container.RestartAtHeal
		down = n.state == crashed || n.state == exited && s.gaveUp || stuck
	})
	if !down {
		return
	}
	if m, _ := kernel.Now(); n.world.dir.at(m.Group) == n {
		n.Restart() // it knows what to do on the node itself
	}
	n.comeBack()
}
