package engine

import (
	"cmp"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/sqlite"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/node"
)

// stores are the places in which the nodes of a world keep data, for workload.Serial.
type stores struct {
	w *World

	mu      turn.Lock
	added   map[string]control.Storage // of the nodes without a container
	opened  map[string]control.Store   // by node
	sqlite  []*sqlite.Database
	writers map[string]bool // the nodes that have written other files; nil unless anybody wants to know

	seenCalls
}

func (c nodeControl) SetStorage(storage control.Storage) {
	s := &c.w.stores
	s.locked(func() {
		if s.added == nil {
			s.added = make(map[string]control.Storage)
		}
		s.added[c.n.Name] = storage
	})
}

// locked calls f with the lock held, and so that the run does not notice.
func (s *stores) locked(f func()) {
	kernel.Unmarked(0, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		f()
	})
}

func (s *stores) storageOf(n *node.Node) (storage control.Storage) {
	if c := container.Of(n); c != nil {
		return c.Storage
	}
	s.locked(func() { storage = s.added[n.Name] })
	return storage
}

// noteDatabase finds the databases of SQLite by what is written to them.
func (s *stores) noteDatabase(node, file string, data []byte, off int64) {
	name := sqlite.Recognise(file, data, off)
	if name == "" {
		return
	}
	s.locked(func() {
		if !slices.ContainsFunc(s.sqlite, func(d *sqlite.Database) bool { return d.Node == node && d.File == name }) {
			s.sqlite = append(s.sqlite, &sqlite.Database{Node: node, File: name})
		}
	})
}

// watchFiles notes from now on which nodes write files that are not read.
func (s *stores) watchFiles() {
	s.locked(func() { s.writers = make(map[string]bool) })
	worldControl{s.w}.Watch(control.Watcher{Writes: func(node, file string, _ []byte, _ int64) {
		s.locked(func() {
			if !slices.ContainsFunc(s.sqlite, func(d *sqlite.Database) bool { return d.Has(file) }) {
				s.writers[node] = true
			}
		})
	}})
}

func (c serialControl) Stores() map[string][]control.Store {
	w, all := c.w, make(map[string][]control.Store)
	if w.stores.opened == nil {
		w.stores.opened = make(map[string]control.Store)
	}
	for _, n := range w.nodes.Servers() {
		storage := w.stores.storageOf(n)
		if storage.Open == nil {
			continue
		}
		if w.stores.opened[n.Name] == nil {
			inImage := container.Of(n) != nil && container.Of(n).Image != nil
			w.stores.opened[n.Name] = storage.Open(nodeOf(n).handle, inImage)
		}
		server := cmp.Or(storage.Server, n.Name)
		all[server] = append(all[server], w.stores.opened[n.Name])
	}
	for _, d := range c.databases() {
		if sqlite.Missing() == nil || w.serial.spec != nil && !w.serial.spec.IsPair() { // Serial must not pass without it
			d.Disk = w.nodes.Named(d.Node).Disk()
			all[d.Node+":/"+d.File] = []control.Store{d}
		}
	}
	return all
}

func (c worldControl) OpenStore(node string) control.Store { return c.w.stores.opened[node] }

func (c serialControl) databases() (all []*sqlite.Database) {
	c.w.stores.locked(func() { all = slices.Clone(c.w.stores.sqlite) })
	return all
}

func (c serialControl) Unread() (all []string) {
	w := c.w
	var writers map[string]bool
	w.stores.locked(func() { writers = maps.Clone(w.stores.writers) })
	for _, n := range w.nodes.Servers() {
		if store, ok := w.stores.opened[n.Name].(control.Omitter); ok {
			for _, name := range store.Omitted() {
				all = append(all, name+" in "+n.Name)
			}
		}
		switch described := container.Of(n); {
		case w.stores.storageOf(n).Open != nil, described != nil && (described.Sink || described.Finished()):
		case n.Server || n.IsExternal():
			all = append(all, n.Name)
		case writers[n.Name]:
			all = append(all, filesOf(n))
		}
	}
	for _, d := range c.databases() {
		if sqlite.Missing() != nil {
			all = append(all, "/"+d.File+" on "+d.Node+" (install sqlite3 to compare it)")
		}
	}
	return all
}

func (c serialControl) Aliases() map[string]string {
	aliases := make(map[string]string)
	for _, n := range c.w.nodes.All() {
		for _, address := range n.Host.Addrs() {
			aliases[address.String()] = "(address)"
		}
		if prefix, number := n.Replica(); number > 0 {
			aliases[n.Name] = prefix + "*"
		}
	}
	return aliases
}
