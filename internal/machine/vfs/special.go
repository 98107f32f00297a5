//go:build linux

package vfs

import (
	"io/fs"
	"math/rand/v2"
	"strconv"
	"strings"
	"syscall"
)

type Null struct{}

func (Null) TryRead([]byte) (int, error)    { return 0, nil }
func (Null) TryWrite(b []byte) (int, error) { return len(b), nil }
func (Null) Fstat(to *syscall.Stat_t) error { return describeDevice(to, "null") }
func (Null) Release()                       {}

// Devices have no offset, and take any.
func (Null) Seek(int64, int) (int64, error)           { return 0, nil }
func (n Null) Pread(b []byte, _ int64) (int, error)   { return n.TryRead(b) }
func (n Null) Pwrite(b []byte, _ int64) (int, error)  { return n.TryWrite(b) }
func (z Zero) Pread(b []byte, _ int64) (int, error)   { return z.TryRead(b) }
func (f Full) Pwrite(b []byte, _ int64) (int, error)  { return f.TryWrite(b) }
func (r Random) Pread(b []byte, _ int64) (int, error) { return r.TryRead(b) }

type Zero struct{ Null }

func (Zero) TryRead(b []byte) (int, error) {
	clear(b)
	return len(b), nil
}

type Full struct{ Zero }

func (Full) TryWrite([]byte) (int, error) { return 0, syscall.ENOSPC }

type Random struct{ Null }

func (Random) TryRead(b []byte) (int, error) {
	for i := range b {
		b[i] = byte(rand.Uint32())
	}
	return len(b), nil
}

func describeDevice(to *syscall.Stat_t, name string) error {
	DescribeSpecial(to, name, fs.ModeDevice|fs.ModeCharDevice|0o666)
	return nil
}

// A folder is one that is not on the disk. It can be opened, and looks empty, but for that of the
// process's open files.
type folder struct {
	name        string
	descriptors func() (fds, places []int)
	list        listing
}

// NewFolder returns a folder that is not on the disk. Descriptors returns the entries of /proc/self/fd.
func NewFolder(name string, descriptors func() (fds, places []int)) File {
	return &folder{name: name, descriptors: descriptors}
}

func (*folder) TryRead([]byte) (int, error)  { return 0, syscall.EISDIR }
func (*folder) TryWrite([]byte) (int, error) { return 0, syscall.EBADF }
func (*folder) Release()                     {}

func (f *folder) Seek(off int64, whence int) (int64, error) { return f.list.seek(off, whence) }

func (f *folder) Listed() (*listing, error) {
	if f.list.entries != nil || f.name != "proc/self/fd" {
		return &f.list, nil
	}
	list := appendEntry(appendEntry(nil, ".", 1, fs.ModeDir), "..", 1, fs.ModeDir)
	fds, places := f.descriptors()
	for i, fd := range fds {
		list = appendEntry(list, strconv.Itoa(fd), uint64(places[i]+2), fs.ModeSymlink)
	}
	f.list.entries, f.list.end = list, 0
	return &f.list, nil
}

func (f *folder) Fstat(to *syscall.Stat_t) error {
	DescribeSpecial(to, f.name, fs.ModeDir|0o555)
	return nil
}

// A procFile has its whole text from the moment when it is opened.
type procFile struct {
	name string
	*strings.Reader
}

// NewProcFile returns a file with a text, which can only be read.
func NewProcFile(name, text string) File { return &procFile{name, strings.NewReader(text)} }

func (f *procFile) TryRead(b []byte) (int, error) {
	n, _ := f.Read(b)
	return n, nil
}

func (f *procFile) Pread(b []byte, off int64) (int, error) {
	n, _ := f.ReadAt(b, off)
	return n, nil
}

func (f *procFile) TryWrite([]byte) (int, error)      { return 0, syscall.EBADF }
func (f *procFile) Pwrite([]byte, int64) (int, error) { return 0, syscall.EBADF }
func (f *procFile) Release()                          {}

func (f *procFile) Fstat(to *syscall.Stat_t) error {
	DescribeSpecial(to, f.name, 0o444)
	return nil
}

func (f *procFile) Seek(off int64, whence int) (int64, error) {
	at, err := f.Reader.Seek(off, whence)
	if err != nil {
		return 0, syscall.EINVAL
	}
	return at, nil
}
