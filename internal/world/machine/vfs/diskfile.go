//go:build linux

package vfs

import (
	"io/fs"
	"os"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A handle is an open file of a disk, with what package disk offers to simulated machines besides.
type handle interface {
	disk.File
	Inode() uint64
	// Path returns a name that the file has at present, and false if there is none.
	Path() (string, bool)
	Reopen(flag int) (disk.File, error)
	Hold() (disk.File, error)
	Info() (fs.FileInfo, error)
	ReadPages(each func(off int64, data []byte)) error
	Put(b []byte, off int64, how hooks.Write) (int, error)
	Store(b []byte, off int64)
	SyncRange(how hooks.Sync, off, end int64) error
	DropCache(off, end int64)
	Allocate(off, end int64, zero, reserve, grow bool) error
	Target() (string, error)
	LinkTo(name string) error
	Chmod(mode fs.FileMode) error
	Chown(to users.Owner) error
	ChangeAttributes(edit func([]hooks.Attribute) ([]hooks.Attribute, error)) error
	Origin() string
	Chtimes(atime, mtime time.Time) error
	Next(off int64, data bool) (int64, error)
}

// A DiskFile is an open file or directory of a disk.
type DiskFile struct {
	disk.File
	fs       *FS
	Flags    int  // of open and fcntl
	InMemory bool // memfd_create has made it, or it is in /dev/shm: it is not on the machine's disk
	listing  listing
	untold   bool // it was written, and the call has not told watchers yet
}

func (f *DiskFile) Reads() bool  { return f.Flags&syscall.O_ACCMODE != syscall.O_WRONLY }
func (f *DiskFile) Writes() bool { return f.Flags&syscall.O_ACCMODE != syscall.O_RDONLY }

// Inode returns a number that no other file of the process has.
func (f *DiskFile) Inode() uint64 {
	if f.InMemory {
		return f.fs.inodeInMemory(f.Handle().Inode())
	}
	return f.Handle().Inode()
}

// Info describes the file, without an operation of the disk.
func (f *DiskFile) Info() fs.FileInfo {
	info, err := f.Handle().Info()
	if err != nil { // it was closed meanwhile, which the next operation will say
		return specialInfo{}
	}
	return info
}

func (f *DiskFile) Size() int64 { return f.Info().Size() }

// Reopened returns the diskFile of another opening of the same file.
func (f *DiskFile) Reopened(again disk.File, flags int) *DiskFile {
	return &DiskFile{File: again, fs: f.fs, Flags: flags, InMemory: f.InMemory}
}

// Tell lets those know who watch the file.
func (f *DiskFile) Tell(mask uint32) {
	if len(f.fs.watchers) == 0 || f.InMemory {
		return
	}
	info, _ := f.Handle().Info()
	if name, ok := f.Handle().Path(); ok {
		f.fs.Tell(f.fs.Disk(), name, mask, 0, info)
	} else {
		f.fs.TellSelf(info, mask)
	}
}

func (f *DiskFile) Release() {
	if f.untold { // its process was killed in the middle of a write
		f.Tell(syscall.IN_MODIFY)
	}
	if f.Writes() {
		f.Tell(syscall.IN_CLOSE_WRITE)
	} else {
		f.Tell(syscall.IN_CLOSE_NOWRITE)
	}
	var removed fs.FileInfo
	if f.fs.Watched() && !f.InMemory {
		if _, named := f.Handle().Path(); !named {
			removed, _ = f.Handle().Info()
		}
	}
	f.File.Close()
	f.fs.gone(removed)
	f.fs.locks.changed()
}

func (f *DiskFile) Fstat(to *syscall.Stat_t) error {
	info, err := f.File.Stat()
	if err == nil {
		Describe(to, info)
		if to.Ino = f.Inode(); f.InMemory {
			DescribeInMemory(to)
		}
	}
	return err
}

// OpenOnDisk opens a file of the disk.
func (v *FS) OpenOnDisk(at hooks.Entry, flags int, mode fs.FileMode) (File, error) {
	const exclusive = syscall.O_CREAT | syscall.O_EXCL
	d, inMemory := v.DiskOf(at.Name), InMemory(at.Name)
	switch {
	case at.Exists && flags&exclusive == exclusive:
		return nil, syscall.EEXIST
	case at.Exists && flags&syscall.O_DIRECTORY != 0 && !at.Mode.IsDir():
		return nil, syscall.ENOTDIR
	case flags&PathOnly != 0:
		f, err := v.OpenPath(at.Name)
		return PathFile{f}, err
	case at.Mode&fs.ModeSymlink != 0:
		return nil, syscall.ELOOP
	case flags&Unnamed != 0:
		f, err := hooks.OfDisk(d).OpenUnnamed(at.Name, diskFlags(flags), mode)
		if err != nil {
			return nil, err
		}
		return &DiskFile{File: f.(disk.File), fs: v, Flags: flags, InMemory: inMemory}, nil
	}
	f, err := d.OpenFile(at.Name, diskFlags(flags), mode)
	if err != nil {
		if Errno(err) == syscall.ENXIO { // it is no file or folder
			if info, e := d.Stat(at.Name); e == nil && info.Mode()&fs.ModeNamedPipe != 0 {
				return v.openFifo(info, inMemory, flags)
			} else if e == nil && info.Mode()&fs.ModeDevice != 0 {
				return openDevice(info)
			}
		}
		return nil, err
	}
	opened := &DiskFile{File: f, fs: v, Flags: flags, InMemory: inMemory}
	if !at.Exists {
		opened.Tell(syscall.IN_CREATE)
	}
	opened.wasOpened(at.Exists)
	return opened, nil
}

// wasOpened lets watchers and mapped memory know what open has done.
func (f *DiskFile) wasOpened(existed bool) {
	f.Tell(syscall.IN_OPEN)
	if f.Flags&syscall.O_TRUNC != 0 && existed {
		f.fs.Twins.resized(f.Inode(), 0)
		f.Tell(syscall.IN_MODIFY)
	}
}

const (
	PathOnly = 0x200000 // O_PATH
	Unnamed  = 0x400000 // O_TMPFILE, without O_DIRECTORY
)

// A PathFile was opened with O_PATH: one can ask what it is, but not for its contents.
type PathFile struct{ To *DiskFile }

func (PathFile) TryRead([]byte) (int, error)      { return 0, syscall.EBADF }
func (PathFile) TryWrite([]byte) (int, error)     { return 0, syscall.EBADF }
func (f PathFile) Release()                       { f.To.File.Close() }
func (f PathFile) Fstat(to *syscall.Stat_t) error { return f.To.Fstat(to) }

// OpenPath opens any file of the disk, without access to its contents.
func (v *FS) OpenPath(name string) (*DiskFile, error) {
	f, err := hooks.OfDisk(v.DiskOf(name)).OpenPath(name)
	if err != nil {
		return nil, err
	}
	return &DiskFile{File: f.(disk.File), fs: v, InMemory: InMemory(name)}, nil
}

// OpenAgain opens what is open already, whatever names it has. With O_TMPFILE it makes a file of a mode.
func (f *DiskFile) OpenAgain(flags int, unnamedMode fs.FileMode) (File, error) {
	const exclusive = syscall.O_CREAT | syscall.O_EXCL
	switch info := f.Info(); {
	case flags&exclusive == exclusive:
		return nil, syscall.EEXIST
	case flags&syscall.O_DIRECTORY != 0 && !info.IsDir():
		return nil, syscall.ENOTDIR
	case flags&PathOnly != 0:
		again, err := f.Handle().Hold()
		return PathFile{f.Reopened(again, 0)}, err
	case info.Mode()&fs.ModeSymlink != 0:
		return nil, syscall.ELOOP
	case flags&Unnamed != 0:
		name, ok := f.Handle().Path()
		if !ok {
			return nil, syscall.EPERM // as on ext4
		}
		return f.fs.OpenOnDisk(hooks.Entry{Name: name}, flags, unnamedMode)
	}
	again, err := f.Handle().Reopen(diskFlags(flags))
	if err != nil {
		return nil, err
	}
	opened := f.Reopened(again, flags)
	opened.wasOpened(true)
	return opened, nil
}

// diskFlags returns the flags of package os, which are Linux's, that a disk needs to open a file.
func diskFlags(flags int) int {
	return flags & (os.O_WRONLY | os.O_RDWR | os.O_CREATE | os.O_EXCL | os.O_TRUNC)
}

func (f *DiskFile) Handle() handle { return f.File.(handle) }

func (f *DiskFile) Chmod(mode uint32) error {
	err := f.Handle().Chmod(FileModeOf(mode))
	if err == nil {
		f.Tell(syscall.IN_ATTRIB)
	}
	return err
}

// Chown gives the file another owner.
func (f *DiskFile) Chown(to users.Owner) error {
	err := f.Handle().Chown(to)
	if err == nil {
		f.Tell(syscall.IN_ATTRIB)
	}
	return err
}

func (f *DiskFile) Fsync() error {
	f.fs.Store()
	return f.Sync()
}

// DropCache has a range read from the medium again. The pages of a mapped file stay in the cache.
func (f *DiskFile) DropCache(off, end int64) {
	if off < end && f.fs.Twins.twin(f.Inode()) == nil {
		f.Handle().DropCache(off, end)
	}
}

func (v *FS) LookUp(name string, follow bool) (fs.FileInfo, error) {
	v.Store()
	if follow {
		return v.DiskOf(name).Stat(name)
	}
	return v.DiskOf(name).Lstat(name)
}
