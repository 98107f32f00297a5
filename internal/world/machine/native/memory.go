//go:build linux

package native

import (
	"bytes"
	"hash/crc32"
	"math"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/machine/memory"
)

// A callMemory is the memory of a thread's process during one system call. It implements memory.Memory
// by copies.
type callMemory struct {
	t    *Thread
	room []byte // for the copies; each call uses it anew
	sum  uint32 // of all that the call has read
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

const pageSize = 4096

// begin is called before each call.
func (m *callMemory) begin() { m.room, m.sum = m.room[:0], 0 }

// Buffer implements memory.Memory.
func (m *callMemory) Buffer(at memory.Addr, size int) ([]byte, error) {
	const mostKept = 1 << 20
	used := (len(m.room) + 7) &^ 7
	switch {
	case size < 0 || size > math.MaxInt32 || size > 0 && at.Offset < pageSize:
		return nil, syscall.EFAULT
	case size > mostKept:
		return make([]byte, size), nil
	case used+size > cap(m.room):
		m.room, used = make([]byte, 0, min(2*(used+size), mostKept)), 0
	}
	m.room = m.room[:used+size]
	return m.room[used : used+size : used+size], nil
}

// Read implements memory.Memory.
func (m *callMemory) Read(at memory.Addr, size int) ([]byte, error) {
	b, err := m.Buffer(at, size)
	if err == nil {
		err = m.t.thread.Read(uint64(at.Offset), b)
	}
	if err != nil {
		return nil, err
	}
	m.sum = crc32.Update(m.sum, castagnoli, b)
	return b, nil
}

// Write implements memory.Memory.
func (m *callMemory) Write(at memory.Addr, b []byte) error {
	return m.t.thread.Write(uint64(at.Offset), b)
}

// Text implements memory.Memory. It reads no page that the text does not reach.
func (m *callMemory) Text(at memory.Addr) (string, error) {
	var text []byte
	for size := 256; len(text) < _MAX_ARG_STRLEN; size = pageSize {
		b, err := m.Buffer(at, min(size, int(pageSize-at.Offset%pageSize)))
		if err != nil || m.t.thread.Read(uint64(at.Offset), b) != nil {
			return "", syscall.EFAULT
		}
		b, _, ends := bytes.Cut(b, []byte{0})
		if m.sum = crc32.Update(m.sum, castagnoli, b); ends {
			return string(text) + string(b), nil
		}
		text, at = append(text, b...), at.Add(len(b))
	}
	return "", syscall.E2BIG
}

// Pointer implements memory.Memory.
func (m *callMemory) Pointer(at memory.Addr) (memory.Addr, error) {
	to, err := memory.Load[uintptr](m, at)
	return memory.Addr{Offset: to}, err
}

// Track implements memory.Trackable.
func (m *callMemory) Track() *memory.Tracker {
	fd, pid, err := m.t.thread.Take(memory.SysUserfaultfd, memory.UserfaultfdFlags)
	if err != nil {
		return nil
	}
	return memory.NewTracker(fd, pid)
}

func bytesOf[T any](v *T) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(v)), unsafe.Sizeof(*v)) }

// get returns the structure at an address. If there is none, the call fails with EFAULT.
func get[T any](t *Thread, at uint64) (v T) {
	if t.thread.Read(at, bytesOf(&v)) != nil {
		panic(badAddress{})
	}
	return v
}

// put stores a structure at an address, unless that is 0. It fails as get does.
func put[T any](t *Thread, at uint64, v T) {
	if at != 0 && t.thread.Write(at, bytesOf(&v)) != nil {
		panic(badAddress{})
	}
}
