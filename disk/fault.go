package disk

import (
	"fmt"
	"path"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// A Fault is something that goes wrong: what happens, to which operations, and how often. The zero
// value makes every operation fail with EIO.
type Fault struct {
	// Name keys the fault's random decisions, so that other faults on the disk don't change them.
	// Give each fault a name of its own, or none: then the decisions follow from the number of
	// nameless faults before it.
	Name string
	// Effect is what happens.
	Effect Effect
	// Ops are the operations it can strike. 0 means all that the effect can happen to.
	Ops Op
	// Path is a pattern of [path.Match] for the names of the files that it strikes, relative to the
	// root. Empty means all files.
	Path string
	// Skip is the number of such operations that succeed first.
	Skip int
	// Times is the maximum number of operations that it strikes. 0 means no limit.
	Times int
	// Chance is the probability that it strikes an operation. The zero value means always.
	Chance Ratio
	// Err is the error of Fail and ShortWrite. 0 means EIO for Fail, and ENOSPC for ShortWrite.
	Err syscall.Errno
	// Delay is how long Stall delays an operation.
	Delay time.Duration
}

// A Ratio is an exact probability, Num of Den.
type Ratio struct{ Num, Den uint64 }

// An Effect is what a fault does.
type Effect uint8

// The effects.
const (
	// Fail makes an operation fail without doing anything. Only a sync that fails does harm, as on
	// Linux: what it should have written counts as clean. Reads show it while it is cached, and
	// later syncs succeed without writing it. Each other file that was open at the time is told of
	// the error once, by its next sync.
	Fail Effect = iota
	// ShortWrite makes a write fail after a part of it.
	ShortWrite
	// LatentError makes a sector unreadable (EIO) when it is read, until it is written again.
	LatentError
	// BitRot flips a bit on the medium in what is read.
	BitRot
	// PhantomWrite acknowledges a write that never reaches the medium, even if it is synced. Reads
	// show it while it is cached.
	PhantomWrite
	// MisdirectedWrite is a phantom write whose first sector overwrites another place of the same
	// file on the medium.
	MisdirectedWrite
	// LostSync acknowledges a sync that does nothing.
	LostSync
	// ReadOnly makes an operation that changes something fail with EROFS. From then on the file
	// system is read-only, as ext4 is with errors=remount-ro.
	ReadOnly
	// Stall delays an operation, but not beyond the end of the fault.
	Stall
	// Vanish disconnects the disk: this operation and all later ones fail with EIO.
	Vanish
	// Full makes an operation that needs room fail with ENOSPC: a write to a block that the file
	// does not have, and making a directory or a link. On [Strict] a write needs room in any block
	// that fallocate(2) has not reserved.
	Full
	effects
)

var effectNames = []string{"fail", "short-write", "latent-error", "bit-rot", "phantom-write",
	"misdirected-write", "lost-sync", "read-only", "stall", "vanish", "full"}

// String returns the name of the effect.
func (e Effect) String() string { return enumName("Effect", uint8(e), effectNames...) }

// ops returns the operations that the effect can happen to.
func (e Effect) ops() Op {
	switch e {
	case ShortWrite, PhantomWrite, MisdirectedWrite:
		return OpWrite
	case LatentError, BitRot:
		return OpRead
	case LostSync:
		return OpSync
	case ReadOnly:
		return changing
	case Full:
		return OpWrite | OpMkdir | OpLink
	}
	return allOps
}

// An Op is a set of operations.
type Op uint16

// The operations, on names as well as on open files.
const (
	OpOpen Op = 1 << iota
	OpRead
	OpWrite
	OpSync
	OpTruncate
	OpRename
	OpRemove
	OpMkdir
	OpLink
	OpChmod
	OpStat
	OpReadDir
	OpLock

	allOps   Op = 1<<iota - 1
	changing    = OpWrite | OpTruncate | OpRename | OpRemove | OpMkdir | OpLink | OpChmod
)

var opNames = []string{"open", "read", "write", "sync", "truncate", "rename", "remove",
	"mkdir", "link", "chmod", "stat", "readdir", "lock"}

// String returns the names of the operations, separated by bars.
func (o Op) String() string {
	var names []string
	for i, name := range opNames {
		if o&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	if rest := o &^ allOps; rest != 0 || o == 0 {
		names = append(names, fmt.Sprintf("Op(%d)", rest))
	}
	return strings.Join(names, "|")
}

func (f *Fault) validate() error {
	switch {
	case f.Effect >= effects:
		return invalid("Fault.Effect", f.Effect)
	case f.Ops&^f.Effect.ops() != 0:
		return invalid("Fault.Ops", fmt.Sprintf("%v cannot happen to %v", f.Effect, f.Ops&^f.Effect.ops()))
	case f.Skip < 0:
		return invalid("Fault.Skip", f.Skip)
	case f.Times < 0:
		return invalid("Fault.Times", f.Times)
	case f.Delay < 0 || f.Delay > 0 && f.Effect != Stall:
		return invalid("Fault.Delay", f.Delay)
	case f.Chance.Num > f.Chance.Den:
		return invalid("Fault.Chance", fmt.Sprintf("%d/%d", f.Chance.Num, f.Chance.Den))
	}
	if _, err := path.Match(f.Path, ""); err != nil {
		return invalid("Fault.Path", strconv.Quote(f.Path))
	}
	return nil
}
