package server

import (
	"context"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A Database is a RealKind that may have standbys or invariants. Its methods are called after Prepare.
type Database interface {
	// Replication and Auditor return nil if the server has none.
	Replication() Replication
	Auditor() Auditor
	// Twin returns the kind of a further node with the same program, settings and first disk.
	Twin() Kind
}

// Replication is how an operator uses a server's own replication. Methods that report success work from outside of the
// server's process, and may be called again if they fail.
type Replication interface {
	// Title is what the server is called, such as "Redis".
	Title() string
	// Durable reports whether a server keeps all that it has through a restart. Such a standby is made from a snapshot
	// of the primary's disk. Others fetch all data by themselves.
	Durable() bool
	// Equip prepares the first disk of all members, or says why the server can't have the standbys of some options.
	Equip(d *disk.Disk, o *Options) error
	// Arguments runs on the node before each start. The primary is nil if s is that. Members has the names of all
	// nodes.
	Arguments(s, primary *Instance, members []string, o *Options) ([]string, error)

	// Follow has a running server follow a primary, and reports whether it has that one's data. It is for servers
	// that are not durable.
	Follow(ctx context.Context, s, primary *Instance) bool
	// Position returns how much of the primary's writes a standby has got.
	Position(ctx context.Context, s *Instance) (at uint64, ok bool)
	// Lead asks a standby to be a primary, and reports whether it is one.
	Lead(ctx context.Context, s *Instance) bool
	// Drain returns the position at which a standby has all writes of a primary, which takes no more from then on. A
	// durable one has been stopped before.
	Drain(ctx context.Context, s *Instance) (at uint64, ok bool)
	// Pause keeps a durable standby from applying the writes that it gets.
	Pause(ctx context.Context, s *Instance) bool
	// Resume ends what Drain or Pause has begun in a running server.
	Resume(ctx context.Context, s *Instance) bool
}

// A Refuser is a Replication whose old primary keeps its connections when it becomes a standby.
type Refuser interface {
	// Refusal returns where a response has the error for a write to a standby, or -1.
	Refusal(response []byte) int
}

// A LogShipper is a Replication whose primary keeps a log on its disk, from which a standby can get
// what it has not received.
type LogShipper interface {
	// Written returns the position at which a write to a file ends, or 0 if that is no part of the log.
	Written(file string, data []byte, off int64) uint64
	// StopsWaiting reports whether a response may be that of a commit which no longer waits for its standby.
	StopsWaiting(head []byte) bool
	// Unconfirmed returns the end of the last commit after a position that has stopped waiting for a
	// standby, or else that position. Abandoned is where the log ended when StopsWaiting was last true.
	Unconfirmed(primary disk.FS, from, abandoned uint64) uint64
	// Ship copies a part of the log from the disk of a fenced primary to a standby. The part may
	// reach beyond the log's end.
	Ship(standby, primary disk.FS, from, to uint64) bool
}

// An Auditor checks the invariants of a database on the logs that a world has written.
type Auditor interface {
	// LogDelay is that of control.Audit.
	LogDelay(s *Instance) time.Duration
	// NewMirror returns the mirror of a disk to which nothing has been written yet.
	NewMirror() Mirror
	// Check is that of control.Audit, for all disks that the database has had.
	Check(disks []AuditedDisk, o *Options, end control.Ending, found func(*control.Breach) bool)
}

// A Mirror keeps what a server writes to its log, where no fault can damage it.
type Mirror interface {
	Write(file string, data []byte, off int64)
	// Copy returns the mirror for a snapshot of the disk.
	Copy() Mirror
}

// An AuditedDisk is the last state of a disk, with its mirror.
type AuditedDisk struct {
	Files  *hooks.Image
	Mirror Mirror
}
