//go:build linux

package fdtable

import (
	"errors"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// DescriptorsEach is the room between the descriptors of two processes: one that was opened by
// another process, or by the test on the real machine, is recognized, and not taken for a file that
// happens to have the same number.
const DescriptorsEach = 1 << 16

// A Table has the descriptors of a process.
type Table struct {
	first  int           // the lowest number of a descriptor, but for the standard ones
	limit  func() uint64 // RLIMIT_NOFILE
	holder *vfs.Holder

	mu    turn.Lock
	files []*Descriptor
}

// A Descriptor is a number of a process by which it knows an open file.
type Descriptor struct {
	*vfs.Open
	CloseOnExec bool
	Closed      bool // for shortcut
}

// New returns a table with the standard descriptors 0, 1 and 2, which stay open for good. The numbers
// of the others begin above first. Record locks of the process belong to holder.
func New(first int, limit func() uint64, holder *vfs.Holder, standard [3]vfs.File) *Table {
	t := &Table{first: first, limit: limit, holder: holder}
	for fd, f := range standard {
		t.files = append(t.files, &Descriptor{Open: &vfs.Open{File: f, Flags: syscall.O_WRONLY * min(fd, 1)}})
	}
	return t
}

// NewEmpty returns a table without descriptors. It numbers them as Linux does.
func NewEmpty(limit func() uint64, holder *vfs.Holder) *Table {
	return &Table{limit: limit, holder: holder}
}

// Inherit gives an empty table all descriptors of another, as fork does.
func (t *Table) Inherit(from *Table) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.files = make([]*Descriptor, len(from.files))
	for i, d := range from.files {
		if d != nil {
			d.Hold()
			t.files[i] = &Descriptor{Open: d.Open, CloseOnExec: d.CloseOnExec}
		}
	}
}

// CloseAll closes all descriptors, or those that are to be closed on exec.
func (t *Table) CloseAll(onExec bool) {
	for i := 0; i < len(t.files); i++ {
		if d := t.files[i]; d != nil && (d.CloseOnExec || !onExec) {
			t.Close(t.number(i))
		}
	}
}

// index returns where the descriptor of a number is kept.
func (t *Table) index(fd int) int {
	if fd > 2 {
		fd -= t.first
		if fd <= 2 {
			return -1
		}
	}
	return fd
}

// Get returns what is open as a descriptor, unless that was opened with O_PATH.
func (t *Table) Get(fd int) (*vfs.Open, error) {
	o, err := t.GetAny(fd)
	if err == nil && o.Flags&vfs.PathOnly != 0 {
		return nil, syscall.EBADF
	}
	return o, err
}

func (t *Table) GetAny(fd int) (*vfs.Open, error) {
	d, err := t.Descriptor(fd)
	if err != nil {
		return nil, err
	}
	return d.Open, nil
}

func (t *Table) Descriptor(fd int) (*Descriptor, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if i := t.index(fd); i >= 0 && i < len(t.files) && t.files[i] != nil {
		return t.files[i], nil
	}
	return nil, syscall.EBADF
}

// Add gives an open file the lowest free number that is at least least.
func (t *Table) Add(o *vfs.Open, closeOnExec bool, least int) (uintptr, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.put(t.free(least), o, closeOnExec)
}

// free returns the first free place whose descriptor is at least least.
func (t *Table) free(least int) int {
	i := max(min(least, 3), t.index(least))
	for i < len(t.files) && t.files[i] != nil {
		i++
	}
	return i
}

// places returns how many descriptors the process may have.
func (t *Table) places() int { return int(min(DescriptorsEach, t.limit())) }

// MayOpen returns EMFILE if the process has no descriptor left. Linux finds that out before a call
// has any effect.
func (t *Table) MayOpen() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.free(0) >= t.places() {
		return syscall.EMFILE
	}
	return nil
}

func (t *Table) put(i int, o *vfs.Open, closeOnExec bool) (uintptr, error) {
	if i >= t.places() {
		return 0, syscall.EMFILE
	}
	for i >= len(t.files) {
		t.files = append(t.files, nil)
	}
	o.Hold()
	t.files[i] = &Descriptor{Open: o, CloseOnExec: closeOnExec}
	return uintptr(t.number(i)), nil
}

// number returns the descriptor that is kept at a place.
func (t *Table) number(i int) int {
	if i > 2 {
		i += t.first
	}
	return i
}

func (t *Table) Open(f vfs.File, flags int, path string) (uintptr, error) {
	return t.Add(&vfs.Open{File: f, Flags: flags, Path: path}, flags&syscall.O_CLOEXEC != 0, 0)
}

func (t *Table) Close(fd int) error {
	t.mu.Lock()
	i := t.index(fd)
	if i < 0 || i >= len(t.files) || t.files[i] == nil {
		t.mu.Unlock()
		return syscall.EBADF
	}
	o := t.files[i].Open
	t.files[i].Closed = true
	t.files[i] = nil
	t.mu.Unlock()
	o.Unlock(t.holder)
	o.Leave()
	return nil
}

func (t *Table) SetCloseOnExec(fd int, on bool) {
	if d, err := t.Descriptor(fd); err == nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		d.CloseOnExec = on
	}
}

// Numbers returns the descriptors that are open.
func (t *Table) Numbers() (fds []int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, d := range t.files {
		if d != nil {
			fds = append(fds, t.number(i))
		}
	}
	return fds
}

// ErrNumber is the error for a number that Linux would accept, and that lies outside of the table's room.
var ErrNumber = errors.New("the process can't have a descriptor of this number")

// DuplicateTo closes a descriptor, and gives its number to an open file.
func (t *Table) DuplicateTo(o *vfs.Open, to int, closeOnExec bool) (uintptr, error) {
	i := t.index(to)
	if to >= 0 && uint64(to) < t.limit() && (i < 0 || i >= DescriptorsEach) {
		return 0, ErrNumber
	}
	if i < 0 || i >= t.places() {
		return 0, syscall.EBADF
	}
	t.Close(to)
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.put(i, o, closeOnExec)
}

// DuplicateFrom is add for a number that the program has chosen.
func (t *Table) DuplicateFrom(o *vfs.Open, least int, closeOnExec bool) (uintptr, error) {
	if least < 0 || uint64(least) >= t.limit() && uint(t.index(least)) >= uint(t.places()) {
		return 0, syscall.EINVAL
	}
	if t.index(least) >= DescriptorsEach {
		return 0, ErrNumber
	}
	return t.Add(o, closeOnExec, least)
}

func (t *Table) OnDisk(fd int, otherwise error) (*vfs.DiskFile, error) {
	o, err := t.Get(fd)
	if err != nil {
		return nil, err
	}
	if f, ok := o.File.(*vfs.DiskFile); ok {
		return f, nil
	}
	return nil, otherwise
}

// Holds reports whether the process has a file open.
func (t *Table) Holds(inode uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(t.files, func(d *Descriptor) bool {
		if d == nil {
			return false
		}
		f, ok := d.File.(*vfs.DiskFile)
		return ok && f.Inode() == inode
	})
}
