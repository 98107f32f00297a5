//go:build linux

package vfs

import (
	"io"
	"syscall"
)

func (f *DiskFile) Resize(size int64) error {
	if f.Writes() && size > caller().LargestFile() && size > f.Size() {
		return TooLarge()
	}
	f.store()
	err := f.Truncate(size)
	if err == nil {
		f.fs.Twins.resized(f.Inode(), size)
		f.Tell(syscall.IN_MODIFY)
	}
	return err
}

// The modes of fallocate.
const (
	KeepSize  = 0x1
	PunchHole = 0x2
	ZeroRange = 0x10
)

// Allocate reserves, zeroes or frees a range, with a mode of fallocate.
func (f *DiskFile) Allocate(from, end int64, mode int) error {
	what := mode &^ KeepSize
	f.store()
	if err := f.Handle().Allocate(from, end, what != 0, what != PunchHole, mode&KeepSize == 0); err != nil {
		return err
	}
	f.fs.Twins.resized(f.Inode(), f.Size())
	if what != 0 {
		f.fs.Twins.zeroed(f.Inode(), from, end)
	}
	f.Tell(syscall.IN_MODIFY)
	return nil
}

const seekData, SeekHole = 3, 4

// Seek implements io.Seeker.
func (f *DiskFile) Seek(off int64, whence int) (int64, error) {
	if f.Info().IsDir() {
		return f.listing.seek(off, whence)
	}
	if whence == seekData || whence == SeekHole {
		f.store()
		at, err := f.Handle().Next(off, whence == seekData)
		if err != nil {
			return 0, err
		}
		off, whence = at, io.SeekStart
	}
	return f.File.Seek(off, whence)
}
