package node

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// afterSkip is the part of a cluster that knows which processes may end because time was skipped.
type afterSkip struct {
	mayExit func(node string) bool
	until   time.Time
	exits   map[string]time.Duration // the first of each node, since the start of the world
}

// exitWithin is how long after a skip a process may notice that it has lost a lease.
const exitWithin = time.Minute

// Skip lets time pass while all nodes and the network are paused, as when a laptop sleeps. That costs
// nothing however long it takes, and each timer that has become due fires once afterwards. Replicas wake up one after
// the other, as in [Cluster.Stagger]. If a process of a node that may exit then ends, it starts again.
//
// Only the test's function may call Skip, while no fault lasts.
func (c *Cluster) Skip(d time.Duration, mayExit func(node string) bool) {
	ends := make(map[time.Duration][]func())
	kernel.Unmarked(0, func() {
		c.System.Freeze()
		for _, n := range c.All() {
			if !n.Client {
				ends[n.delay()] = append(ends[n.delay()], n.Freeze(), hooks.OfClock(n.Clock).HoldTimers())
			}
		}
	})
	kernel.Sleep(d)
	wake := func(delay time.Duration) {
		for _, end := range slices.Backward(ends[delay]) {
			end()
		}
	}
	kernel.Unmarked(0, func() {
		c.mu.Lock()
		c.afterSkip.mayExit = mayExit
		c.afterSkip.until = kernel.WorldTime().Add(exitWithin)
		c.mu.Unlock()
		wake(0)
		c.System.Thaw()
	})
	var slept time.Duration
	for _, delay := range slices.Sorted(maps.Keys(ends)) {
		if delay > 0 {
			kernel.Sleep(delay - slept)
			slept = delay
			kernel.Unmarked(0, func() { wake(delay) })
		}
	}
}

// blamesSkip reports whether the node's process may end now because it was paused, and notes that it has.
func (n *Node) blamesSkip(panics []any) (yes bool) {
	s := &n.cluster.afterSkip
	n.locked(func() {
		now := kernel.WorldTime()
		yes = now.Before(s.until) && s.mayExit(n.Name) && !slices.ContainsFunc(panics, IsMistake)
		if _, known := s.exits[n.Name]; !yes || known {
			return
		}
		if s.exits == nil {
			s.exits = make(map[string]time.Duration)
		}
		s.exits[n.Name] = now.Sub(n.cluster.Start)
	})
	return yes
}

// ExitsAfterSkips says for each node whose process has ended after a skip how long the world had lasted by then.
func (c *Cluster) ExitsAfterSkips() map[string]time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.afterSkip.exits)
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
	for _, n := range c.Servers() {
		if delay := n.delay(); delay > 0 {
			thaw, startClock := n.Freeze(), n.Clock.Stop()
			kernel.Sleep(delay)
			startClock()
			thaw()
		}
	}
}

// delay returns how much later than the first replica of its program a node is to be.
func (n *Node) delay() time.Duration {
	const apart = 137 * time.Millisecond // no usual period divides it
	if _, number := n.Replica(); number > 1 && !n.Server {
		return time.Duration(number-1) * apart % time.Second
	}
	return 0
}
