package disk

import (
	"fmt"
	"io/fs"
	"time"
)

// Options describe a simulated disk. The zero value is a disk without limits, latency or faults,
// which promises no more than POSIX.
type Options struct {
	// Seed decides everything random: what a crash keeps, which operations faults strike.
	Seed uint64
	// Personality is the file system. The zero value is Strict.
	Personality Personality
	// Drive is the device under the file system. The zero value is VolatileCache.
	Drive Drive
	// SectorSize is the number of bytes that the drive writes completely or not at all: a power of
	// two from 64 to 4096. 0 means 512.
	SectorSize int
	// Capacity is the room for file contents in bytes, counted in blocks of 4096. Writes beyond it
	// fail with ENOSPC. 0 means no limit.
	Capacity int64
	// DirtyLimit is how many bytes of one file may be waiting for a sync, old versions included. A
	// file beyond it is synced, much as Linux does (vm.dirty_bytes). 0 means 256 MiB.
	DirtyLimit int64
	// Latency is how long operations take.
	Latency Latency
	// Files is what the disk has held for ever, when it is new: configuration, certificates. nil means
	// nothing.
	Files fs.FS
	// Now returns the modification times of files. If it is nil, they count operations: a
	// microsecond each, from the first second of the year 2000.
	Now func() time.Time
}

// Latency is how long the operations of a disk take. An operation sleeps before it takes effect: in
// virtual time in a world, whatever the node's clock shows, and in a [testing/synctest] bubble, in
// real time elsewhere.
type Latency struct {
	// Open, Read, Write and Sync are the durations of one operation. Open stands for all operations
	// on names.
	Open, Read, Write, Sync time.Duration
	// Bandwidth limits reads and writes, in bytes per second. 0 means no limit.
	Bandwidth int64
	// Jitter is the maximum of a random duration that is added to each operation.
	Jitter time.Duration
}

// A Personality is a file system, reduced to what it promises about crashes. The package
// documentation describes them.
type Personality uint8

// The personalities.
const (
	// Strict promises hardly more than POSIX does. What works on it works on all others.
	Strict Personality = iota
	// Ext4Ordered is ext4 with its default, data=ordered.
	Ext4Ordered
	// Ext4Writeback is ext4 with data=writeback.
	Ext4Writeback
	// XFS is XFS with its defaults.
	XFS
	personalities
)

// String returns the name of the personality.
func (p Personality) String() string {
	return enumName("Personality", uint8(p), "strict", "ext4-ordered", "ext4-writeback", "xfs")
}

// A Drive is the device under a file system.
type Drive uint8

// The drives.
const (
	// VolatileCache is a drive that loses what it was not told to flush, and tears writes between
	// sectors.
	VolatileCache Drive = iota
	// ProtectedCache is a drive whose cache survives a power failure. It never tears a block of
	// 4096 bytes.
	ProtectedCache
	drives
)

// String returns the name of the drive.
func (d Drive) String() string {
	return enumName("Drive", uint8(d), "volatile-cache", "protected-cache")
}

// enumName returns the name of value i of an enumeration.
func enumName(kind string, i uint8, names ...string) string {
	if int(i) < len(names) {
		return names[i]
	}
	return fmt.Sprintf("%s(%d)", kind, i)
}

const (
	defaultSector     = 512
	smallestSector    = 64
	defaultDirtyLimit = 256 << 20
)

// Validate returns an error if an option makes no sense. It is [fs.ErrInvalid] to [errors.Is]. All
// operations of a disk with such options fail with it.
func (o *Options) Validate() error {
	switch {
	case o.Personality >= personalities:
		return invalid("Personality", o.Personality)
	case o.Drive >= drives:
		return invalid("Drive", o.Drive)
	case o.SectorSize != 0 && (o.SectorSize < smallestSector || o.SectorSize > pageSize || o.SectorSize&(o.SectorSize-1) != 0):
		return invalid("SectorSize", o.SectorSize)
	case o.Capacity < 0:
		return invalid("Capacity", o.Capacity)
	case o.DirtyLimit < 0:
		return invalid("DirtyLimit", o.DirtyLimit)
	}
	return o.Latency.validate()
}

func (l *Latency) validate() error {
	if l.Open < 0 || l.Read < 0 || l.Write < 0 || l.Sync < 0 || l.Bandwidth < 0 || l.Jitter < 0 {
		return invalid("Latency", fmt.Sprintf("%+v", *l))
	}
	return nil
}

// An optionError is the error of an option or fault that makes no sense.
type optionError struct{ text string }

func invalid(field string, value any) error {
	return &optionError{fmt.Sprintf("disk: invalid %s: %v", field, value)}
}

func (e *optionError) Error() string        { return e.text }
func (e *optionError) Is(target error) bool { return target == fs.ErrInvalid }

// unit returns the number of bytes that reach the medium together.
func (o *Options) unit() int {
	switch {
	case o.Drive == ProtectedCache:
		return pageSize
	case o.SectorSize == 0:
		return defaultSector
	}
	return o.SectorSize
}

// rules are the promises of a file system.
type rules struct {
	// journaled: metadata becomes durable in the order of its changes, a rename as a whole.
	journaled bool
	// stale: a new block of a file may show old data if it was not written back.
	stale bool
	// cover says which new blocks of a file have been written if its size has.
	cover cover
	// replace: a rename that replaces a file makes its contents durable first. So does closing
	// a file that was truncated to nothing, for the changes that follow.
	replace bool
	// logsInode: fdatasync makes all changes of the file durable, except those of its times.
	logsInode bool
	// copies: a write needs room even where the file has a block, as with copy-on-write.
	copies bool
}

// A cover is what the size of a file after a crash says about its new blocks.
type cover uint8

const (
	coverNothing cover = iota // any of them may be missing
	coverLast                 // the last one has been written
	coverAll                  // all of them have been written
)

func (p Personality) rules() rules {
	switch p {
	case Ext4Ordered:
		return rules{journaled: true, cover: coverAll, replace: true}
	case Ext4Writeback:
		return rules{journaled: true, stale: true}
	case XFS:
		return rules{journaled: true, cover: coverLast, logsInode: true}
	default:
		return rules{stale: true, copies: true}
	}
}
