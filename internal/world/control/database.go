package control

import (
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// Replicated is a server with standbys. Package faults documents the methods that begin faults.
type Replicated interface {
	Name() string
	Members() []string
	SwitchOver() (end func())
	FailOver() (end func())
	Partition(healed <-chan struct{}) (end func())
	Lag() (end func())

	// LosesDisk is told of each node whose disk a fault takes away.
	LosesDisk(node string)
	// History returns its failovers. The world is over.
	History() trace.Replicated
}

// A Watcher is told what the nodes of a world do. Its functions may be nil. They must not block,
// use a disk or keep their data, and the run does not notice them.
type Watcher struct {
	// Writes is called for each write to a file.
	Writes func(node, file string, data []byte, off int64)
	// Responds gets the first bytes of each write to a connection that the node has accepted.
	Responds func(node string, head []byte)
	// Changes is called for each request on a connection, unless its protocol shows that it only reads. The site is the
	// same for all requests from one place of the user's code.
	Changes func(server, site string)
}

// An Audit checks the invariants of a database.
type Audit interface {
	// LogDelay returns how long the database may keep a commit in memory.
	LogDelay() time.Duration
	// Check is called when the world is over, and calls found for each breach. It checks later
	// commits of the same log only if found returns true.
	Check(end Ending, found func(*Breach) (goOn bool))
	// LosesDisk is that of [Replicated].
	LosesDisk(node string)
}

// An Ending says how far a world has come.
type Ending int

const (
	NoPass    Ending = iota // it has failed, or was skipped or cut short
	Excused                 // an accepted failure has ended it
	Completed               // it has run to its end
)

// A Breach is a commit after which an invariant of a database does not hold, or can't be checked.
type Breach struct {
	Property, Message string
	Site              any // the plan.Site at which the test states the invariant
	// Transaction is the server's id of it. The commit happens when a node writes Data to its log, at Offset in a file.
	// All are zero if no commit is to blame.
	Transaction string
	Data        []byte
	Offset      int64
	// Misuse says that the invariant's query is wrong, and not the program.
	Misuse bool
}
