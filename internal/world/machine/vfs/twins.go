//go:build linux

package vfs

import (
	"slices"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine/memfile"
)

// Twins are those of all mapped files.
type Twins struct {
	mu  turn.Lock
	all []*Twin
}

// twin returns that of a file, nil if it is not mapped.
func (m *Twins) twin(inode uint64) *Twin {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.find(inode)
}

func (m *Twins) find(inode uint64) *Twin {
	for _, t := range m.all {
		if t.inode == inode {
			return t
		}
	}
	return nil
}

// Release closes the real files. Nobody uses them any more.
func (m *Twins) Release() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, t := range m.all {
		t.Memory.Close()
	}
	m.all = nil
}

// CloseUnused closes the twins that no area shows.
func (m *Twins) CloseUnused() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.all = slices.DeleteFunc(m.all, func(t *Twin) bool {
		if t.Areas > 0 {
			return false
		}
		t.store(t.holds[0].fs)
		t.close()
		return true
	})
}

// A Twin is a real file in memory that shows a file of the disk to the programs that map it. What they
// write to the file goes to its twin as well. What they store in memory that is mapped for writing is found
// by comparison, when somebody may look at the file.
type Twin struct {
	inode    uint64
	Memory   *memfile.File
	holds    []hold // of each FS whose processes have mapped it
	Areas    int    // that show it
	size     int64
	inMemory bool
	writable bool
	known    map[int64][]byte // what both sides had last, by the number of the block, if it is writable; zeros may be missing
	blocks   []int64          // the numbers that known has had

	// See views.go.
	views    []*View
	suspects []span
	punched  bool
	buffer   []byte
}

// A hold is a file that was opened for a twin alone. It ends with the processes of an FS, which others may outlive.
type hold struct {
	handle
	fs *FS
}

// holdOf returns the place of the hold of an FS, or -1.
func (t *Twin) holdOf(v *FS) int {
	return slices.IndexFunc(t.holds, func(h hold) bool { return h.fs == v })
}

// FileOf returns the open file through which an FS reaches the disk. That is another's if it has not mapped the file.
func (t *Twin) FileOf(v *FS) handle { return t.holds[max(t.holdOf(v), 0)].handle }

// leave closes the holds of an FS whose processes have ended.
func (m *Twins) leave(v *FS) {
	m.CloseUnused()
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, t := range m.all {
		if i := t.holdOf(v); i >= 0 && len(t.holds) > 1 {
			t.holds[i].Close()
			t.holds = slices.Delete(t.holds, i, i+1)
		}
	}
}

// MappedElsewhere reports whether the processes of another machine have mapped a file.
func (v *FS) MappedElsewhere(inode uint64) bool {
	t := v.Twins.twin(inode)
	return t != nil && slices.ContainsFunc(t.holds, func(h hold) bool { return h.fs.machine != v.machine })
}

// InMemory reports whether the file is on no disk.
func (t *Twin) InMemory() bool { return t.inMemory }

// MakeTwin returns the twin of a file. It must get an area before another goroutine runs.
func (f *DiskFile) MakeTwin(writable bool) (*Twin, error) {
	m := &f.fs.Twins
	if m.twin(f.Inode()) == nil {
		t, err := newTwin(f)
		if err != nil {
			return nil, err
		}
		m.mu.Lock()
		if m.find(t.inode) == nil {
			m.all = append(m.all, t)
		} else { // another goroutine has mapped the file while it was read
			t.close()
		}
		m.mu.Unlock()
	}
	t := m.twin(f.Inode())
	if t.holdOf(f.fs) < 0 {
		own, err := f.Handle().Hold()
		if err != nil {
			return nil, err
		}
		t.holds = append(t.holds, hold{own.(handle), f.fs})
	}
	if writable {
		m.AllowWrites(t)
	}
	return t, nil
}

func newTwin(f *DiskFile) (*Twin, error) {
	own, err := f.Handle().Hold()
	if err != nil {
		return nil, err
	}
	file, err := memfile.New()
	if err != nil {
		own.Close()
		return nil, err
	}
	t := &Twin{inode: f.Inode(), Memory: file, holds: []hold{{own.(handle), f.fs}}, inMemory: f.InMemory}
	err = t.holds[0].ReadPages(func(off int64, data []byte) { file.Write(data, off) })
	if err != nil {
		t.close()
		return nil, err
	}
	t.size = f.Reopened(own, 0).Size()
	file.Truncate(t.size)
	return t, nil
}

func (t *Twin) close() {
	for _, h := range t.holds {
		h.Close()
	}
	t.Memory.Close()
}

// AllowWrites has what is stored in a twin reach the file.
func (m *Twins) AllowWrites(t *Twin) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !t.writable {
		t.Memory.AllowStores()
		t.writable, t.known = true, make(map[int64][]byte)
		t.suspect(span{0, t.size})
		t.changes(t.learn)
	}
}

// learn notes what both sides have from an offset on.
func (t *Twin) learn(off int64, data []byte) {
	for len(data) > 0 {
		block, from := off/BlockSize, off%BlockSize
		b := t.known[block]
		if b == nil {
			b = make([]byte, BlockSize)
			t.known[block], t.blocks = b, append(t.blocks, block)
		}
		n := copy(b[from:], data)
		data, off = data[n:], off+int64(n)
	}
}

// wrote shows mapped memory what a program has written.
func (f *DiskFile) wrote(b []byte, off int64) {
	f.untold = f.fs.IsShared()
	m := &f.fs.Twins
	m.mu.Lock()
	defer m.mu.Unlock()
	if t := m.find(f.Inode()); t != nil {
		t.Memory.Write(b, off)
		t.resize(max(t.size, off+int64(len(b))))
		if t.writable {
			t.learn(off, b)
		}
	}
}

// resize notes the size. When the file grows, what a program has stored behind its end may become a part of it.
func (t *Twin) resize(size int64) {
	if last := t.size / BlockSize * BlockSize; size > t.size && last < t.size {
		t.suspect(span{last, last + BlockSize})
	}
	t.size = size
}

// resized shows mapped memory that a file has another size.
func (m *Twins) resized(inode uint64, size int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t := m.find(inode)
	if t == nil {
		return
	}
	t.Memory.Truncate(size)
	t.resize(size)
	for block, b := range t.known { // the order has no effect
		if left := size - block*BlockSize; left <= 0 {
			delete(t.known, block)
		} else if left < BlockSize {
			clear(b[left:])
		}
	}
}

// zeroed shows mapped memory that a range of a file has lost its data.
func (m *Twins) zeroed(inode uint64, from, to int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t := m.find(inode)
	if t == nil {
		return
	}
	t.Memory.PunchHole(from, to)
	for block, b := range t.known { // the order has no effect
		if start := block * BlockSize; start < to && from < start+BlockSize {
			clear(b[max(from-start, 0):min(to-start, BlockSize)])
		}
	}
}

// Store brings to the machine's disk what was stored in mapped memory.
func (v *FS) Store() {
	m := &v.Twins
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, t := range m.all {
		if !t.inMemory {
			t.store(v)
		}
	}
}

// store is Store before a file is read or resized. A file in memory is looked at only then: processes
// that share memory change it all the time.
func (f *DiskFile) store() {
	if !f.InMemory {
		f.fs.Store()
		return
	}
	m := &f.fs.Twins
	m.mu.Lock()
	defer m.mu.Unlock()
	if t := m.find(f.Inode()); t != nil {
		t.store(f.fs)
	}
}

// store writes what has changed in the name of an FS. Nobody knows which process has stored it, but as a rule that one
// makes the next system call.
func (t *Twin) store(by *FS) {
	if t.writable {
		t.changes(func(off int64, b []byte) {
			t.FileOf(by).Store(b, off)
			t.learn(off, b)
		})
	}
}
