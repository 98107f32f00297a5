package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/pprof"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
	simnet "github.com/terrella-go/terrella/net"
)

// A Process is what a group of goroutines on a node is controlled by.
type Process struct {
	Group  kernel.Group
	System *goproc.Process
	Exited chan struct{} // closed when the boot function has returned
	Killed chan struct{} // closed when the goroutines are killed
	Ending bool          // it was told to end
	cancel context.CancelFunc
}

// stopGrace is how much virtual time Stop gives a node before it kills what is left of it.
const stopGrace = 10 * time.Second

// Process returns the node's latest process.
func (n *Node) Process() (p Process) {
	n.locked(func() { p = n.process })
	return p
}

// Start starts the node's first process. It runs the same after each restart, unless the node has a supervisor.
func (n *Node) Start(l Launch) {
	if l.Args == nil {
		l.Args = n.launch.Args
	}
	n.launch = l
	n.start(trace.Start)
}

// Boot returns the main function of the node's later processes.
func (n *Node) Boot() (boot func(context.Context) error) {
	n.locked(func() { boot = n.launch.Boot })
	return boot
}

// SetBoot gives the node's later processes another main function.
func (n *Node) SetBoot(boot func(context.Context) error) { n.locked(func() { n.launch.Boot = boot }) }

// newProcess gives the node a process that has no goroutine yet. The context is the boot function's.
func (n *Node) newProcess() (context.Context, Process) {
	if n.Supervisor != nil {
		l := n.Supervisor.Next()
		n.locked(func() { n.launch = l })
	}
	group := kernel.NewGroup()
	hooks.OfClock(n.Clock).GovernTime(group)
	system := goproc.New(n.Machine)
	group.SetProcess(system, goproc.Hosted)
	group.NewVariables(n.launch.Tests, n.launch.Args...)
	ctx, cancel := context.WithCancel(context.Background())
	p := Process{Group: group, System: system, Exited: make(chan struct{}), Killed: make(chan struct{}), cancel: cancel}
	n.locked(func() {
		n.state, n.paused, n.process, n.lastGuest = Running, false, p, nil
		n.faults.freezes, n.faults.restart, n.faults.dragged = 0, false, false
	})
	return ctx, p
}

// start runs the boot function in a new group of goroutines.
func (n *Node) start(kind trace.Kind) {
	c := n.cluster
	var ctx context.Context
	var p Process
	kernel.Unmarked(0, func() { ctx, p = n.newProcess() })
	c.mu.Lock()
	l, incarnation := n.launch, n.incarnation
	c.mu.Unlock()
	c.own(p.Group, n)
	c.Log.Add(kind, n.Name, n.Name)
	p.Group.Go(n.Key.Num(uint64(incarnation)), func() {
		n.LabelGoroutine()
		var err error
		c.World.Guard("node "+n.Name, func() { l.Enter(); err = l.Boot(ctx) })
		switch {
		case err == nil:
		case ctx.Err() != nil && !c.World.StatesProblem(err):
			if !errors.Is(err, ctx.Err()) {
				c.World.Logf("node %s was asked to stop, and returned: %v", n.Name, err)
			}
		case c.World.StatesProblem(err), !n.gaveUp(err):
			message := fmt.Sprintf("node %s returned an error: %v", n.Name, err)
			c.World.Fail(results.Failure{Message: message, Site: place.Caller()}, err, nil)
		}
		c.Log.Add(trace.Exit, n.Name, n.Name)
		n.become(Exited)
		close(p.Exited)
	})
}

// StartAgainAfter starts another process some time after the current one has ended, unless a fault or the test acts on the
// node before. It calls prepare just before that start.
func (n *Node) StartAgainAfter(pause time.Duration, prepare func()) {
	ended, incarnation := n.Process(), n.Incarnation()
	n.cluster.System.Go(n.Key.Name("next step").Num(uint64(incarnation)), func() {
		<-ended.Killed
		kernel.Sleep(pause)
		again := false
		n.locked(func() {
			if again = n.incarnation == incarnation && n.state == Exited && !n.process.Ending; again {
				n.incarnation++
			}
		})
		if again {
			prepare()
			n.Wake()
			n.start(trace.Restart)
		}
	})
}

// LabelGoroutine has debuggers and profiles show which node the current goroutine is of, and those that it starts.
func (n *Node) LabelGoroutine() {
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("node", n.Name)))
}

// Crash is a power failure, also of a machine whose process is already down.
func (n *Node) Crash() { n.crash((*disk.Disk).Crash) }

func (n *Node) crash(survive func(*disk.Disk) *disk.Disk) {
	if n.shared != nil {
		n.shared.cutPower(n, survive)
		return
	}
	n.losePower(survive)()
}

// losePower is goDown for a power failure.
func (n *Node) losePower(survive func(*disk.Disk) *disk.Disk) (finish func()) {
	if wasOn := n.Machine.PowerOff(); wasOn && n.State() == Crashed {
		n.cluster.Log.Add(trace.Crash, n.Name, n.Name, trace.Text("how", "power failure"))
		n.Host.Crash()
		n.crashDisk(survive)
	}
	return n.goDown("power failure", (*simnet.Host).Crash, survive)
}

// Kill ends the node's process as SIGKILL does.
func (n *Node) Kill() { n.kill("killed") }

func (n *Node) kill(how string) { n.goDown(how, (*simnet.Host).Kill, (*disk.Disk).CrashProcess)() }

// goDown ends the node's process. Finish kills its goroutines, and does not return if the caller is one of them.
func (n *Node) goDown(how string, host func(*simnet.Host), survive func(*disk.Disk) *disk.Disk) (finish func()) {
	c, was := n.cluster, n.become(Crashed)
	if was == Crashed {
		return func() {}
	}
	n.locked(func() { c.weather.Disturbances++ })
	if n.Supervisor != nil {
		n.Supervisor.TakenDown(was == Running)
	}
	n.EndInstalling()
	c.Log.Add(trace.Crash, n.Name, n.Name, trace.Text("how", how))
	endOwn := n.endSidecars()
	n.Process().System.End()
	host(n.Host)
	n.crashDisk(survive)
	return func() {
		n.Process().kill()
		endOwn()
	}
}

// kill kills the goroutines of a process.
func (p Process) kill() {
	kernel.Unmarked(0, func() {
		if !p.isKilled() {
			close(p.Killed)
		}
		p.System.Forget()
	})
	p.Group.Kill()
}

func (p Process) isKilled() bool {
	select {
	case <-p.Killed:
		return true
	default:
		return false
	}
}

// Do runs f as a goroutine of a process, and waits until it has returned or the process is killed.
func (n *Node) Do(p Process, what string, f func()) {
	if p.isKilled() {
		return
	}
	done := make(chan struct{})
	p.Group.Go(n.nextKey(what), func() {
		defer close(done)
		n.cluster.World.Guard("a "+what+" on node "+n.Name, f)
	})
	select {
	case <-done:
	case <-p.Killed:
	}
}

// nextKey returns that of a further goroutine which the simulator starts on the node.
func (n *Node) nextKey(what string) (key prng.Key) {
	n.locked(func() {
		n.jobs++
		key = n.Key.Name(what).Num(n.jobs)
	})
	return key
}

// Stop ends the context of the boot function, sends the process its stop signal, and waits until it ends. It kills the
// process if that takes too long.
func (n *Node) Stop() {
	if n.State() == Crashed {
		return
	}
	n.Resume()
	n.locked(func() { n.process.Ending = true })
	p := n.Process()
	p.cancel()
	signal, patience := syscall.SIGTERM, stopGrace
	if n.Supervisor != nil {
		own, grace := n.Supervisor.StopWith()
		signal, patience = cmp.Or(own, signal), cmp.Or(grace, patience)
	}
	if !p.System.Signal(signal) && n.launch.Program {
		n.Kill()
		return
	}
	grace := time.NewTimer(patience)
	select {
	case <-p.Exited:
	case <-p.Killed:
	case <-grace.C:
		n.cluster.World.Logf("node %s did not stop within %v and is killed%s", n.Name, patience, n.missedSignal(p))
	}
	grace.Stop()
	select {
	case <-p.Exited:
		n.locked(func() { n.cluster.obeyed++ })
	default:
	}
	if n.Process().Group == p.Group { // else it has crashed meanwhile, and another process runs
		n.Kill()
	}
}

// Restart kills the node's process if it runs, and starts another.
func (n *Node) Restart() {
	if c := n.cluster; c.Current() == n { // who is killed starts nothing
		c.Go(fmt.Sprintf("restart %s %d", n.Name, n.Incarnation()), n.Restart)
		select {}
	}
	n.restart((*simnet.Host).Restart)
}

func (n *Node) restart(host func(*simnet.Host)) {
	n.Kill()
	n.locked(func() { n.incarnation++ })
	if n.Supervisor != nil {
		n.Supervisor.Restarted()
	}
	n.Wake()
	host(n.Host)
	n.start(trace.Restart)
	if n.shared != nil {
		n.shared.restorePower(n)
	}
}

// Pause stops the node's process until Resume, as SIGSTOP does.
func (n *Node) Pause() {
	if n.setPaused(true) {
		n.cluster.Log.Add(trace.Pause, n.Name, n.Name)
		n.freeze(n.Process())
	}
}

// Resume ends a pause.
func (n *Node) Resume() {
	if !n.setPaused(false) {
		return
	}
	n.cluster.Log.Add(trace.Resume, n.Name, n.Name)
	var frozen bool
	if n.locked(func() { frozen = n.faults.freezes > 0 }); !frozen {
		n.Thaw(n.Process())
	}
}

// setPaused changes whether the node is paused and reports whether that made a difference.
func (n *Node) setPaused(paused bool) (changed bool) {
	n.locked(func() {
		if changed = n.state != Crashed && n.paused != paused; changed {
			n.paused = paused
		}
	})
	return changed
}

func (n *Node) freeze(p Process) {
	for _, g := range n.groups(p) {
		g.Freeze()
	}
}

// Thaw lets the goroutines of the node's own process p run again, and those of its guests.
func (n *Node) Thaw(p Process) {
	for _, g := range n.groups(p) {
		g.Thaw()
	}
}
