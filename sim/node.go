package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/machine"
	"github.com/terrella-go/terrella/internal/machine/goproc"
	"github.com/terrella-go/terrella/internal/mutants"
	"github.com/terrella-go/terrella/internal/trace"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// A Node is a simulated machine: process, network interface, disk and clock.
type Node struct {
	world *World
	name  string
	key   prng.Key
	host  *simnet.Host
	// machine is what programs see of the node through packages os, net and syscall.
	machine  *machine.Machine
	recycled recycledFiles
	clock    *clock.Skewed
	// client tells that the node was added by World.Client. Its context, done, ends when it is to do no more.
	client bool
	done   context.Context
	// container is nil unless the node runs the steps of a deployment.
	container *container
	ownDisk   *disk.Options // nil unless it has others than the world's

	// What follows is guarded by the directory's lock.
	boot        func(context.Context, *Node) error
	args        []string // os.Args
	step        launch   // of the container
	program     bool     // it was added by World.Program
	tests       bool     // its program is the test binary
	state       state
	paused      bool
	incarnation int
	disk        *disk.Disk // nil until it is asked for
	process     handle
	jobs        uint64 // calls of do
	faults      faultState
	refusal     error  // see noteRefusal
	installing  bool   // what is written to its disk has always been there; see World.Exec
	installed   func() // ends that for the disk
}

// A handle is what a process is controlled by.
type handle struct {
	group  kernel.Group
	cancel context.CancelFunc
	exited chan struct{} // closed when the boot function has returned
	system *goproc.Process
	killed chan struct{} // closed when the goroutines are killed
	ending bool          // it was told to end
}

type state uint8

const (
	running state = iota
	exited        // the boot function returned, or the node was stopped
	crashed
)

// stopGrace is how much virtual time Stop gives a node before it kills what is left of it.
const stopGrace = 10 * time.Second

// Node adds a machine and calls boot on it in a new goroutine, now and after each restart. Other
// nodes dial it by its name. The context ends when the node is asked to stop. Goroutines that boot
// starts belong to the node. An error that boot returns before that fails the world. One that it
// returns afterwards is only logged, so it may end with return server.Serve(l). Boot may begin
// before Node returns, so set what it reads first.
func (w *World) Node(name string, boot func(context.Context, *Node) error) *Node {
	if boot == nil {
		w.misused("node %q has no boot function", name)
	}
	n := w.newNode(name)
	n.boot = boot
	n.start(trace.Start)
	return n
}

// Program adds a machine that runs a program as it is, now and after each restart: main is its main
// function, and os.Args are name and args. The process ends when main returns. [Node.Stop] sends
// SIGTERM, which ends a program that does not handle it.
func (w *World) Program(name string, main func(), args ...string) *Node {
	if main == nil {
		w.misused("program %q has no main function", name)
	}
	n := w.newNode(name)
	n.args = append(n.args, args...)
	n.startProgram(main)
	return n
}

func (n *Node) startProgram(main func()) {
	n.program = true
	n.boot = func(context.Context, *Node) error {
		main()
		if goproc.Hosted {
			os.Exit(0) // ends all goroutines of the process
		}
		return nil
	}
	n.start(trace.Start)
}

// Client adds a node, called client1, client2 and so on, and calls run on it in a new goroutine.
// Faults do not strike clients unless a plan names them. The context ends with [World.Run].
func (w *World) Client(run func(context.Context, *Node)) *Node {
	if run == nil {
		w.misused("a client has no function")
	}
	w.mu.Lock()
	w.clients++
	name, ctx := fmt.Sprintf("client%d", w.clients), w.clientContext
	w.mu.Unlock()
	n := w.addNode(&Node{name: name, client: true, done: ctx})
	n.boot = func(own context.Context, n *Node) error {
		w.clientBegan.Store(true)
		kernel.IsClient()
		own, cancel := context.WithCancel(own)
		context.AfterFunc(ctx, cancel)
		run(own, n)
		return nil
	}
	n.start(trace.Start)
	return n
}

func (w *World) newNode(name string) *Node { return w.addNode(&Node{name: name}) }

// addNode completes a node that has its name, and enters it in the directory.
func (w *World) addNode(n *Node) *Node {
	name := n.name
	n.world, n.args, n.key, n.clock = w, []string{name}, w.key.Name("node").Name(name), w.newClock()
	if !w.dir.add(n) {
		w.misused("two nodes are called %q; names are unique in a world", name)
	}
	host, err := w.net.AddHost(name)
	if err != nil {
		w.misused("node %q: %v", name, err)
	}
	n.host = host
	// Faults can find the node by now, so they must not run before it has a process.
	kernel.Unmarked(0, func() { n.machine = w.newMachine(n) })
	n.machine.Refused = n.noteRefusal
	return n
}

// noteRefusal keeps the first thing that the node's programs asked for and that is not simulated.
func (n *Node) noteRefusal(err error) {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	if n.refusal == nil {
		n.refusal = err
	}
}

// newProcess gives the node a process that has no goroutine yet. The context is the boot function's.
func (n *Node) newProcess() (context.Context, handle) {
	if n.container != nil {
		n.nextStep()
	}
	group := kernel.NewGroup()
	hooks.GovernTime(n.clock, group)
	system := goproc.New(n.machine)
	group.SetProcess(system, goproc.Hosted)
	group.NewVariables(n.tests, n.args...)
	ctx, cancel := context.WithCancel(context.Background())
	p := handle{group, cancel, make(chan struct{}), system, make(chan struct{}), false}
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	n.state, n.paused = running, false
	n.faults.processBegins()
	n.process = p
	return ctx, p
}

// start runs the boot function in a new group of goroutines.
func (n *Node) start(kind trace.Kind) {
	w := n.world
	var ctx context.Context
	var p handle
	kernel.Unmarked(0, func() { ctx, p = n.newProcess() })
	w.dir.mu.Lock()
	boot, step, incarnation := n.boot, n.step, n.incarnation
	w.dir.mu.Unlock()
	w.dir.own(p.group, n)
	w.log.Add(kind, n.name, n.name)
	p.group.Go(n.key.Num(uint64(incarnation)), func() {
		labelGoroutine(n.name)
		n.watchStart()
		var err error
		w.guard("node "+n.name, func() { step.enter(n); err = boot(ctx, n) })
		switch {
		case err == nil:
		case ctx.Err() != nil:
			if !errors.Is(err, ctx.Err()) {
				w.Logf("node %s was asked to stop, and returned: %v", n.name, err)
			}
		case !n.gaveUp(err):
			message := unlabelled(fmt.Sprintf("node %s returned an error: %v", n.name, err))
			w.failWith(&failure{message: message, problem: problemIn(err), site: callSite()})
			kernel.Stop()
		}
		w.log.Add(trace.Exit, n.name, n.name)
		n.become(exited)
		close(p.exited)
	})
}

func (n *Node) status() state {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	return n.state
}

// present returns the handle of the node's latest process.
func (n *Node) present() handle {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	return n.process
}

// become changes the node's state and reports the one before.
func (n *Node) become(s state) state {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	old := n.state
	n.state = s
	return old
}

// setPaused changes whether the node is paused and reports whether that made a difference.
func (n *Node) setPaused(paused bool) bool {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	if n.state == crashed || n.paused == paused {
		return false
	}
	n.paused = paused
	return true
}

// Name returns the node's name.
func (n *Node) Name() string { return n.name }

// World returns the world that the node is in.
func (n *Node) World() *World { return n.world }

// Net returns the node's network interface.
func (n *Node) Net() *simnet.Host { return n.host }

// Incarnation counts the starts of the node's process, from 0.
func (n *Node) Incarnation() int { return n.world.dir.incarnation(n.name) }

// Running reports whether the node's process runs, paused or not.
func (n *Node) Running() bool { return n.status() == running }

// Clock returns the node's clock, which package time follows there.
func (n *Node) Clock() *clock.Skewed { return n.clock }

// Disk returns the node's disk. It outlives crashes; open files do not.
func (n *Node) Disk() disk.FS { return n.simDisk() }

func (n *Node) simDisk() *disk.Disk {
	n.world.dir.mu.Lock()
	d := n.disk
	n.world.dir.mu.Unlock()
	if d != nil {
		return d
	}
	o, chosen := n.world.diskOptions()
	if n.ownDisk != nil {
		o, chosen = *n.ownDisk, true
	}
	if n.container != nil && n.container.Server && !chosen {
		o.Personality = disk.Ext4Ordered
		if n.container.Image != nil { // some servers, such as MySQL 8.4, survive a power failure only on such a drive
			o.Drive = disk.ProtectedCache
		}
	}
	n.world.injector.SetModel(n.name, !chosen, &o)
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	if n.disk == nil {
		o.Seed = n.key.Name("disk").Uint64()
		o.Now = func() time.Time { return n.clock.Now().Local() }
		if n.container != nil && n.container.Files != nil {
			o.Files = n.container.Files
		}
		n.disk = disk.New(o)
		hooks.SetDisk(n.disk, hooks.Disk{
			Log: n.world.log, Node: n.name, Weak: n.world.weakDisk(), Spare: mutants.Spare(), Aim: n.world.aim,
			Changes: n.world.halt.marker(n.world), Immune: n.container.isProgram(),
		})
		if n.installing {
			n.installed = hooks.BeginEquip(n.disk)
		}
	}
	return n.disk
}

// Crash is a power failure. No instruction of the node runs any more, deferred functions included.
// Its disk keeps what was synced and, of the rest, what the seed decides. Crash does not return on
// the node itself.
func (n *Node) Crash() {
	n.losePower()
}

// Kill ends the node's process as SIGKILL does. Peers see resets, and the disk keeps all that was
// written.
func (n *Node) Kill() {
	n.goDown("killed", (*simnet.Host).Kill, (*disk.Disk).CrashProcess)
}

func (n *Node) goDown(how string, host func(*simnet.Host), survive func(*disk.Disk) *disk.Disk) {
	was := n.become(crashed)
	if was == crashed {
		return
	}
	n.takenDown(was)
	n.endInstalling()
	n.world.noteCrash(n.world.log.Add(trace.Crash, n.name, n.name, trace.Text("how", how)), n.serviceGroups(n.present()))
	n.hideNames()
	endOwn := n.endSidecars()
	n.present().system.End()
	host(n.host)
	if d := n.swapDisk(nil); d != nil {
		n.swapDisk(survive(d))
	}
	n.end(n.present())
	endOwn()
}

// end kills the goroutines of a process.
func (n *Node) end(p handle) {
	kernel.Unmarked(0, func() {
		if !p.isKilled() {
			close(p.killed)
		}
		p.system.Forget()
	})
	p.group.Kill()
}

func (p handle) isKilled() bool {
	select {
	case <-p.killed:
		return true
	default:
		return false
	}
}

// do runs f as a goroutine of a process, and waits until it has returned or the process is killed.
func (n *Node) do(p handle, what string, f func()) {
	if p.isKilled() {
		return
	}
	done := make(chan struct{})
	n.world.dir.mu.Lock()
	n.jobs++
	key := n.key.Name(what).Num(n.jobs)
	n.world.dir.mu.Unlock()
	p.group.Go(key, func() {
		defer close(done)
		n.world.guard("a "+what+" on node "+n.name, f)
	})
	select {
	case <-done:
	case <-p.killed:
	}
}

// swapDisk gives the node another disk and returns the one it had.
func (n *Node) swapDisk(d *disk.Disk) *disk.Disk {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	old := n.disk
	n.disk = d
	return old
}

// Stop ends the context of the boot function, sends the process SIGTERM, and waits until it ends.
// After ten seconds of virtual time it kills the process. A node can't stop itself.
func (n *Node) Stop() {
	if n.status() == crashed {
		return
	}
	n.Resume()
	n.world.dir.mu.Lock()
	n.process.ending = true
	n.world.dir.mu.Unlock()
	p := n.present()
	p.cancel()
	signal, patience := syscall.SIGTERM, stopGrace
	if c := n.container; c != nil {
		signal, patience = cmp.Or(c.StopSignal, signal), cmp.Or(c.StopGrace, patience)
	}
	if !p.system.Signal(signal) && n.program {
		n.Kill()
		return
	}
	grace := time.NewTimer(patience)
	select {
	case <-p.exited:
	case <-p.killed:
	case <-grace.C:
		n.world.Logf("node %s did not stop within %v and is killed%s", n.name, patience, n.whyDeaf(p))
	}
	grace.Stop()
	select {
	case <-p.exited:
		n.world.increment(&n.world.obeyed)
	default:
	}
	if n.present().group == p.group { // else it has crashed meanwhile, and another process runs
		n.Kill()
	}
}

// Restart kills the node's process if it runs, and starts another.
func (n *Node) Restart() {
	if m, _ := kernel.Now(); n.world.dir.at(m.Group) == n { // who is killed starts nothing
		n.world.goSystem(fmt.Sprintf("restart %s %d", n.name, n.Incarnation()), n.Restart)
		select {}
	}
	n.restart((*simnet.Host).Restart)
}

func (n *Node) restart(host func(*simnet.Host)) {
	n.Kill()
	n.world.dir.mu.Lock()
	n.incarnation++
	if n.container != nil {
		n.container.restarts.count = 0
	}
	n.world.dir.mu.Unlock()
	n.wake()
	host(n.host)
	n.start(trace.Restart)
}

// Pause stops the node's process until [Node.Resume], as SIGSTOP does. A node can't pause itself.
func (n *Node) Pause() {
	if !n.setPaused(true) {
		return
	}
	n.world.log.Add(trace.Pause, n.name, n.name)
	n.freeze(n.present())
}

// Resume ends a pause.
func (n *Node) Resume() {
	if !n.setPaused(false) {
		return
	}
	n.world.log.Add(trace.Resume, n.name, n.name)
	if !n.frozen() {
		n.thaw(n.present())
	}
}

// Upgrade stops the node and starts it with another boot function, which it keeps.
func (n *Node) Upgrade(boot func(context.Context, *Node) error) {
	n.Stop()
	n.setBoot(boot)
	n.Restart()
}

func (n *Node) setBoot(boot func(context.Context, *Node) error) {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	n.boot = boot
	if c := n.container; c != nil {
		c.Steps = []control.Step{{Args: n.args, Func: func(ctx context.Context) error { return boot(ctx, n) }}}
	}
}
