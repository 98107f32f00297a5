package sim

import (
	"context"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/api"
	simnet "github.com/terrella-go/terrella/net"
)

// A Node is a simulated machine: process, network interface, disk and clock.
type Node struct{ engine api.Node }

// Node adds a machine and calls boot on it in a new goroutine, now and after each restart. Other
// nodes dial it by its name. The context ends when the node is asked to stop. Goroutines that boot
// starts belong to the node. An error that boot returns before that fails the world. One that it
// returns afterwards is only logged, so it may end with return server.Serve(l). Boot may begin
// before Node returns, so set what it reads first.
func (w *World) Node(name string, boot func(context.Context, *Node) error) *Node {
	return nodeOf(w.engine.Node(name, bootOf(boot)))
}

// Program adds a machine that runs a program as it is, now and after each restart: main is its main
// function, and os.Args are name and args. The process ends when main returns. [Node.Stop] sends
// SIGTERM, which ends a program that does not handle it.
func (w *World) Program(name string, main func(), args ...string) *Node {
	return nodeOf(w.engine.Program(name, main, args...))
}

// Main is [World.Program] for a main package, named by its directory or its import path: "./cmd/api". A
// directory is seen from the test, or else from the root of its module. Each process runs the init
// functions of its own imports only.
//
// A version may follow. "./cmd/api@HEAD~1" and "./cmd/api@v1.4.0" are revisions of the git repository.
// "example.com/tool@v1.2.3" is a release, as for go install. Each has the libraries of its own go.mod.
//
// The first time that a test asks for a program, the test binary is linked with it, and all its tests start again.
// Later runs have it at once. See https://github.com/terrella-go/terrella/blob/main/docs/programs.md.
func (w *World) Main(name, program string, args ...string) *Node {
	return nodeOf(w.engine.Main(name, program, args...))
}

// Exec adds a machine that runs an installed Linux program, now and after each restart. Its sockets, files, clocks,
// random numbers, threads and children are the world's, and its output is the node's log. A name without a slash is
// looked for on the PATH. It needs Linux; see https://github.com/terrella-go/terrella/blob/main/docs/servers.md.
//
// The program starts when all goroutines next wait. What the test writes to [Node.Disk] until then is
// there, and survives a crash. [Node.Stop] sends SIGTERM. An exit code other than 0 fails the world.
func (w *World) Exec(name, program string, args ...string) *Node {
	return nodeOf(w.engine.Exec(name, program, args...))
}

// Client adds a node, called client1, client2 and so on, and calls run on it in a new goroutine.
// Faults do not strike clients unless a plan names them. The context ends with [World.Run].
func (w *World) Client(run func(context.Context, *Node)) *Node {
	return nodeOf(w.engine.Client(clientOf(run)))
}

// Name returns the node's name.
func (n *Node) Name() string { return n.engine.Name() }

// World returns the world that the node is in.
func (n *Node) World() *World { return worldOf(n.engine.World()) }

// Net returns the node's network interface.
func (n *Node) Net() *simnet.Host { return n.engine.Net() }

// Incarnation counts the starts of the node's process, from 0.
func (n *Node) Incarnation() int { return n.engine.Incarnation() }

// Running reports whether the node's process runs, paused or not.
func (n *Node) Running() bool { return n.engine.Running() }

// Clock returns the node's clock, which package time follows there.
func (n *Node) Clock() *clock.Skewed { return n.engine.Clock() }

// Disk returns the node's disk. It outlives crashes; open files do not.
func (n *Node) Disk() disk.FS { return n.engine.Disk() }

// Expose shows the value of state beside the node's events in recorded runs, and lets [Watch] check it. The HTML
// report draws up to three of its fields, such as a role and a term, as bands along the node's lane. All goroutines of
// the world wait while it runs, so it may read without locks. It must not block. A restart ends the registration.
func (n *Node) Expose(state func() any) { n.engine.Expose(state) }

// MarkExternal says that the node stands for an outside service, such as a payment provider, which
// may be slow or unreachable but never forgets. Faults still pause it, slow it down and harm its
// network. None ends its process, or harms its disk or its clock. Call it before [World.Inject].
func (n *Node) MarkExternal() { n.engine.MarkExternal() }

// Crash is a power failure. No instruction of the node runs any more, deferred functions included.
// Its disk keeps what was synced and, of the rest, what the seed decides. Crash does not return on
// the node itself. Services of a compose file that share a volume with the node go down too, and
// come back when it is restarted.
func (n *Node) Crash() { n.engine.Crash() }

// Kill ends the node's process as SIGKILL does. Peers see resets, and the disk keeps all that was
// written.
func (n *Node) Kill() { n.engine.Kill() }

// Stop ends the context of the boot function, sends the process SIGTERM, and waits until it ends.
// After ten seconds of virtual time it kills the process. A node can't stop itself.
func (n *Node) Stop() { n.engine.Stop() }

// Restart kills the node's process if it runs, and starts another.
func (n *Node) Restart() { n.engine.Restart() }

// Pause stops the node's process until [Node.Resume], as SIGSTOP does. A node can't pause itself.
func (n *Node) Pause() { n.engine.Pause() }

// Resume ends a pause.
func (n *Node) Resume() { n.engine.Resume() }

// Upgrade stops the node and starts it with another boot function, which it keeps.
func (n *Node) Upgrade(boot func(context.Context, *Node) error) { n.engine.Upgrade(bootOf(boot)) }

// UpgradeTo stops a node of [World.Main] or [World.Deploy], and starts it with another program, which it keeps.
// Its arguments and its disk stay. A node that is down gets the program when it is back.
func (n *Node) UpgradeTo(program string) { n.engine.UpgradeTo(program) }
