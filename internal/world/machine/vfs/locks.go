//go:build linux

package vfs

import (
	"io"
	"math"
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// A lockQueue has goroutines wait until a lock of a file may have become free.
type lockQueue struct {
	mu      turn.Lock
	waiting chan struct{}
	records []record
}

// A record is a lock of a part of a file. It belongs to an open file or, as POSIX has it, to the whole
// process, which is not in its own way and loses its locks of a file when it closes any descriptor of it.
type record struct {
	inode     uint64
	taker     *FS
	owner     any   // an open file, or a Holder
	from, to  int64 // from, and up to but not including
	exclusive bool
}

// A Holder stands for a process as the owner of records.
type Holder struct {
	Pid   int
	wants *record // while it waits for one
}

// The commands of fcntl for records that belong to an open file.
const (
	OpenGetLock     = 36 // F_OFD_GETLK
	OpenSetLock     = 37
	OpenSetLockWait = 38
)

func (q *lockQueue) changed() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.waiting != nil {
		close(q.waiting)
		q.waiting = nil
	}
}

// any reports whether a part of any file is locked.
func (q *lockQueue) any() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.records) > 0
}

func (q *lockQueue) wait() error {
	q.mu.Lock()
	if q.waiting == nil {
		q.waiting = make(chan struct{})
	}
	ch := q.waiting
	q.mu.Unlock()
	return WaitFor(ch, time.Time{})
}

// Flock locks or unlocks the whole file.
func (f *DiskFile) Flock(how int) error {
	try := map[int]func() error{
		syscall.LOCK_EX: f.TryLock, syscall.LOCK_SH: f.TryRLock, syscall.LOCK_UN: f.Unlock,
	}[how&^syscall.LOCK_NB]
	if try == nil {
		return syscall.EINVAL
	}
	for first := true; ; first = false {
		err := try()
		if first || err == nil { // even a conversion that fails has given up the old lock
			f.fs.locks.changed()
		}
		if err == nil || how&syscall.LOCK_NB != 0 || Errno(err) != syscall.EWOULDBLOCK {
			return err
		}
		if err := f.fs.locks.wait(); err != nil {
			return err
		}
	}
}

// LockRecord answers the commands of fcntl that lock parts of files.
func (v *FS) LockRecord(o *Open, command int, l *syscall.Flock_t, process *Holder) error {
	var s syscall.Stat_t
	if err := o.Fstat(&s); err != nil {
		return err
	}
	const access = syscall.O_RDONLY | syscall.O_WRONLY | syscall.O_RDWR
	ofProcess := command < OpenGetLock
	asks := command == syscall.F_GETLK || command == OpenGetLock
	switch {
	case l.Type != syscall.F_RDLCK && l.Type != syscall.F_WRLCK && l.Type != syscall.F_UNLCK:
		return syscall.EINVAL
	case !ofProcess && l.Pid != 0:
		return syscall.EINVAL
	case command == syscall.F_GETLK && l.Type == syscall.F_UNLCK:
		return syscall.EINVAL
	}
	want := record{inode: s.Ino, taker: v, owner: o, exclusive: l.Type == syscall.F_WRLCK}
	if ofProcess {
		want.owner = process
		command += OpenGetLock - syscall.F_GETLK
	}
	want.from = l.Start
	switch l.Whence {
	case io.SeekStart:
	case io.SeekCurrent:
		if f, ok := o.File.(*DiskFile); ok {
			now, _ := f.File.Seek(0, io.SeekCurrent)
			want.from += now
		}
	case io.SeekEnd:
		want.from += s.Size
	default:
		return syscall.EINVAL
	}
	want.to = want.from + l.Len
	switch {
	case l.Len == 0, l.Len > 0 && want.to < want.from:
		want.to = math.MaxInt64
	case l.Len < 0:
		want.from, want.to = want.to, want.from
	}
	switch {
	case want.from < 0:
		return syscall.EINVAL
	case !asks && l.Type == syscall.F_WRLCK && o.Flags&access == syscall.O_RDONLY,
		!asks && l.Type == syscall.F_RDLCK && o.Flags&access == syscall.O_WRONLY:
		return syscall.EBADF
	}
	for {
		inTheWay := v.locks.conflict(want)
		switch {
		case command == OpenGetLock:
			l.Type = syscall.F_UNLCK
			if r := inTheWay; r != nil {
				l.Type, l.Whence, l.Start, l.Len, l.Pid = syscall.F_RDLCK, io.SeekStart, r.from, 0, -1
				if r.to != math.MaxInt64 {
					l.Len = r.to - r.from
				}
				if h, ok := r.owner.(*Holder); ok {
					// A process of another container has no number in this one.
					l.Pid = int32(h.Pid * Bit(r.taker.machine == v.machine))
				}
				if r.exclusive {
					l.Type = syscall.F_WRLCK
				}
			}
			return nil
		case l.Type == syscall.F_UNLCK || inTheWay == nil:
			v.locks.replace(want, l.Type != syscall.F_UNLCK)
			v.locks.changed()
			return nil
		case command == OpenSetLock:
			return syscall.EAGAIN
		case ofProcess && v.locks.waitsFor(inTheWay, process):
			return syscall.EDEADLK
		case ofProcess:
			process.wants = &want
		}
		err := v.locks.wait()
		if process.wants = nil; err != nil {
			return err
		}
	}
}

// waitsFor reports whether the owner of a record waits for a process, also by way of others.
func (q *lockQueue) waitsFor(r *record, process *Holder) bool {
	const mostSteps = 10 // as on Linux
	for range mostSteps {
		h, ok := r.owner.(*Holder)
		if !ok || h.wants == nil {
			break
		}
		if r = q.conflict(*h.wants); r == nil || r.owner == process {
			return r != nil
		}
	}
	return false
}

// conflict returns a lock of somebody else that a new one can't be beside.
func (q *lockQueue) conflict(want record) *record {
	q.mu.Lock()
	defer q.mu.Unlock()
	for i := range q.records {
		r := &q.records[i]
		if r.inode == want.inode && r.owner != want.owner && r.from < want.to && want.from < r.to && (r.exclusive || want.exclusive) {
			return r
		}
	}
	return nil
}

// replace takes away what an owner has locked of a part, and locks it anew if add is set.
func (q *lockQueue) replace(by record, add bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	var left []record
	for _, r := range q.records {
		if r.inode != by.inode || r.owner != by.owner || r.to <= by.from || by.to <= r.from {
			left = append(left, r)
			continue
		}
		if before := r; r.from < by.from {
			before.to = by.from
			left = append(left, before)
		}
		if after := r; r.to > by.to {
			after.from = by.to
			left = append(left, after)
		}
	}
	if add {
		left = append(left, by)
	}
	q.records = left
}

// unlockRecords takes away an owner's locks of a file.
func (q *lockQueue) unlockRecords(inode uint64, owner any) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.records = slices.DeleteFunc(q.records, func(r record) bool { return r.inode == inode && r.owner == owner })
}

// Unlock is called before a process closes a descriptor of the file. The process loses its records.
func (o *Open) Unlock(process *Holder) {
	if f, ok := o.File.(*DiskFile); ok && f.fs.locks.any() {
		f.fs.locks.unlockRecords(f.Inode(), process)
		f.fs.locks.changed()
	}
}

// leave takes away the locks of an FS whose processes have ended.
func (q *lockQueue) leave(v *FS) {
	q.mu.Lock()
	q.records = slices.DeleteFunc(q.records, func(r record) bool { return r.taker == v })
	q.mu.Unlock()
	q.changed()
}
