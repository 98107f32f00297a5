//go:build linux

package vfs

import (
	"io"
	"math"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// Here stands for the offset that an open file has.
const Here = -1

// The flags of preadv2 and pwritev2.
const (
	rwfPoll     = 0x1 // RWF_HIPRI, which changes only the speed
	rwfSyncData = 0x2
	rwfSync     = 0x4
	RwfNoWait   = 0x8
	RwfAppend   = 0x10
	RwfNoAppend = 0x20
)

// sectorSize is the unit of direct I/O.
const sectorSize = 512

func (f *DiskFile) TryRead(b []byte) (int, error)           { return f.get(b, Here) }
func (f *DiskFile) Pread(b []byte, off int64) (int, error)  { return f.get(b, off) }
func (f *DiskFile) TryWrite(b []byte) (int, error)          { return f.Put(b, Here, 0) }
func (f *DiskFile) Pwrite(b []byte, off int64) (int, error) { return f.Put(b, off, 0) }

// get reads at an offset, or here.
func (f *DiskFile) get(b []byte, off int64) (n int, err error) {
	switch {
	case !f.Reads():
		return 0, syscall.EBADF
	case off > math.MaxInt64-int64(len(b)):
		return 0, syscall.EINVAL
	}
	f.store()
	if f.Flags&syscall.O_DIRECT != 0 {
		at := f.Position(off, false)
		if at < f.Size() && !aligned(at, len(b)) {
			return 0, syscall.EINVAL
		}
		f.DropCache(at, at+int64(len(b)))
	}
	if off == Here {
		n, err = f.File.Read(b)
	} else {
		n, err = f.File.ReadAt(b, off)
	}
	if err == io.EOF {
		err = nil
	}
	if n > 0 {
		f.Tell(syscall.IN_ACCESS)
	}
	return n, err
}

// Put writes at an offset, or here, with the flags of pwritev2.
func (f *DiskFile) Put(b []byte, off int64, flags int) (int, error) {
	how := hooks.Write{
		// With O_APPEND, Linux appends whatever the offset is.
		Append:  f.Flags&syscall.O_APPEND != 0 && flags&RwfNoAppend == 0 || flags&RwfAppend != 0,
		Direct:  f.Flags&syscall.O_DIRECT != 0,
		Limit:   caller().LargestFile(),
		Written: f.wrote,
	}
	switch {
	case f.Flags&syscall.O_SYNC == syscall.O_SYNC || flags&rwfSync != 0:
		how.Sync = hooks.SyncFile
	case f.Flags&syscall.O_DSYNC != 0 || flags&rwfSyncData != 0:
		how.Sync = hooks.SyncData
	}
	switch {
	case !f.Writes():
		return 0, syscall.EBADF
	case len(b) == 0:
		return 0, nil
	case off > math.MaxInt64-int64(len(b)),
		how.Direct && !aligned(f.Position(off, how.Append), len(b)):
		return 0, syscall.EINVAL
	}
	n, err := f.Handle().Put(b, off, how)
	if f.untold = false; n > 0 {
		f.Tell(syscall.IN_MODIFY)
		return n, nil // a write that was cut short is no error until the next
	}
	if err == syscall.EFBIG && f.Position(off, how.Append) >= how.Limit {
		return 0, TooLarge()
	}
	return 0, err
}

// Position returns where a read or a write begins.
func (f *DiskFile) Position(off int64, appends bool) int64 {
	if appends {
		return f.Size()
	}
	if off == Here {
		off, _ = f.File.Seek(0, io.SeekCurrent)
	}
	return off
}

// aligned reports whether direct I/O can do a transfer. The address of the buffer is not looked at,
// because it differs from run to run.
func aligned(off int64, size int) bool { return size == 0 || (off|int64(size))%sectorSize == 0 }

// Writer returns a function that writes at an offset and moves it along, or here if at is nil.
func (f *DiskFile) Writer(at *int64) func([]byte) (int, error) {
	if at == nil {
		return f.TryWrite
	}
	return func(b []byte) (int, error) {
		n, err := f.Pwrite(b, *at)
		*at += int64(n)
		return n, err
	}
}

// mostCopied is what one call copies at a time. Programs call again for the rest.
const mostCopied = 1 << 20

// Transfer copies data of a file from an offset on, or from that of the file. What was not written
// counts as not read.
func Transfer(f Positioned, at *int64, write func([]byte) (int, error), size uintptr) (uintptr, error) {
	here, err := f.Seek(0, io.SeekCurrent)
	if err != nil {
		return 0, err
	}
	moves := at == nil
	if moves {
		at = &here
	}
	if *at < 0 {
		return 0, syscall.EINVAL
	}
	data := make([]byte, min(size, mostCopied))
	n, err := f.Pread(data, *at)
	if n == 0 || err != nil {
		return 0, err
	}
	n, err = write(data[:n])
	if err != nil {
		return 0, err
	}
	*at += int64(n)
	if moves {
		_, err = f.Seek(*at, io.SeekStart)
	}
	return uintptr(n), err
}
