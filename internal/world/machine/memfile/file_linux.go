package memfile

import (
	"errors"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Name is what all files are called in /proc.
const Name = "terrella"

// A File is a real file in memory. Its methods can be called inside a world, and leave no mark in its schedule.
type File struct {
	// FD is for reading and mapping the file. Writes need a method, or [File.AllowStores].
	FD int

	stores  bool // see AllowStores
	private bool // see MapsPrivately
	closed  bool

	inherited bool      // it belongs to the snapshot of which this process is a branch
	original  *contents // what that snapshot needs back; nil as long as nothing can have changed
	saved     *contents // for the branches of this process; nil unless it is a snapshot
	damage    error     // why it can't be restored
}

// open has the files whose descriptors this process needs.
var open struct {
	sync.Mutex
	files []*File
}

func quietly(f func()) { kernel.Unmarked(0, func() { kernel.OnRealMachine(f) }) }

// memfdCreate has the number of that system call.
var memfdCreate = map[string]uintptr{"amd64": 319, "arm64": 279}

// New returns an empty file.
func New() (f *File, err error) {
	const _MFD_CLOEXEC = 1
	quietly(func() {
		name := []byte(Name + "\x00")
		fd, _, errno := syscall.RawSyscall(memfdCreate[runtime.GOARCH], uintptr(unsafe.Pointer(&name[0])), _MFD_CLOEXEC, 0)
		if errno != 0 {
			err = errno
			return
		}
		f = &File{FD: int(fd)}
		open.Lock()
		defer open.Unlock()
		open.files = append(open.files, f)
	})
	return f, err
}

// Close gives the file up. Its mappings stay.
func (f *File) Close() {
	wasClosed := f.closed
	f.closed = true
	if wasClosed || f.inherited {
		return
	}
	quietly(func() {
		syscall.Close(f.FD)
		open.Lock()
		defer open.Unlock()
		open.files = slices.DeleteFunc(open.files, func(other *File) bool { return other == f })
	})
}

// Write writes at an offset.
func (f *File) Write(b []byte, offset int64) {
	quietly(func() {
		f.beforeChange()
		syscall.Pwrite(f.FD, b, offset)
	})
}

// Truncate sets the size.
func (f *File) Truncate(size int64) {
	quietly(func() {
		f.beforeChange()
		if f.private && f.original != nil && size < f.original.size {
			f.damage = errTruncated
		}
		syscall.Ftruncate(f.FD, size)
	})
}

// errTruncated is needed because Linux then drops what any process has stored in a private mapping of the file.
var errTruncated = errors.New("a file with a private mapping was truncated")

// PunchHole has a range read as zeros.
func (f *File) PunchHole(from, to int64) {
	quietly(func() {
		f.beforeChange()
		punchHole(f.FD, from, to)
	})
}

func punchHole(fd int, from, to int64) error {
	const _FALLOC_FL_KEEP_SIZE, _FALLOC_FL_PUNCH_HOLE = 1, 2
	if from >= to {
		return nil
	}
	return syscall.Fallocate(fd, _FALLOC_FL_PUNCH_HOLE|_FALLOC_FL_KEEP_SIZE, from, to-from)
}

// AllowStores is called before the file can change without its methods, as it does through a shared mapping.
func (f *File) AllowStores() {
	quietly(f.beforeChange)
	f.stores = true
}

// MapsPrivately is called when a process maps the file with MAP_PRIVATE.
func (f *File) MapsPrivately() { f.private = true }
