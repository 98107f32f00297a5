//go:build linux

package vfs

import (
	"maps"
	"slices"
	"sync/atomic"
)

// Inodes has what a kernel keeps in memory about the files of a disk. As a rule one FS has it alone, and it ends with
// that. On a disk that machines share it outlasts their processes, so each FS has to leave it in order.
type Inodes struct {
	Twins    Twins
	locks    lockQueue
	fifos    map[uint64]*fifo // by inode
	watchers []*Watcher
	moves    atomic.Uint32 // counts renames, for watchers

	// What follows is zero unless it is shared. The turn guards it.
	sharers []*FS
	joined  uint64         // counts all that there have been
	sockets map[uint64]*FS // who has bound the Unix socket of an inode
}

// Share has a new FS use the inodes. Its machine has a number that no other has.
func (s *Inodes) Share(v *FS, machine int) {
	s.joined++
	s.sharers = append(s.sharers, v)
	v.Inodes, v.machine, v.serial = s, machine, s.joined
}

// IsShared reports whether processes outside of the FS may use its files.
func (v *FS) IsShared() bool { return v.serial != 0 }

// Leave takes away what is left of a shared FS whose processes have closed and unmapped the files of the disk.
func (v *FS) Leave() {
	v.sharers = slices.DeleteFunc(v.sharers, func(o *FS) bool { return o == v })
	v.watchers = slices.DeleteFunc(v.watchers, func(w *Watcher) bool { return w.opener == v })
	maps.DeleteFunc(v.sockets, func(_ uint64, binder *FS) bool { return binder == v })
	for _, inode := range slices.Sorted(maps.Keys(v.fifos)) {
		for _, e := range slices.Clone(v.fifos[inode].ends) {
			if e.opener == v {
				e.Release()
			}
		}
	}
	v.Twins.leave(v)
	v.locks.leave(v)
}

// isOpen reports whether any process has a descriptor of a file.
func (v *FS) isOpen(inode uint64) bool {
	return v.Holds(inode) || slices.ContainsFunc(v.sharers, func(o *FS) bool { return o != v && o.Holds(inode) })
}

// inodeInMemory returns a number for a file in memory that no file of the disk has, and none of another FS.
func (v *FS) inodeInMemory(number uint64) uint64 { return 1<<62 | v.serial<<32 | number }

// NoteSocket is called when a process has bound a Unix socket to a file of the disk.
func (v *FS) NoteSocket(inode uint64) {
	if !v.IsShared() {
		return
	}
	if v.sockets == nil {
		v.sockets = make(map[uint64]*FS)
	}
	v.sockets[inode] = v
}

// BoundElsewhere reports whether a living process of another machine has bound a Unix socket to a file.
func (v *FS) BoundElsewhere(inode uint64) bool {
	binder := v.sockets[inode]
	return binder != nil && binder.machine != v.machine
}
