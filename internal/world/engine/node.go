package engine

import (
	"context"
	"fmt"
	"os"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	"github.com/terrella-go/terrella/internal/world/node"
	simnet "github.com/terrella-go/terrella/net"
)

// A Node stands behind a sim.Node, whose methods are documented there.
type Node struct {
	handle any // the *sim.Node
	world  *World
	node   *node.Node
	done   context.Context // of a client; it ends when that is to do no more
}

// Node implements [api.World].
func (w *World) Node(name string, boot api.Boot) api.Node {
	if boot == nil {
		w.misused("node %q has no boot function", name)
	}
	n := w.addNode(node.Options{Name: name})
	n.start(node.Launch{Boot: n.bind(boot)})
	return n
}

// Program implements [api.World].
func (w *World) Program(name string, main func(), args ...string) api.Node {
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

// Client implements [api.World].
func (w *World) Client(run func(context.Context, api.Node)) api.Node {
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

func (w *World) newNode() *Node {
	n := &Node{world: w}
	n.handle = api.Public.NewNode(n)
	return n
}

// addNode adds a node that has no process yet.
func (w *World) addNode(o node.Options) *Node {
	n := w.newNode()
	o.Handle, o.Clock = n, w.newClock()
	n.node = w.nodes.New(o)
	w.nodes.Add(n.node)
	return n
}

// nodeOf returns a node as the test knows it. N may be nil.
func nodeOf(n *node.Node) *Node {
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
func (n *Node) bind(boot api.Boot) func(context.Context) error {
	return func(ctx context.Context) error { return boot(ctx, n) }
}

// Handle implements [api.Node].
func (n *Node) Handle() any { return n.handle }

// Name implements [api.Node].
func (n *Node) Name() string { return n.node.Name }

// World implements [api.Node].
func (n *Node) World() api.World { return n.world }

// Net implements [api.Node].
func (n *Node) Net() *simnet.Host { return n.node.Host }

// Incarnation implements [api.Node].
func (n *Node) Incarnation() int { return n.node.Incarnation() }

// Running implements [api.Node].
func (n *Node) Running() bool { return n.node.Running() }

// Clock implements [api.Node].
func (n *Node) Clock() *clock.Skewed { return n.node.Clock }

// Disk implements [api.Node].
func (n *Node) Disk() disk.FS { return n.node.Disk() }

// MarkExternal implements [api.Node].
func (n *Node) MarkExternal() {
	kernel.Unmarked(0, func() {
		if !n.node.IsExternal() && n.world.injector.InStorm(n.Name()) {
			n.world.misused("node %q is in a storm already; call MarkExternal before Inject", n.Name())
		}
		n.node.MarkExternal()
	})
}

// Crash implements [api.Node].
func (n *Node) Crash() { n.node.Crash() }

// Kill implements [api.Node].
func (n *Node) Kill() { n.node.Kill() }

// Stop implements [api.Node].
func (n *Node) Stop() { n.node.Stop() }

// Restart implements [api.Node].
func (n *Node) Restart() { n.node.Restart() }

// Pause implements [api.Node].
func (n *Node) Pause() { n.node.Pause() }

// Resume implements [api.Node].
func (n *Node) Resume() { n.node.Resume() }

// Upgrade implements [api.Node].
func (n *Node) Upgrade(boot api.Boot) {
	n.world.noteUpgrade(n.node, "is upgraded")
	n.restartWith(boot)
}

func (n *Node) restartWith(boot api.Boot) {
	n.Stop()
	n.setBoot(boot)
	n.Restart()
}

func (n *Node) setBoot(boot api.Boot) {
	if c := container.Of(n.node); c != nil {
		c.SetBoot(n.bind(boot))
	} else {
		n.node.SetBoot(n.bind(boot))
	}
}
