package node

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/trace"
	simnet "github.com/terrella-go/terrella/net"
)

// A Cluster has the nodes of a world, and knows which goroutines are whose. Its exported fields are set before the first
// node is added.
type Cluster struct {
	World    World
	Key      prng.Key
	Log      *trace.Log
	Injector *faults.Injector
	Net      *simnet.Network
	System   kernel.Group // the simulator's own goroutines
	Start    time.Time
	// StartNano is Start as the runtime counts.
	StartNano int64
	// PanicIsCrash is that of sim.Config.
	PanicIsCrash bool

	mu     turn.Lock // guards what follows, and the state of each node
	nodes  []*Node
	byName map[string]*Node
	// owners tells for each group of goroutines whose it is. Group 0 is the world's own.
	owners  []owner
	weather Weather
	obeyed  int
	excused results.Excused

	afterSkip afterSkip
}

// An owner is a node in one of its incarnations.
type owner struct {
	node        *Node
	incarnation int
}

// enter adds a node. It reports false if there is one of that name.
func (c *Cluster) enter(n *Node) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byName == nil {
		c.byName = make(map[string]*Node)
	}
	if c.byName[n.Name] != nil {
		return false
	}
	c.nodes = append(c.nodes, n)
	c.byName[n.Name] = n
	return true
}

// own enters a group of goroutines as the present incarnation of a node.
func (c *Cluster) own(g kernel.Group, n *Node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for int(g) >= len(c.owners) {
		c.owners = append(c.owners, owner{})
	}
	c.owners[g] = owner{n, n.incarnation}
}

// Processes returns how many the nodes have started.
func (c *Cluster) Processes() (count int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, o := range c.owners {
		if o.node != nil {
			count++
		}
	}
	return count
}

// Owner returns the node, and the incarnation of it, that a group of goroutines is. The name is
// empty for the world's own.
func (c *Cluster) Owner(g kernel.Group) (string, int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if int(g) >= len(c.owners) || c.owners[g].node == nil {
		return "", 0
	}
	p := c.owners[g]
	return p.node.Name, p.incarnation
}

// At returns the node whose process, the present or an earlier one, a group of goroutines is; nil
// for the world's own.
func (c *Cluster) At(g kernel.Group) *Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	if int(g) >= len(c.owners) {
		return nil
	}
	return c.owners[g].node
}

// Incarnation returns the present incarnation of a node, 0 if there is no such node.
func (c *Cluster) Incarnation(name string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes[:min(len(c.nodes), 8)] { // each event asks, and a map takes longer for so few
		if n.Name == name {
			return n.incarnation
		}
	}
	if n := c.byName[name]; n != nil {
		return n.incarnation
	}
	return 0
}

// All returns the nodes in the order in which they were added.
func (c *Cluster) All() []*Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return append([]*Node(nil), c.nodes...)
}

// Current returns the node that the calling goroutine runs on, or nil.
func (c *Cluster) Current() *Node {
	m, _ := kernel.Now()
	return c.At(m.Group)
}

// Servers returns the nodes of the system under test that are no clients, in the order in which they were added.
func (c *Cluster) Servers() []*Node {
	return slices.DeleteFunc(c.All(), func(n *Node) bool { return n.Client || n.Internal })
}

// Named returns the node of a name, or nil.
func (c *Cluster) Named(name string) *Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byName[name]
}

// Names returns the names of all nodes, clients included, in the order in which they were added.
func (c *Cluster) Names() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	names := make([]string, len(c.nodes))
	for i, n := range c.nodes {
		names[i] = n.Name
	}
	return names
}

// Weather says what has been done to a cluster.
type Weather struct {
	// Faulty says that faults were injected, and the world was not healed since. Healed says the reverse. At first
	// neither is set.
	Faulty, Healed bool
	// Disturbances counts how often that has changed, or a node was taken down.
	Disturbances int
}

// Weather returns what has been done to the cluster so far.
func (c *Cluster) Weather() Weather {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.weather
}

// SetHealed is called when faults are injected, and when the world is healed.
func (c *Cluster) SetHealed(healed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.weather = Weather{!healed, healed, c.weather.Disturbances + 1}
}

// AllAreUp reports whether no fault, and no call of the test, keeps a node down or paused.
func (c *Cluster) AllAreUp() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !slices.ContainsFunc(c.nodes, func(n *Node) bool { return !n.Client && (n.state == Crashed || n.paused) })
}

// FirstRefusal returns the first thing that the programs of a node have asked for and that is not simulated, or nil.
func (c *Cluster) FirstRefusal() (err error) {
	for _, n := range c.All() {
		err = cmp.Or(err, n.Refusal())
	}
	return err
}

// Exits returns how many processes have ended when they were told to, and the exits that were excused.
// The world is over.
func (c *Cluster) Exits() (obeyed int, excused results.Excused) { return c.obeyed, c.excused }

// Go starts a goroutine of the simulator's own. No other may have its name.
func (c *Cluster) Go(name string, f func()) { c.System.Go(c.Key.Name("system").Name(name), f) }

// Adopt makes a group of goroutines a part of the node's present incarnation.
func (n *Node) Adopt(g kernel.Group) { n.cluster.own(g, n) }
