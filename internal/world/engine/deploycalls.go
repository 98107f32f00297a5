package engine

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
)

// This file follows what programs say to their servers during a deploy.

// A commitWatch counts the commits of some nodes. A migration sends all of its statements from one line, so no fault at
// a call site could choose among them.
type commitWatch struct {
	nodes []string
	// f is called at the commit with the number at.
	f         func()
	at, count int
	// pending has the nodes that await a response, and whether their server has stored something meanwhile.
	pending map[string]bool
}

func (c serialControl) AtCommit(nodes []string, commit int, f func()) (end func()) {
	watch := &c.w.releases.commits
	kernel.Aside(func() { watch.nodes, watch.at, watch.f, watch.pending = nodes, commit, f, make(map[string]bool) })
	return func() { kernel.Aside(func() { watch.nodes = nil }) }
}

// A writeWatch counts the writes of all programs.
type writeWatch struct {
	// f is called before the write with the number at.
	f  func()
	at int
	// seen has each write together with the request before it, which tells the commits of two transactions apart.
	seen   map[[2]string]bool
	latest map[site.Stream]string
}

func (c serialControl) AtWrite(write int, f func()) (end func()) {
	r := &c.w.releases
	kernel.Aside(func() { r.writes = &writeWatch{f, write, make(map[[2]string]bool), make(map[site.Stream]string)} })
	return func() { kernel.Aside(func() { r.writes = nil }) }
}

// isDue counts a request to a server, and reports whether it is the one to wait before.
func (watch *writeWatch) isDue(c *site.Call) bool {
	sequence := [2]string{watch.latest[c.Conn], string(c.Data)}
	watch.latest[c.Conn] = sequence[1]
	if c.OnlyReads() || watch.seen[sequence] {
		return false
	}
	watch.seen[sequence] = true
	return len(watch.seen) == watch.at
}

func (c serialControl) WatchQueries() (end func() (words []string)) {
	r := &c.w.releases
	kernel.Aside(func() { r.queried = make(map[string]bool) })
	return func() (words []string) {
		kernel.Aside(func() { words, r.queried = slices.Sorted(maps.Keys(r.queried)), nil })
		return words
	}
}

// watchDeploy is a [site.Aim]. It returns nil twice for most calls.
func (w *World) watchDeploy(c *site.Call) (start, end func()) {
	if !w.serial.begun {
		return nil, nil
	}
	var f func()
	kernel.Aside(func() {
		r := &w.releases
		if r.queried != nil && c.Kind == site.Request && w.serverAt(c) != nil {
			isSeparator := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) && c != '_' }
			for word := range strings.FieldsFuncSeq(strings.ToLower(string(c.Data)), isSeparator) {
				r.queried[word] = true
			}
		}
		if r.writes != nil && c.Kind == site.Request && w.serverAt(c) != nil && r.writes.isDue(c) {
			f = r.writes.f
		}
		if r.commits.nodes == nil || !w.completesCommit(c) {
			return
		}
		if r.commits.count++; r.commits.count == r.commits.at {
			f, w.serial.outcome.CameToCommit = r.commits.f, true
		}
	})
	if c.Kind == site.Sync {
		return nil, f
	}
	return f, nil
}

// serverAt returns the server at the other end of a node's call, or nil.
func (w *World) serverAt(c *site.Call) *node.Node {
	caller := w.nodes.Current()
	if c.Conn == nil || caller == nil || caller.Client || caller.Internal {
		return nil
	}
	if peer := w.nodes.Named(c.Conn.PeerHost()); peer != nil && (peer.Server || peer.IsExternal()) {
		return peer
	}
	return nil
}

// completesCommit reports whether a watched node syncs a file, or is about to learn that a server has stored something.
func (w *World) completesCommit(c *site.Call) bool {
	watch, caller := &w.releases.commits, w.nodes.Current()
	if caller == nil {
		return false
	}
	if !slices.Contains(watch.nodes, caller.Name) {
		if c.Kind == site.Sync && w.stores.storageOf(caller).Transactional {
			for name := range watch.pending {
				watch.pending[name] = true
			}
		}
		return false
	}
	switch server := w.serverAt(c); {
	case c.Kind == site.Sync:
		return true
	case server == nil:
	case c.Kind == site.Request:
		watch.pending[caller.Name] = !w.stores.storageOf(server).Transactional && !c.OnlyReads()
	case c.Kind == site.Receive && watch.pending[caller.Name]:
		delete(watch.pending, caller.Name)
		return true
	}
	return false
}
