package node

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
)

// Skip lets time pass while all nodes and the network are paused, as when a laptop sleeps. That costs
// nothing however long it takes, and each timer that has become due fires once afterwards. Only the
// test's function may call it, in a world that it has healed.
func (c *Cluster) Skip(d time.Duration) {
	var ends []func()
	kernel.Unmarked(0, func() {
		c.System.Freeze()
		for _, n := range c.All() {
			if !n.Client {
				ends = append(ends, n.Freeze(), hooks.OfClock(n.Clock).HoldTimers())
			}
		}
	})
	kernel.Sleep(d)
	kernel.Unmarked(0, func() {
		for _, end := range slices.Backward(ends) {
			end()
		}
		c.System.Thaw()
	})
}

// Replica returns what the names of a node's replicas begin with, such as "api-", and the node's number
// among them. The number is 0 if it has none.
func (n *Node) Replica() (prefix string, number int) {
	prefix = strings.TrimRight(n.Name, "0123456789")
	if !n.Client && n.cluster.Named(prefix+"1") != nil && n.cluster.Named(prefix+"2") != nil {
		number, _ = strconv.Atoi(n.Name[len(prefix):]) // it may have no digits
	}
	return prefix, number
}

// Stagger delays the timers of each replica a little more than those of the one before. Replicas that
// start together also poll together, which real ones seldom do. Each would then do all of the work, and so
// make up for whatever a fault does to another.
func (c *Cluster) Stagger() {
	const apart = 137 * time.Millisecond // no usual period divides it
	for _, n := range c.Servers() {
		if _, number := n.Replica(); number > 1 && !n.Server {
			thaw, startClock := n.Freeze(), n.Clock.Stop()
			kernel.Sleep(time.Duration(number-1) * apart % time.Second)
			startClock()
			thaw()
		}
	}
}
