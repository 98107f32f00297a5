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
	// sites is nil unless the world watches them. It has them by their keys.
	sites map[string]serial.Site
	// unseen is nil unless the world watches the writes to stores that can't be read.
	unseen map[serial.UnseenWrite]bool
	// passesOn has the servers that hand their data to others, as a proxy does, or a broker that has a consumer.
	passesOn map[string]bool
}

// noteCall is called for each call of the world's disks and sockets.
func (s *stores) noteCall(c *site.Call) {
	isWrite := c.Kind == site.Request || c.Kind == site.Sync
	if !s.w.serial.begun || !isWrite && c.Kind != site.Receive {
		return
	}
	kernel.Unmarked(0, func() {
		counts := isWrite && s.w.injector.Count() > 0
		var watchesSites, watchesUnseen bool
		s.locked(func() { watchesSites, watchesUnseen = s.sites != nil, s.unseen != nil })
		if !counts && !watchesSites && !watchesUnseen {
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
		if watchesSites && isProgram && isWrite && !c.OnlyReads() {
			s.noteSite(c)
		}
		if watchesUnseen {
			s.noteUnseen(c, caller, isProgram)
		}
	})
}

func (s *stores) noteSite(c *site.Call) {
	if _, path := site.Here(c.Kind); path.Key != "" { // otherwise a library calls for reasons of its own
		s.locked(func() { s.sites[path.Key] = serial.Site{Key: path.Key, Text: path.Text, Task: path.Task} })
	}
}

func (s *stores) noteUnseen(c *site.Call, caller *node.Node, isProgram bool) {
	var peer *node.Node
	if c.Conn != nil {
		peer = s.w.nodes.Named(c.Conn.PeerHost())
	}
	note := func(store string) {
		_, path := site.Here(c.Kind)
		s.locked(func() { s.unseen[serial.UnseenWrite{Store: store, Site: cmp.Or(path.Key, c.Command())}] = true })
	}
	switch {
	case !isProgram:
		if c.Kind == site.Request && peer != nil && !s.isUnread(peer) {
			s.locked(func() { s.passesOn[caller.Name] = true })
		}
	case c.Kind == site.Sync:
		// SQLite also syncs the directory of its journal.
		if !slices.ContainsFunc(serialControl{s.w}.databases(), func(d *sqlite.Database) bool { return d.Node == caller.Name }) {
			note(filesOf(caller))
		}
	case peer == nil || !s.isUnread(peer):
	case c.Consumes():
		s.locked(func() { s.passesOn[peer.Name] = true })
	case c.Kind == site.Request && !c.OnlyReads():
		note(peer.Name)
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

func (c serialControl) WatchSites() func() []serial.Site {
	s := &c.w.stores
	s.locked(func() { s.sites = make(map[string]serial.Site) })
	return func() (all []serial.Site) {
		s.locked(func() {
			for _, key := range slices.Sorted(maps.Keys(s.sites)) {
				all = append(all, s.sites[key])
			}
			s.sites = nil
		})
		return all
	}
}

func (c serialControl) WatchUnseenWrites() func() []serial.UnseenWrite {
	s := &c.w.stores
	s.locked(func() { s.unseen, s.passesOn = make(map[serial.UnseenWrite]bool), make(map[string]bool) })
	return func() (all []serial.UnseenWrite) {
		s.locked(func() {
			all = slices.DeleteFunc(slices.Collect(maps.Keys(s.unseen)), func(w serial.UnseenWrite) bool {
				return s.passesOn[w.Store]
			})
			slices.SortFunc(all, func(a, b serial.UnseenWrite) int {
				return cmp.Or(strings.Compare(a.Store, b.Store), strings.Compare(a.Site, b.Site))
			})
		})
		return all
	}
}
