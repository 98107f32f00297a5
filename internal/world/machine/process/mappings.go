//go:build linux

package process

import (
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// mappings are the mapped files of a process.
type mappings struct {
	fs *vfs.FS

	mu    turn.Lock
	areas []Area

	tracker *memory.Tracker // nil until it is needed, or if there is none
	tried   bool            // to get one
}

// An Area is memory that shows a part of a file.
type Area struct {
	Start, Size uintptr
	Twin        *vfs.Twin
	Shared      bool
	MayWrite    bool      // what is stored there reaches the file
	Offset      int64     // in the file
	View        *vfs.View // nil unless it may write
}

// part returns what of an area lies between two addresses. Its size is 0 if nothing does.
func (a Area) part(from, to uintptr) Area {
	from, to = max(from, a.Start), min(to, a.Start+a.Size)
	if from >= to {
		return Area{}
	}
	return Area{from, to - from, a.Twin, a.Shared, a.MayWrite, a.Offset + int64(from-a.Start), a.View}
}

// Within returns the parts of files that a piece of memory shows.
func (m *mappings) Within(start, size uintptr) (parts []Area) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, a := range m.areas {
		if a = a.part(start, start+Pages(size)); a.Size > 0 {
			parts = append(parts, a)
		}
	}
	return parts
}

// Release gives the memory of all mapped files back. Nobody uses it any more.
func (m *mappings) Release() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, a := range m.areas {
		syscall.RawSyscall(syscall.SYS_MUNMAP, a.Start, a.Size, 0)
	}
	m.areas = nil
	m.tracker.Close()
}

// StopTracking gives the descriptors of the tracker back. It is for a real process that ends with its machine.
func (m *mappings) StopTracking() { m.tracker.Close() }

// abandon takes the areas of a process that has ended away from their twins. The memory stays until Release.
func (m *mappings) abandon() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, a := range m.areas {
		a.Twin.Areas--
		a.View.Close()
	}
}

// Inherit gives a child the areas of its parent.
func (m *mappings) Inherit(from *mappings, of memory.Memory) {
	for _, a := range from.areas {
		m.Track(a, of)
	}
	m.Replace(0, 0, slices.Clone(from.areas)...)
}

// Clear forgets all areas of a real process, whose memory is gone.
func (m *mappings) Clear() {
	m.Replace(0, 1<<63)
	kernel.OnRealMachine(m.tracker.Close)
	m.tracker, m.tried = nil, false
}

// Track is called before a process gets an area. From the first large one on, Linux tracks what it writes.
func (m *mappings) Track(a Area, of memory.Memory) {
	if t, ok := of.(memory.Trackable); ok && !m.tried && a.MayWrite && !a.Twin.InMemory() && a.Size >= vfs.LeastTracked {
		m.tried = true
		kernel.OnRealMachine(func() { m.tracker = memory.Track(t) })
	}
}

// Replace takes a piece of memory out of the areas, whose rest stays, and puts others in. It closes
// the files that are not mapped any more: one that was removed gives its room back.
func (m *mappings) Replace(start, size uintptr, by ...Area) {
	m.mu.Lock()
	defer m.mu.Unlock()
	var kept []Area
	for _, a := range m.areas {
		if a.part(start, start+Pages(size)).Size == 0 {
			kept = append(kept, a)
			continue
		}
		a.Twin.Areas--
		a.View.Close()
		by = append(by, a.part(0, start), a.part(start+Pages(size), ^uintptr(0)))
	}
	by = slices.DeleteFunc(by, func(a Area) bool { return a.Size == 0 })
	for i, a := range by {
		if a.Twin.Areas++; a.MayWrite {
			by[i].View = a.Twin.NewView(a.Start, a.Size, a.Offset, m.tracker)
		}
	}
	m.areas = append(by, kept...)
	m.fs.Twins.CloseUnused()
}

// Pages returns how much memory a mapping takes.
func Pages(size uintptr) uintptr {
	page := uintptr(syscall.Getpagesize())
	return (size + page - 1) &^ (page - 1)
}
