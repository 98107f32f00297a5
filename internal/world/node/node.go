package node

import (
	"cmp"
	"fmt"
	"os"
	"time"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	simnet "github.com/terrella-go/terrella/net"
)

// Options say what a node is. They never change.
type Options struct {
	Name  string
	Clock *clock.Skewed
	// Handle is the node as the test knows it.
	Handle api.Node
	// Supervisor is nil unless it runs the steps of a deployment.
	Supervisor Supervisor

	// Client says that faults spare it. Internal says that it is a part of the simulator, and Server that it runs a server
	// that Terrella supplies.
	Client, Internal, Server bool
	// PanicsFail says that a panic on it is a failure even if its disk has failed.
	PanicsFail bool
	// RestartAtHeal has it restarted at the end of all faults, if some were those of its disk.
	RestartAtHeal bool

	// DiskOptions, if it is not nil, is used in place of the world's. Immune is that of hooks.DiskConfig.
	DiskOptions *disk.Options
	Immune      func(name string) bool
	// Installing says that what is written to its disk has always been there, until [Node.EndInstalling].
	Installing bool
	// Sharing is nil unless other nodes have the same disk.
	Sharing *control.Sharing
}

// A Node is a simulated machine.
type Node struct {
	Options
	Key  prng.Key
	Host *simnet.Host
	// Machine is what programs see of the node through packages os, net and syscall.
	Machine *machine.Machine

	cluster *Cluster
	shared  *sharedDisk // nil if it has its disk alone

	// What follows is guarded by the cluster's lock.
	launch      Launch
	state       State
	paused      bool
	external    bool
	incarnation int
	earlyStart  int // 1 + the latest incarnation whose panic was excused because a server was not up, or 0
	process     Process
	sidecars    []*Sidecar
	lastGuest   *Sidecar   // see Node.LastGuest
	disk        *disk.Disk // nil until it is asked for
	installing  bool
	installed   func() // ends that for the disk
	jobs        uint64 // calls of Do, and sidecars
	faults      faultState
	refusal     error
}

// A State says whether a node runs.
type State uint8

// The states.
const (
	Running State = iota
	Exited        // its process has ended by itself
	Crashed       // a fault or the test has ended it
)

// New returns a node that is not yet a part of the cluster.
func (c *Cluster) New(o Options) *Node {
	key := c.Key.Name("node").Name(o.Name)
	return &Node{Options: o, Key: key, cluster: c, installing: o.Installing, launch: Launch{Args: []string{o.Name}}}
}

// Add gives a new node its machine, and makes it a part of the cluster.
func (c *Cluster) Add(n *Node) {
	if !c.enter(n) {
		c.World.Misused("two nodes are called %q; names are unique in a world", n.Name)
	}
	host, err := c.Net.AddHost(n.Name)
	if err != nil {
		c.World.Misused("node %q: %v", n.Name, err)
	}
	n.Host = host
	// Faults can find the node by now, so they must not run before it has a process.
	kernel.Unmarked(0, func() {
		n.Machine = &machine.Machine{
			Name:      n.Name,
			Host:      n.Host,
			Disk:      n.Disk,
			Number:    len(c.All()),
			Seed:      n.Key.Name("boot").Uint64(),
			Clock:     func() (monotonic, stopped time.Duration) { return hooks.OfClock(n.Clock).Read() },
			Variables: goproc.Variables(os.Environ()),
			Exit:      n.Exit,
			Refused:   n.NoteRefusal,
		}
		c.World.ConnectMachine(n, n.Machine)
		if n.Sharing != nil {
			c.share(n)
		}
	})
}

// locked calls f with the cluster's lock held.
func (n *Node) locked(f func()) {
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	f()
}

// State returns whether the node runs.
func (n *Node) State() (s State) {
	n.locked(func() { s = n.state })
	return s
}

// Running reports whether the node's process runs, paused or not.
func (n *Node) Running() bool { return n.State() == Running }

// Works reports whether the node's process runs, and is neither paused nor frozen.
func (n *Node) Works() (works bool) {
	n.locked(func() { works = n.state == Running && !n.paused && n.faults.freezes == 0 })
	return works
}

// become changes the node's state and reports the one before.
func (n *Node) become(s State) (old State) {
	n.locked(func() { old, n.state = n.state, s })
	return old
}

// Incarnation counts the starts of the node's process, from 0.
func (n *Node) Incarnation() (count int) {
	n.locked(func() { count = n.incarnation })
	return count
}

// Args returns the arguments of the node's latest process.
func (n *Node) Args() (args []string) {
	n.locked(func() { args = n.launch.Args })
	return args
}

// String says in a few words how the node is.
func (n *Node) String() (text string) {
	n.locked(func() {
		how := [...]string{Running: "runs", Exited: "its process has ended", Crashed: "down"}[n.state]
		if n.paused {
			how = "paused"
		}
		text = fmt.Sprintf("%s: %s, start %d", n.Name, how, n.incarnation+1)
	})
	return text
}

// NoteRefusal keeps the first thing that the node's programs asked for and that is not simulated.
func (n *Node) NoteRefusal(err error) { n.locked(func() { n.refusal = cmp.Or(n.refusal, err) }) }

// Refusal returns that, or nil.
func (n *Node) Refusal() (err error) {
	n.locked(func() { err = n.refusal })
	return err
}
