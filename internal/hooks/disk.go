package hooks

import (
	"io/fs"
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/kernel"
)

// An Entry is where a path leads on a disk.
type Entry struct {
	Name   string      // clean, without symbolic links
	Exists bool        // something has the name
	Mode   fs.FileMode // of what has the name
	Target string      // of a symbolic link that has the name
	Fixed  bool        // the entry's directory may not be changed
	Sticks bool        // the sticky bit of its directory keeps the caller from removing it
	Frozen bool        // it lies in a read-only mount
	Mount  bool        // something is mounted there
	Slash  bool        // the path ends with a slash, or the target of its last link does
	Dots   string      // "." or "..", if that is the path's last element
	Err    error       // of looking up the last element, but never ENOENT
}

// Locate walks a path of a *disk.Disk from the root, as Linux does. It follows a symbolic link in the
// last element only if follow is set. It stops at a name in the root for which foreign is true, and
// appends the rest of the path. It takes no time, and no fault strikes it.
var Locate func(disk any, path string, follow bool, foreign func(name string) bool) (Entry, error)

// OpenPath opens any file of a *disk.Disk without access to its contents, as O_PATH does. It follows
// no symbolic link. The result is a disk.File.
var OpenPath func(disk any, name string) (any, error)

// Rename is that of a *disk.Disk as renameat2(2) has it: a directory may replace an empty one, and
// nothing is replaced unless replace is set.
var Rename func(disk any, from, to string, replace bool) error

// Peek returns the contents of a file of a *disk.Disk, and nil if it has none. It is no operation of the disk.
var Peek func(disk any, name string) []byte

// SyncAll makes everything on a *disk.Disk durable, as syncfs(2) does.
var SyncAll func(disk any) error

// A Sync says what a write or a sync makes durable.
type Sync uint8

// The kinds of syncs.
const (
	SyncNothing Sync = iota
	SyncData         // the data, and the metadata that is needed to read it
	SyncFile         // the data and all metadata of the file
)

// A Write says how a file of a disk is written.
type Write struct {
	Append bool
	Direct bool // with O_DIRECT
	Sync   Sync
	Limit  int64 // the size beyond which the file may not be written
	// Written, unless it is nil, is called when data is in the page cache. It must not use the disk.
	Written func(data []byte, off int64)
}

// A DiskHarm is what faults have done to operations of a disk. Its times are the world's, and zero for never.
type DiskHarm struct {
	Errnos  []syscall.Errno // each that an operation has returned
	Failed  time.Time       // when the last of these did
	Damaged time.Time       // when an operation last returned damaged data
}

// Any reports whether there was any harm.
func (h DiskHarm) Any() bool { return !h.Failed.IsZero() || !h.Damaged.IsZero() }

// Add takes in more harm.
func (h *DiskHarm) Add(more DiskHarm) {
	for _, errno := range more.Errnos {
		if !slices.Contains(h.Errnos, errno) {
			h.Errnos = append(h.Errnos, errno)
		}
	}
	if more.Failed.After(h.Failed) {
		h.Failed = more.Failed
	}
	if more.Damaged.After(h.Damaged) {
		h.Damaged = more.Damaged
	}
}

// DiskHarmOf returns what the faults of a *disk.Disk have done to a group of goroutines.
var DiskHarmOf func(disk any, g kernel.Group) DiskHarm

// MoveFaults moves the active faults of one *disk.Disk to another.
var MoveFaults func(from, to any)

// MoveDisk tells a *disk.Disk the name and the clock of the machine that has it now.
var MoveDisk func(disk any, node string, now func() time.Time)

// WallTime returns what a *clock.Skewed showed at a time of its world. It does not know of strobes that are over.
var WallTime func(clock any, at time.Time) time.Time

// ReadClock returns the monotonic time of a *clock.Skewed, and how long that has stood still.
var ReadClock func(clock any) (monotonic, stopped time.Duration)

// CorrectClock takes back what drifts and leap seconds have done to the wall time of a
// *clock.Skewed, as a time service does.
var CorrectClock func(clock any)
