// Package database adds to a server what the options Standbys, Platform and Invariant ask for.
//
// A server with standbys is a [set] of nodes behind two names, one for writing and one for reading. The nodes use the
// server's own replication. An operator, which is a goroutine of the simulator, does what the control plane of a cloud
// does (operator.go). No fault reaches it, and it alone decides which node is the primary, so there are never two.
// The table in platforms.go says how it goes about that.
//
// Each primary has a term. A standby has joined a term once it has that primary's data, and only then can it take
// over. A node that may not run its server waits in set.admit.
package database

import (
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// A Database is a server on one node or on several.
type Database struct {
	// Members has the server of each node. The first is the primary when Start returns.
	Members []*server.Instance
	set     *set // nil without standbys
}

// ReadingSuffix makes the name for reading from the name for writing.
const ReadingSuffix = "-ro"

// Start is server.Start for a kind that may have those options.
func Start(w *sim.World, c control.Container, k server.Kind, list ...server.Option) *Database {
	first := server.New(w, c, k, list...)
	o, d := &first.Options, &Database{Members: []*server.Instance{first}}
	if o.Invariants != nil {
		first.Container.Replicable = true // so that all of its log is kept
	}
	if o.Standbys == 0 && o.Platform == "" {
		first.Start(w)
	} else {
		d.startSet(w)
	}
	if o.Invariants != nil {
		d.startAudit(w)
	}
	if o.Primary != nil {
		for _, observer := range o.Primary.Observers {
			observer.AddReplica(first)
		}
	}
	return d
}

// Primary returns the node that takes writes, or is about to.
func (d *Database) Primary() *sim.Node {
	if d.set == nil {
		return d.Members[0].Node
	}
	return d.set.current().Node
}
