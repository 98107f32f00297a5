package engine

import (
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
)

// An interruption kills a node in the middle of its upgrade, right after one of its commits. A migration sends all of
// its statements from one line, so no fault at a call site could choose among them.
type interruption struct {
	// node is the one that is being upgraded, or "".
	node string
	// at is the commit to be the last, and commits counts those so far.
	at, commits int
	// hasCommitted says that a server has stored something since the node's latest request.
	hasCommitted bool
}

func (c serialControl) Interrupt(node string, commit int) (end func()) {
	i := &c.w.releases.interruption
	kernel.Aside(func() { i.node, i.at, i.hasCommitted = node, commit, false })
	return func() { kernel.Aside(func() { i.node = "" }) }
}

// interrupt is the [site.Aim] of the interruption. It returns nil twice for most calls.
func (w *World) interrupt(c *site.Call) (start, end func()) {
	i := &w.releases.interruption
	if !w.serial.begun {
		return nil, nil
	}
	kernel.Aside(func() {
		if i.node == "" || !w.completesCommit(c) {
			return
		}
		if i.commits++; i.commits != i.at {
			return
		}
		n := w.nodes.Named(i.node)
		kill := func() {
			w.serial.outcome.Interrupted = true
			w.noteUpgrade(n, "is killed after a commit, and starts again")
			n.Restart()
		}
		if c.Kind == site.Sync {
			end = kill
		} else {
			start = kill
		}
	})
	return start, end
}

// completesCommit reports whether the node that is being upgraded syncs a file, or is about to learn that a server has
// stored something.
func (w *World) completesCommit(c *site.Call) bool {
	i, caller := &w.releases.interruption, w.nodes.Current()
	if caller == nil {
		return false
	}
	if caller.Name != i.node {
		i.hasCommitted = i.hasCommitted || c.Kind == site.Sync && w.stores.storageOf(caller).Transactional
		return false
	}
	var peer *node.Node
	if c.Conn != nil {
		peer = w.nodes.Named(c.Conn.PeerHost())
	}
	switch {
	case c.Kind == site.Sync:
		return true
	case peer == nil || !peer.Server && !peer.IsExternal():
	case c.Kind == site.Request:
		i.hasCommitted = !w.stores.storageOf(peer).Transactional && !c.OnlyReads()
	case c.Kind == site.Receive && i.hasCommitted:
		i.hasCommitted = false
		return true
	}
	return false
}
