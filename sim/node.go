package sim

import (
	"context"
	"fmt"
	"os"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	"github.com/terrella-go/terrella/internal/world/node"
	simnet "github.com/terrella-go/terrella/net"
)

// A Node is a simulated machine: process, network interface, disk and clock.
type Node struct {
	world *World
	node  *node.Node
	done  context.Context // of a client; it ends when that is to do no more
}

// Node adds a machine and calls boot on it in a new goroutine, now and after each restart. Other
// nodes dial it by its name. The context ends when the node is asked to stop. Goroutines that boot
// starts belong to the node. An error that boot returns before that fails the world. One that it
// returns afterwards is only logged, so it may end with return server.Serve(l). Boot may begin
// before Node returns, so set what it reads first.
func (w *World) Node(name string, boot func(context.Context, *Node) error) *Node {
	if boot == nil {
		w.misused("node %q has no boot function", name)
	}
	n := w.addNode(node.Options{Name: name})
	n.start(node.Launch{Boot: n.bind(boot)})
	return n
}

// Program adds a machine that runs a program as it is, now and after each restart: main is its main
// function, and os.Args are name and args. The process ends when main returns. [Node.Stop] sends
// SIGTERM, which ends a program that does not handle it.
func (w *World) Program(name string, main func(), args ...string) *Node {
	if main == nil {
		w.misused("program %q has no main function", name)
	}
	n := w.addNode(node.Options{Name: name})
	n.start(launchOf(main, append([]string{name}, args...)))
	return n
}

// launchOf returns how a node runs a main function.
func launchOf(main func(), args []string) node.Launch {
	return node.Launch{Args: args, Program: true, Boot: func(context.Context) error {
		main()
		if goproc.Hosted {
			os.Exit(0) // ends all goroutines of the process
		}
		return nil
	}}
}

// Client adds a node, called client1, client2 and so on, and calls run on it in a new goroutine.
// Faults do not strike clients unless a plan names them. The context ends with [World.Run].
func (w *World) Client(run func(context.Context, *Node)) *Node {
	if run == nil {
		w.misused("a client has no function")
	}
	w.mu.Lock()
	w.clients.count++
	name, ctx := fmt.Sprintf("client%d", w.clients.count), w.clients.context
	w.mu.Unlock()
	n := w.addNode(node.Options{Name: name, Client: true})
	n.done = ctx
	n.start(node.Launch{Boot: func(own context.Context) error {
		w.clients.began.Store(true)
		kernel.IsClient()
		own, cancel := context.WithCancel(own)
		context.AfterFunc(ctx, cancel)
		run(own, n)
		return nil
	}})
	return n
}

// addNode adds a node that has no process yet.
func (w *World) addNode(o node.Options) *Node {
	n := &Node{world: w}
	o.Handle, o.Clock = n, w.newClock()
	n.node = w.nodes.New(o)
	w.nodes.Add(n.node)
	return n
}

// handleOf returns a node as the test knows it. N may be nil.
func handleOf(n *node.Node) *Node {
	if n == nil {
		return nil
	}
	return n.Handle.(*Node)
}

// start starts the first process of a node that has no container.
func (n *Node) start(l node.Launch) {
	l.Enter = func() { n.world.initialize() }
	n.node.Start(l)
}

// bind returns a boot function for this node.
func (n *Node) bind(boot func(context.Context, *Node) error) func(context.Context) error {
	return func(ctx context.Context) error { return boot(ctx, n) }
}

// Name returns the node's name.
func (n *Node) Name() string { return n.node.Name }

// World returns the world that the node is in.
func (n *Node) World() *World { return n.world }

// Net returns the node's network interface.
func (n *Node) Net() *simnet.Host { return n.node.Host }

// Incarnation counts the starts of the node's process, from 0.
func (n *Node) Incarnation() int { return n.node.Incarnation() }

// Running reports whether the node's process runs, paused or not.
func (n *Node) Running() bool { return n.node.Running() }

// Clock returns the node's clock, which package time follows there.
func (n *Node) Clock() *clock.Skewed { return n.node.Clock }

// Disk returns the node's disk. It outlives crashes; open files do not.
func (n *Node) Disk() disk.FS { return n.node.Disk() }

// MarkExternal says that the node stands for an outside service, such as a payment provider, which
// may be slow or unreachable but never forgets. Faults still pause it, slow it down and harm its
// network. None ends its process, or harms its disk or its clock. Call it before [World.Inject].
func (n *Node) MarkExternal() {
	kernel.Unmarked(0, func() {
		if !n.node.IsExternal() && n.world.injector.InStorm(n.Name()) {
			n.world.misused("node %q is in a storm already; call MarkExternal before Inject", n.Name())
		}
		n.node.MarkExternal()
	})
}

// Crash is a power failure. No instruction of the node runs any more, deferred functions included.
// Its disk keeps what was synced and, of the rest, what the seed decides. Crash does not return on
// the node itself. Services of a compose file that share a volume with the node go down too, and
// come back when it is restarted.
func (n *Node) Crash() { n.node.Crash() }

// Kill ends the node's process as SIGKILL does. Peers see resets, and the disk keeps all that was
// written.
func (n *Node) Kill() { n.node.Kill() }

// Stop ends the context of the boot function, sends the process SIGTERM, and waits until it ends.
// After ten seconds of virtual time it kills the process. A node can't stop itself.
func (n *Node) Stop() { n.node.Stop() }

// Restart kills the node's process if it runs, and starts another.
func (n *Node) Restart() { n.node.Restart() }

// Pause stops the node's process until [Node.Resume], as SIGSTOP does. A node can't pause itself.
func (n *Node) Pause() { n.node.Pause() }

// Resume ends a pause.
func (n *Node) Resume() { n.node.Resume() }

// Upgrade stops the node and starts it with another boot function, which it keeps.
func (n *Node) Upgrade(boot func(context.Context, *Node) error) {
	n.Stop()
	n.setBoot(boot)
	n.Restart()
}

func (n *Node) setBoot(boot func(context.Context, *Node) error) {
	if c := container.Of(n.node); c != nil {
		c.SetBoot(n.bind(boot))
	} else {
		n.node.SetBoot(n.bind(boot))
	}
}
