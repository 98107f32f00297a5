package engine

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/sqlite"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
)

// seenCalls is what workload.Serial notes of the programs' calls, to hold it against the data that
// it has read. The lock of the stores guards it.
type seenCalls struct {
	callsSinceFault int
	// watches are those that have not ended.
	watches []*callWatch
	// passesOn has the servers that hand their data to others, as a proxy does, or a broker that has a consumer.
	passesOn map[string]bool
}

// A callWatch has the writes of programs since it was last asked.
type callWatch struct {
	sites  map[string]serial.Site // by their keys
	unseen map[serial.UnseenWrite]bool
}

func (w *callWatch) reset() {
	w.sites, w.unseen = make(map[string]serial.Site), make(map[serial.UnseenWrite]bool)
}

// eachWatch calls a function for each watch, under the lock.
func (s *stores) eachWatch(f func(*callWatch)) {
	s.locked(func() {
		for _, w := range s.watches {
			f(w)
		}
	})
}

// noteCall is called for each call of the world's disks and sockets.
func (s *stores) noteCall(c *site.Call) {
	isWrite := c.Kind == site.Request || c.Kind == site.Sync
	if !s.w.serial.begun || !isWrite && c.Kind != site.Receive {
		return
	}
	kernel.Unmarked(0, func() {
		counts := isWrite && s.w.injector.Count() > 0
		isWatched := false
		s.eachWatch(func(*callWatch) { isWatched = true })
		if !counts && !isWatched {
			return
		}
		now, _ := kernel.Now()
		name, _ := s.w.nodes.Owner(now.Group)
		caller := s.w.nodes.Named(name)
		if caller == nil || !slices.Contains(s.w.nodes.Servers(), caller) {
			return
		}
		isProgram := !caller.Server && !caller.IsExternal()
		if counts && isProgram {
			s.locked(func() { s.callsSinceFault++ })
		}
		if isWatched && isProgram && isWrite && !c.OnlyReads() {
			s.noteSite(c)
		}
		if isWatched {
			s.noteUnseen(c, caller, isProgram)
		}
	})
}

func (s *stores) noteSite(c *site.Call) {
	if _, path := site.Here(c.Kind); path.Key != "" { // otherwise a library calls for reasons of its own
		at := serial.Site{Key: path.Key, Text: path.Text, Task: path.Task}
		s.eachWatch(func(w *callWatch) { w.sites[at.Key] = at })
	}
}

func (s *stores) noteUnseen(c *site.Call, caller *node.Node, isProgram bool) {
	var peer *node.Node
	if c.Conn != nil {
		peer = s.w.nodes.Named(c.Conn.PeerHost())
	}
	note := func(store string, isFile bool) {
		_, path := site.Here(c.Kind)
		write := serial.UnseenWrite{Store: store, Site: cmp.Or(path.Key, c.Command()), IsFile: isFile}
		s.eachWatch(func(w *callWatch) { w.unseen[write] = true })
	}
	switch {
	case !isProgram:
		if c.Kind == site.Request && peer != nil && !s.isUnread(peer) {
			s.locked(func() { s.passesOn[caller.Name] = true })
		}
	case c.Kind == site.Sync:
		// SQLite also syncs the directory of its journal.
		isCallers := func(d *sqlite.Database) bool { return d.Node == caller.Name }
		if !slices.ContainsFunc(serialControl{s.w}.databases(), isCallers) {
			note(filesOf(caller), true)
		}
	case peer == nil || !s.isUnread(peer):
	case c.Consumes():
		s.locked(func() { s.passesOn[peer.Name] = true })
	case c.Kind == site.Request && !c.OnlyReads():
		note(peer.Name, false)
	}
}

// isUnread reports whether a node is a server that may keep data, which can't be read.
func (s *stores) isUnread(n *node.Node) bool {
	storage := s.storageOf(n)
	if c := container.Of(n); c != nil && c.Sink {
		return false
	}
	return (n.Server || n.IsExternal()) && storage.Open == nil && !storage.Outside
}

func filesOf(n *node.Node) string { return "the files of " + n.Name }

func (c serialControl) CallsSinceFault() (calls int) {
	c.w.stores.locked(func() { calls = c.w.stores.callsSinceFault })
	return calls
}

func (c serialControl) WatchWrites() (take func() serial.Writes, stop func()) {
	s, w := &c.w.stores, new(callWatch)
	w.reset()
	s.locked(func() {
		if s.watches = append(s.watches, w); s.passesOn == nil {
			s.passesOn = make(map[string]bool)
		}
	})
	take = func() (all serial.Writes) {
		s.locked(func() {
			all = w.list(s.passesOn)
			w.reset()
		})
		return all
	}
	stop = func() {
		s.locked(func() { s.watches = slices.DeleteFunc(s.watches, func(other *callWatch) bool { return other == w }) })
	}
	return take, stop
}

// list returns the writes in order, apart from those to the servers that pass their data on.
func (w *callWatch) list(passesOn map[string]bool) (all serial.Writes) {
	for _, key := range slices.Sorted(maps.Keys(w.sites)) {
		all.Sites = append(all.Sites, w.sites[key])
	}
	for write := range w.unseen {
		if !passesOn[write.Store] {
			all.Unseen = append(all.Unseen, write)
		}
	}
	slices.SortFunc(all.Unseen, func(a, b serial.UnseenWrite) int {
		return cmp.Or(strings.Compare(a.Store, b.Store), strings.Compare(a.Site, b.Site))
	})
	return all
}
