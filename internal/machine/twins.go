//go:build linux

package machine

import (
	"bytes"
	"syscall"

	"github.com/terrella-go/terrella/internal/kernel"
)

// A twin shows one file of the disk.
type twin struct {
	inode    uint64
	fd       int    // of the real file in memory
	file     handle // opened for the twin alone
	size     int64
	writable bool
	known    map[int64][]byte // what both sides had last, by the number of the block, if it is writable; zeros may be missing
}

// small is up to which size a file is compared as a whole. Larger ones can have large holes:
// databases make files of gigabytes, and map them, before they write the first byte.
const small = 1 << 26

// zeros is what a hole reads as.
var zeros [blockSize]byte

// makeTwin returns the twin of a file. It must get an area before another goroutine runs.
func (p *Process) makeTwin(f *diskFile, writable bool) (*twin, error) {
	m := &p.maps
	if m.twin(f.inode()) == nil {
		t, err := newTwin(f)
		if err != nil {
			return nil, err
		}
		m.mu.Lock()
		if m.find(t.inode) == nil {
			m.twins = append(m.twins, t)
		} else { // another goroutine has mapped the file while it was read
			t.close()
		}
		m.mu.Unlock()
	}
	t := m.twin(f.inode())
	if writable {
		m.allowWrites(t)
	}
	return t, nil
}

func newTwin(f *diskFile) (*twin, error) {
	own, err := f.handle().Hold()
	if err != nil {
		return nil, err
	}
	name := []byte("terrella\x00")
	fd, _, errno := syscall.RawSyscall(sysMemfdCreate, uintptr(pointerTo(name)), 0, 0)
	if errno != 0 {
		own.Close()
		return nil, errno
	}
	t := &twin{inode: f.inode(), fd: int(fd), file: own.(handle)}
	err = t.file.ReadPages(func(off int64, data []byte) { syscall.Pwrite(t.fd, data, off) })
	if err != nil {
		t.close()
		return nil, err
	}
	t.size = f.reopened(own, 0).size()
	syscall.Ftruncate(t.fd, t.size)
	return t, nil
}

func (t *twin) close() {
	t.file.Close()
	kernel.OnRealMachine(func() { syscall.Close(t.fd) })
}

// allowWrites has what is stored in a twin reach the file.
func (m *mappings) allowWrites(t *twin) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !t.writable {
		t.writable, t.known = true, make(map[int64][]byte)
		t.changes(t.learn)
	}
}

// learn notes what both sides have from an offset on.
func (t *twin) learn(off int64, data []byte) {
	for len(data) > 0 {
		block, from := off/blockSize, off%blockSize
		b := t.known[block]
		if b == nil {
			b = make([]byte, blockSize)
			t.known[block] = b
		}
		n := copy(b[from:], data)
		data, off = data[n:], off+int64(n)
	}
}

// wrote shows mapped memory what a program has written.
func (f *diskFile) wrote(b []byte, off int64) {
	m := &f.p.maps
	m.mu.Lock()
	defer m.mu.Unlock()
	if t := m.find(f.inode()); t != nil {
		kernel.OnRealMachine(func() { syscall.Pwrite(t.fd, b, off) })
		t.size = max(t.size, off+int64(len(b)))
		if t.writable {
			t.learn(off, b)
		}
	}
}

// resized shows mapped memory that a file has another size.
func (m *mappings) resized(inode uint64, size int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t := m.find(inode)
	if t == nil {
		return
	}
	syscall.Ftruncate(t.fd, size)
	t.size = size
	for block, b := range t.known { // the order has no effect
		if left := size - block*blockSize; left <= 0 {
			delete(t.known, block)
		} else if left < blockSize {
			clear(b[left:])
		}
	}
}

// zeroed shows mapped memory that a range of a file has lost its data.
func (m *mappings) zeroed(inode uint64, from, to int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t := m.find(inode)
	if t == nil {
		return
	}
	kernel.OnRealMachine(func() { syscall.Fallocate(t.fd, punchHole|keepSize, from, to-from) })
	for block, b := range t.known { // the order has no effect
		if start := block * blockSize; start < to && from < start+blockSize {
			clear(b[max(from-start, 0):min(to-start, blockSize)])
		}
	}
}

// store brings to the disk what was stored in mapped memory.
func (p *Process) store() {
	m := &p.maps
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, t := range m.twins {
		t.store()
	}
}

func (t *twin) store() {
	if t.writable {
		t.changes(func(off int64, b []byte) {
			t.file.Store(b, off)
			t.learn(off, b)
		})
	}
}

// changes calls f for each block of the memory that differs from what is known.
func (t *twin) changes(f func(off int64, b []byte)) {
	var now []byte
	for at := int64(0); at < t.size; at += int64(len(now)) {
		var end int64
		if at, end = t.stored(at); at >= end {
			return
		}
		now = make([]byte, min(end-at, small))
		n := 0
		kernel.OnRealMachine(func() { n, _ = syscall.Pread(t.fd, now, at) })
		if n < len(now) {
			return
		}
		for off := 0; off < len(now); off += blockSize {
			b := now[off:min(off+blockSize, len(now))]
			before := t.known[(at+int64(off))/blockSize]
			if before == nil {
				before = zeros[:]
			}
			if !bytes.Equal(b, before[:len(b)]) {
				f(at+int64(off), b)
			}
		}
	}
}

// stored returns where there may be something in the memory, from an offset on.
func (t *twin) stored(at int64) (from, to int64) {
	if t.size <= small {
		return at, t.size
	}
	const data, hole = 3, 4 // SEEK_DATA, SEEK_HOLE
	kernel.OnRealMachine(func() {
		var err error
		if from, err = syscall.Seek(t.fd, at, data); err == nil {
			to, _ = syscall.Seek(t.fd, from, hole)
		}
	})
	return from, min(to, t.size)
}
