package database

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// An audit collects all disks that may have commits of a database, and has its invariants checked on
// them. It follows each standby and replica, because anybody may promote one.
type audit struct {
	first   *server.Instance
	auditor server.Auditor

	mu      turn.Lock
	servers []*audited
	former  []server.AuditedDisk // that no server has any more
}

// An audited server has a mirror of the log on its present disk.
type audited struct {
	*server.Instance
	mirror server.Mirror
}

func (d *Database) startAudit(w *sim.World) {
	a := &audit{first: d.Members[0], auditor: d.Members[0].Kind.(server.Database).Auditor()}
	for _, m := range d.Members {
		a.AddReplica(m)
	}
	control.OfWorld(w).Audit(a)
	control.OfWorld(w).Watch(control.Watcher{Writes: a.noteWrite})
}

func (a *audit) AddReplica(s *server.Instance) {
	a.mu.Lock()
	defer a.mu.Unlock()
	s.Observers = append(s.Observers, a)
	a.servers = append(a.servers, &audited{s, a.auditor.NewMirror()})
}

// on calls a function for the server on a node, if there is one. The run does not notice.
func (a *audit) on(node string, f func(*audited)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, s := range a.servers {
		if s.Name == node {
			kernel.Unmarked(0, func() { f(s) })
		}
	}
}

func (a *audit) noteWrite(node, file string, data []byte, off int64) {
	a.on(node, func(s *audited) { s.mirror.Write(file, data, off) })
}

func (s *audited) disk() server.AuditedDisk {
	return server.AuditedDisk{Files: control.OfNode(s.Node).Snapshot(), Mirror: s.mirror}
}

func (a *audit) LosesDisk(node string) {
	a.on(node, func(s *audited) {
		a.former = append(a.former, s.disk())
		s.mirror = a.auditor.NewMirror()
	})
}

func (a *audit) GetsCopy(to, from *server.Instance) {
	a.LosesDisk(to.Name)
	mirror := a.auditor.NewMirror()
	a.on(from.Name, func(s *audited) { mirror = s.mirror.Copy() })
	a.on(to.Name, func(s *audited) { s.mirror = mirror })
}

func (a *audit) LogDelay() (longest time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, s := range a.servers {
		longest = max(longest, a.auditor.LogDelay(s.Instance))
	}
	return longest
}

func (a *audit) Check(end control.Ending, found func(*control.Breach) bool) {
	disks := slices.Clone(a.former)
	for _, s := range a.servers {
		disks = append(disks, s.disk())
	}
	a.auditor.Check(disks, &a.first.Options, end, found)
}
