package container

import (
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Many programs panic if their database is not up yet, and leave the rest to their restart policy. Whether a world
// sees that depends on its seed. So such a panic counts as an exit, if the network shows that the server was missing.

// startLasts is how long a process may try to reach its servers before it gives up.
const startLasts = time.Minute

// watchEarlyStart is called by the main goroutine of a new process.
func (c *Container) watchEarlyStart() {
	if c.Restart == api.RestartNever || c.Server {
		return
	}
	kernel.Unmarked(0, func() {
		self, _ := selfAndParent()
		m, _ := kernel.Now()
		c.locked(func() { c.mainGoroutine = m.Goroutine })
		hooks.OfHost(c.node.Host).WatchStart(startLasts, (&lineage{main: self}).forMain)
	})
}

// StartedTooEarly implements [node.Supervisor].
func (c *Container) StartedTooEarly() (yes bool) {
	kernel.Unmarked(0, func() {
		var main uint64
		c.locked(func() { main = c.mainGoroutine })
		now, _ := kernel.Now()
		rejection := hooks.OfHost(c.node.Host).TurnedAway()
		switch peer := c.runtime.containerAt(rejection.Peer); {
		case now.Goroutine != main: // a background task has its own reasons
		case peer == nil, peer == c: // no restart would help
		case rejection.Dropped: // a program may hang up after a good response, but a database does not
			yes = peer.Server
		default:
			yes = true
		}
	})
	return yes
}

// containerAt returns the container that a peer such as "db" or "db:5432" means, or nil.
func (r *Runtime) containerAt(peer string) *Container {
	name, _, _ := strings.Cut(peer, ":")
	for _, c := range r.All() {
		isCalled := func(own string) bool { return own != "" && strings.EqualFold(own, name) }
		if isCalled(c.Name) || isCalled(c.Listen.Service) || slices.ContainsFunc(c.Aliases, isCalled) {
			return c
		}
	}
	return nil
}
