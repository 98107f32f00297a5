package hooks

import (
	"io/fs"
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Disk is the inside of a *disk.Disk.
type Disk interface {
	// Configure connects the new disk to its world.
	Configure(to DiskConfig)
	// Image returns an image with the files that a program would see on the disk, which nobody uses any more.
	Image() *Image
	// MakeSpecialFile makes the file of a Unix socket or a named pipe on the disk.
	MakeSpecialFile(name string, mode fs.FileMode) error
	// OpenUnnamed opens a new file of the disk that has no name. It is a disk.File.
	OpenUnnamed(dir string, flag int, perm fs.FileMode) (any, error)
	// Exchange has two names of the disk lead to what the other did.
	Exchange(a, b string) error
	// Equip calls f, which writes to the disk what it has held for ever: that is durable.
	Equip(f func())
	// BeginEquip is Equip for all that anybody writes until end is called. Faults still strike.
	BeginEquip() (end func())
	// Locate walks a path of the disk from the root, as Linux does. It follows a symbolic link in the last element
	// only if follow is set. It stops at a name in the root for which foreign is true, and appends the rest of the
	// path. It takes no time, and no fault strikes it.
	Locate(path string, follow bool, foreign func(name string) bool) (Entry, error)
	// OpenPath opens any file of the disk without access to its contents, as O_PATH does. It follows no symbolic link.
	// The result is a disk.File.
	OpenPath(name string) (any, error)
	// Rename works as renameat2(2) does: a directory may replace an empty one, and nothing is replaced
	// unless replace is set.
	Rename(from, to string, replace bool) error
	// Peek returns the contents of a file of the disk, and nil if it has none. It is no operation of the disk.
	Peek(name string) []byte
	// SyncAll makes everything on the disk durable, as syncfs(2) does.
	SyncAll() error
	// HasUnsynced reports whether a power failure could take anything from the disk.
	HasUnsynced() bool
	// Changes returns a number that grows with each change of a name or a mode, and whether a file has unsynced data.
	Changes() (ofNames uint64, hasUnsyncedData bool)
	// CrashLosingAll is Crash of package disk for the worst case, in which nothing survives that was not synced.
	// A new file that was synced keeps its name, even on a strict disk.
	CrashLosingAll() any
	// HarmTo returns what the faults of the disk have done to a group of goroutines.
	HarmTo(g kernel.Group) DiskHarm
	// MoveFaults moves the active faults of the disk to another.
	MoveFaults(to any)
	// Move tells the disk the name and the clock of the machine that has it now.
	Move(node string, now func() time.Time)
	// MarkMount makes a file of the disk a mount point, which can't be removed or replaced. It also says whether that
	// file and all below it are read-only.
	MarkMount(name string, readOnly bool) error
	// Chown gives a file of the disk another owner. It follows no symbolic link.
	Chown(name string, to users.Owner) error
	// MakeDevice makes the node of a device on the disk.
	MakeDevice(name string, mode fs.FileMode, number uint64) error
	// Info describes the file of a clean name, and follows no link in its last element. It is no operation of the disk.
	Info(name string) (fs.FileInfo, error)
	// Join moves the files of a new disk to a shared one, which is a *disk.Disk, and mounts volumes of that among them.
	// An outer mount comes before those in it. The disk is a view of the shared one from then on: CrashProcess closes
	// only the files that were opened through it. A power failure is CrashProcess of all views, and then Crash of the
	// shared disk.
	Join(shared any, mounts []Mount) error
}

// A Mount puts a volume of a shared disk at a path of one of its views.
type Mount struct {
	Path string // absolute
	// Volume numbers the volumes of the disk, from 1. With 0, the view keeps what it has at the path to itself,
	// although that lies in another mount.
	Volume   int
	Subpath  string // the part of the volume that is mounted; "" for all of it
	ReadOnly bool
	// An empty volume gets what the view had at the path, as under Docker. With Merges, one that has files gets those
	// that it lacks.
	Merges bool
}

// A DiskConfig is what a world gives to a disk.
type DiskConfig struct {
	Log  *trace.Log // of events; nil records nothing
	Node string     // the machine that it belongs to, in events
	Weak Weakness
	// Aim, unless it is nil, is told of the calls that faults can be aimed at. It must not use the disk.
	Aim site.Aim
	// Changes, unless it is nil, is called just before an operation changes something. It must not use the disk.
	Changes func()
	// Writes, unless it is nil, is told what a program has written where in a file. It must not use the disk.
	Writes func(node, file string, data []byte, off int64)
	// Immune, unless it is nil, reports whether a file is a program that faults leave alone. It must not use the disk.
	Immune func(name string) bool
}

// A Weakness is a set of promises that a disk breaks. `terrella mutate` tests tests with it: one
// that relies on a promise must fail without it.
type Weakness struct {
	Sync    bool   // syncs of files succeed and do nothing
	SyncDir bool   // syncs of directories succeed and do nothing
	Rename  bool   // replacing a file by a rename is no longer atomic for crashes
	Used    func() // called whenever a promise is broken; it must not use the disk
}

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

	// Aftermath belongs to the last error.
	Aftermath
}

// An Aftermath says what a process has done since an error of its disk.
type Aftermath struct {
	// Resumed and Wrote are when the first and the last write succeeded, or zero.
	Resumed, Wrote time.Time
	// Reported says that the last write quotes an error, as a line of a log does.
	Reported bool
	// Victim is the goroutine that got the error, and Busy is how long it has waited for the disk since.
	Victim      uint64
	VictimWrote bool
	Busy        time.Duration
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
		h.Failed, h.Aftermath = more.Failed, more.Aftermath
	}
	if more.Damaged.After(h.Damaged) {
		h.Damaged = more.Damaged
	}
}
