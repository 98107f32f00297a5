//go:build linux

package vfs

import (
	"io"
	"io/fs"
	"path"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/hostfs"
)

// A HostFile is an installed file of the real machine that is open. It can't be written.
type HostFile struct {
	*hostfs.File
	view    *hostfs.View
	off     int64
	listing listing
}

// hostDevice is the number of the file system of installed files.
const hostDevice = 7 << 8

// OpenHost opens an installed file.
func (v *FS) OpenHost(f *hostfs.File, flags int) (*HostFile, error) {
	const exclusive = syscall.O_CREAT | syscall.O_EXCL
	switch {
	case flags&exclusive == exclusive:
		return nil, syscall.EEXIST
	case flags&syscall.O_DIRECTORY != 0 && !f.Mode.IsDir():
		return nil, syscall.ENOTDIR
	case flags&PathOnly != 0:
	case f.Target != "":
		return nil, syscall.ELOOP
	case flags&(syscall.O_ACCMODE|syscall.O_TRUNC) != 0:
		return nil, syscall.EROFS
	}
	return &HostFile{File: f, view: v.Host}, nil
}

func (f *HostFile) TryRead(b []byte) (int, error) {
	n, err := f.Pread(b, f.off)
	f.off += int64(n)
	return n, err
}

func (f *HostFile) TryWrite([]byte) (int, error)      { return 0, syscall.EBADF }
func (f *HostFile) Pwrite([]byte, int64) (int, error) { return 0, syscall.EBADF }
func (f *HostFile) Release()                          {}

func (f *HostFile) Fstat(to *syscall.Stat_t) error {
	Describe(to, specialInfo{name: f.Name, size: f.Size, mode: f.Mode})
	if f.Mode.IsRegular() {
		to.Mtim = syscall.NsecToTimespec(f.ModTime.UnixNano())
	}
	to.Nlink = 1 // for a directory that means: not counted
	to.Atim, to.Ctim, to.Dev, to.Ino, to.Uid, to.Gid = to.Mtim, to.Mtim, hostDevice, f.Inode(), 0, 0
	return nil
}

// Seek implements io.Seeker. The file has no holes.
func (f *HostFile) Seek(off int64, whence int) (int64, error) {
	switch {
	case f.Mode.IsDir():
		return f.listing.seek(off, whence)
	case whence >= seekData && uint64(off) >= uint64(f.Size):
		return 0, syscall.ENXIO
	case whence == SeekHole:
		off = f.Size
	case whence == io.SeekCurrent:
		off += f.off
	case whence == io.SeekEnd:
		off += f.Size
	}
	if off < 0 {
		return 0, syscall.EINVAL
	}
	f.off = off
	return off, nil
}

// Listed implements Directory.
func (f *HostFile) Listed() (*listing, error) {
	l := &f.listing
	if !f.Mode.IsDir() {
		return nil, syscall.ENOTDIR
	}
	if l.entries == nil {
		list := appendEntry(appendEntry(nil, ".", f.Inode(), fs.ModeDir), "..", 1, fs.ModeDir)
		l.entries, l.end = appendInstalled(list, f.view.List(f.Name)), 0
	}
	return l, nil
}

func appendInstalled(list []byte, files []*hostfs.File) []byte {
	for _, f := range files {
		list = appendEntry(list, path.Base(f.Name), f.Inode(), f.Mode.Type())
	}
	return list
}

// Installed returns the installed file that is open. It is nil for other files, and if o is.
func (o *Open) Installed() *hostfs.File {
	if o != nil {
		if f, ok := o.File.(*HostFile); ok {
			return f.File
		}
	}
	return nil
}

// OnRealMachine returns the real file that has the contents of an open one, which is installed or is part of a
// container's image. It returns nil for other files.
func (o *Open) OnRealMachine() *hostfs.File {
	if f, ok := o.File.(*DiskFile); ok && f.fs.HasOwners && f.Handle().Origin() != "" {
		return &hostfs.File{Name: o.Path, Real: f.Handle().Origin(), Size: f.Size()}
	}
	return o.Installed()
}
