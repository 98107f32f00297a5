package node

import (
	"runtime"
	"time"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	simnet "github.com/terrella-go/terrella/net"
)

// This file has what storms and plans do to a node. Several faults may overlap, so each returns the function that ends it.

// A faultState is what faults do to a node.
type faultState struct {
	holds   int           // faults that keep it down
	freezes int           // faults that keep the present process from running
	sleeps  []*suspension // faults that keep the machine from running
	heals   int           // how often it was healed
	moved   bool          // it is to come back with another address
	clock   bool          // there were faults of its clock since it was healed
	disk    bool          // there were faults of its disk
	restart bool          // its process has ended by itself, and is to be started again
	dragged bool          // the power has failed on a node whose disk it shares, and it comes back with that node

	// thawed is when faults last kept the process from running.
	thawed struct{ from, to time.Time }
}

// MarkExternal says that the node stands for an outside service.
func (n *Node) MarkExternal() { n.locked(func() { n.external = true }) }

// IsExternal reports whether it does.
func (n *Node) IsExternal() (is bool) {
	n.locked(func() { is = n.external })
	return is
}

// FaultyClock returns the node's clock for a fault to change. Revive sets it right again.
func (n *Node) FaultyClock() *clock.Skewed {
	n.locked(func() { n.faults.clock = true })
	return n.Clock
}

// SwapDisk gives the node another disk, and returns the one that it had. The faults of the disk stay with the machine,
// for which they were planned. A shared disk can only be replaced by a new one, and goes nowhere else.
func (n *Node) SwapDisk(d *disk.Disk) *disk.Disk {
	if n.shared != nil {
		n.shared.wipe(n)
		return nil
	}
	old := n.swapDisk(d)
	n.Machine.ChangeDisk()
	if d != nil {
		hooks.OfDisk(d).Move(n.Name, n.localTime)
	}
	if old != nil {
		hooks.OfDisk(old).MoveFaults(n.Disk())
	}
	return old
}

// FailDisk begins a fault of the node's disk.
func (n *Node) FailDisk(f disk.Fault) (end func(), err error) {
	for _, user := range n.onMachine() {
		n.locked(func() { user.faults.disk = true })
	}
	return n.Disk().Inject(f)
}

// Down takes the node down. A power failure also takes the nodes that share its disk.
func (n *Node) Down(how faults.Outage) (up func()) {
	victims := []*Node{n}
	if how != faults.Killed && how != faults.Stopped { // the power fails
		victims = n.onMachine()
	}
	var releases []func()
	for _, victim := range victims {
		releases = append(releases, victim.hold(victim == n && how == faults.Moved))
	}
	switch how {
	case faults.Killed:
		n.Kill()
	case faults.Stopped:
		n.Stop()
	case faults.PowerFailure, faults.Moved:
		n.Crash()
	case faults.WorstPowerFailure:
		n.crash(func(d *disk.Disk) *disk.Disk { return hooks.OfDisk(d).CrashLosingAll().(*disk.Disk) })
	}
	return func() {
		for _, release := range releases {
			release()
		}
	}
}

// hold keeps the node from coming back until release is called. Moved says that it gets another address then.
func (n *Node) hold(moved bool) (release func()) {
	s := &n.faults
	var heals int
	n.locked(func() {
		heals = s.heals
		s.holds++
		s.moved = s.moved || moved
	})
	return func() {
		start := false
		n.locked(func() {
			if s.heals == heals { // else healing has forgotten this fault
				s.holds--
			}
			start = s.holds == 0 && n.state == Crashed
		})
		if start {
			n.comeBack()
		}
	}
}

// IsHeldDown reports whether a fault keeps the node down.
func (n *Node) IsHeldDown() (is bool) {
	n.locked(func() { is = n.faults.holds > 0 })
	return is
}

// ExpectRestart notes that the process which is ending is to be started again. Revive then does that at once.
func (n *Node) ExpectRestart() { n.locked(func() { n.faults.restart = true }) }

// comeBack starts a node that faults have taken down. The machine of a finished job comes back without a process.
func (n *Node) comeBack() {
	host := (*simnet.Host).Restart
	n.locked(func() {
		if n.faults.moved {
			host, n.faults.moved = (*simnet.Host).RestartElsewhere, false
		}
	})
	if n.Wake(); n.Supervisor == nil || !n.Supervisor.Finished() {
		n.restart(host)
		return
	}
	n.become(Exited)
	host(n.Host)
}

// Freeze keeps the node's present process from running.
func (n *Node) Freeze() (thaw func()) {
	c, s := n.cluster, &n.faults
	c.mu.Lock()
	s.freezes++
	p, incarnation, heals := n.process, n.incarnation, s.heals
	first := s.freezes == 1 && n.state != Crashed && !n.paused
	c.mu.Unlock()
	began := kernel.WorldTime()
	if first {
		n.freeze(p)
	}
	return func() {
		c.mu.Lock()
		same := n.incarnation == incarnation && s.heals == heals && s.freezes > 0
		if same {
			s.freezes--
			s.thawed.from, s.thawed.to = began, kernel.WorldTime()
		}
		last := same && s.freezes == 0 && n.state != Crashed && !n.paused
		c.mu.Unlock()
		if last {
			n.Thaw(p)
		}
	}
}

// A suspension keeps a machine's kernel from running.
type suspension struct{ startClock func() }

// Sleep suspends the machine, and stops its clock too. A new process ends the sleep: it needs a kernel that runs.
func (n *Node) Sleep() (wake func()) {
	own := &suspension{n.Clock.Stop()}
	n.locked(func() { n.faults.sleeps = append(n.faults.sleeps, own) })
	n.Host.Pause()
	return func() { n.endSleeps(func(s *suspension) bool { return s == own }) }
}

// Wake ends all suspensions of the node.
func (n *Node) Wake() { n.endSleeps(func(*suspension) bool { return true }) }

func (n *Node) endSleeps(ends func(*suspension) bool) {
	var ended, left []*suspension
	n.locked(func() {
		for _, sleep := range n.faults.sleeps {
			if ends(sleep) {
				ended = append(ended, sleep)
			} else {
				left = append(left, sleep)
			}
		}
		n.faults.sleeps = left
	})
	for _, sleep := range ended {
		sleep.startClock()
	}
	if len(ended) > 0 && len(left) == 0 {
		n.Host.Resume()
	}
}

// Collect runs the garbage collector in the node's process, and in its guests.
func (n *Node) Collect() {
	n.Do(n.Process(), "collection", runtime.GC)
	for _, s := range n.guests(n.Process()) {
		n.Do(s.Process, "collection", runtime.GC)
	}
}

// Revive ends what faults do to the node, and starts it if it is down.
func (n *Node) Revive() {
	s := &n.faults
	var frozen, clock, down bool
	n.locked(func() {
		frozen, clock = s.freezes > 0 && n.state != Crashed && !n.paused, s.clock
		s.holds, s.freezes, s.clock = 0, 0, false
		s.heals++
	})
	if n.Supervisor != nil {
		n.Supervisor.Healed()
	}
	if frozen {
		n.Thaw(n.Process())
	}
	n.Wake()
	if clock {
		hooks.OfClock(n.Clock).Correct()
	}
	n.Host.Resume()
	n.Resume()
	n.locked(func() { down = n.state == Crashed || n.state == Exited && s.restart || s.disk && n.RestartAtHeal })
	if !down {
		return
	}
	if n.cluster.Current() == n {
		n.Restart() // it knows what to do on the node itself
	}
	n.comeBack()
}
