//go:build linux

package vfs

import (
	"io"
	"syscall"
)

// A File is what an open descriptor leads to. Kinds of files have more methods: see the interfaces
// below.
type File interface {
	// TryRead and TryWrite don't wait: they fail with EAGAIN.
	TryRead(b []byte) (int, error)
	TryWrite(b []byte) (int, error)
	Fstat(*syscall.Stat_t) error
	Release()
}

type Positioned interface {
	File
	io.Seeker
	Pread(b []byte, off int64) (int, error)
	Pwrite(b []byte, off int64) (int, error)
}

// An Open is what Linux calls an open file description. Descriptors share it after dup.
type Open struct {
	File
	Path  string  // without a slash in front, if it has one
	Flags int     // of open and fcntl
	users int     // descriptors, working directories and messages; the turn guards it
	bells []*bell // of those who watch the file

	Owner    int    // the process that gets SIGIO, or below 0 the group
	endAsync func() // see Async
}

// Hold gives the file one more user.
func (o *Open) Hold() { o.users++ }

// Leave closes the file if nobody uses it any more.
func (o *Open) Leave() {
	if o.users--; o.users == 0 {
		if f, ok := o.File.(*DiskFile); ok && f.fs.locks.any() {
			f.fs.locks.unlockRecords(f.Inode(), o)
		}
		o.Release()
	}
}

// Node returns the file of a disk that is open, even with O_PATH. It is nil for other files.
func (o *Open) Node() *DiskFile {
	if f, ok := o.File.(PathFile); ok {
		return f.To
	}
	f, _ := o.File.(*DiskFile)
	return f
}
