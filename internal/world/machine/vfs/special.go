//go:build linux

package vfs

import (
	"io/fs"
	"math/rand/v2"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/memory"
)

type Null struct{}

func (Null) TryRead([]byte) (int, error)    { return 0, nil }
func (Null) TryWrite(b []byte) (int, error) { return len(b), nil }
func (Null) Fstat(to *syscall.Stat_t) error { return describeDevice(to, "null", 3) }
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

func (Zero) Fstat(to *syscall.Stat_t) error   { return describeDevice(to, "zero", 5) }
func (Full) Fstat(to *syscall.Stat_t) error   { return describeDevice(to, "full", 7) }
func (Random) Fstat(to *syscall.Stat_t) error { return describeDevice(to, "urandom", 9) }

// openDevice opens a node that mknod has made. Docker lets a container open only harmless devices.
func openDevice(info fs.FileInfo) (File, error) {
	var s syscall.Stat_t
	Describe(&s, info)
	const memoryDevices = 1 << 8
	byMinor := [...]File{3: Null{}, 5: Zero{}, 7: Full{}, 8: Random{}, 9: Random{}}
	if minor := s.Rdev - memoryDevices; info.Mode()&fs.ModeCharDevice != 0 && minor < 10 && byMinor[minor] != nil {
		return byMinor[minor], nil
	}
	return nil, syscall.EPERM
}

func describeDevice(to *syscall.Stat_t, name string, minor int64) error {
	DescribeSpecial(to, "dev/"+name, fs.ModeDevice|fs.ModeCharDevice|0o666)
	memory.Set(&to.Rdev, 1<<8|minor)
	return nil
}

// A folder is one that is not on the disk.
type folder struct {
	name    string
	entries func() []Name
	list    listing
}

// A Name is an entry of a directory.
type Name struct {
	Name string
	Type fs.FileMode
}

// NewFolder returns a folder that is not on the disk.
func NewFolder(name string, entries func() []Name) File { return &folder{name: name, entries: entries} }

func (*folder) TryRead([]byte) (int, error)  { return 0, syscall.EISDIR }
func (*folder) TryWrite([]byte) (int, error) { return 0, syscall.EBADF }
func (*folder) Release()                     {}

func (f *folder) Seek(off int64, whence int) (int64, error) { return f.list.seek(off, whence) }

func (f *folder) Listed() (*listing, error) {
	if f.list.entries != nil {
		return &f.list, nil
	}
	list := appendEntry(appendEntry(nil, ".", 1, fs.ModeDir), "..", 1, fs.ModeDir)
	for _, e := range f.entries() {
		list = appendEntry(list, e.Name, specialInode(f.name+"/"+e.Name), e.Type)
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
	set func(string) error
}

// NewProcFile returns a file with a text. It can be written if there is a function to set that.
func NewProcFile(name, text string, set func(string) error) File {
	return &procFile{name, strings.NewReader(text), set}
}

func (f *procFile) TryWrite(b []byte) (int, error) {
	if f.set == nil {
		return 0, syscall.EBADF
	}
	if err := f.set(string(b)); err != nil {
		return 0, err
	}
	return len(b), nil
}

func (f *procFile) TryRead(b []byte) (int, error) {
	n, _ := f.Read(b)
	return n, nil
}

func (f *procFile) Pread(b []byte, off int64) (int, error) {
	n, _ := f.ReadAt(b, off)
	return n, nil
}

func (f *procFile) Pwrite([]byte, int64) (int, error) { return 0, syscall.EBADF }
func (f *procFile) Release()                          {}

func (f *procFile) Fstat(to *syscall.Stat_t) error {
	DescribeSpecial(to, f.name, 0o444|0o200*fs.FileMode(Bit(f.set != nil)))
	return nil
}

func (f *procFile) Seek(off int64, whence int) (int64, error) {
	at, err := f.Reader.Seek(off, whence)
	if err != nil {
		return 0, syscall.EINVAL
	}
	return at, nil
}
