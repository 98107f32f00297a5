package node

import (
	"slices"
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
