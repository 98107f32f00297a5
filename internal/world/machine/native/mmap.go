//go:build linux

package native

import (
	"bytes"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/native/image"
	"github.com/terrella-go/terrella/internal/world/machine/native/x86"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

const (
	readWrite = syscall.PROT_READ | syscall.PROT_WRITE
	anonymous = syscall.MAP_PRIVATE | syscall.MAP_ANON | syscall.MAP_FIXED
)

func mmap(t *Thread, a arguments) (uintptr, error) {
	if a[3]&syscall.MAP_ANON != 0 {
		return t.mapAnonymous(a)
	}
	o, err := t.Files.Get(a.int(4))
	if err != nil {
		return 0, err
	}
	if _, zeros := o.File.(vfs.Zero); zeros {
		a[3] |= syscall.MAP_ANON
		return t.mapAnonymous(a)
	}
	var m *image.Image
	if a[2]&syscall.PROT_EXEC != 0 {
		m, _ = imageOf(o) // a file that is no program is mapped as it is
	}
	return t.mapFile(a, o, m)
}

func (t *Thread) mapAnonymous(a arguments) (uintptr, error) {
	t.space.mayGenerate(a[2])
	if a[3]&syscall.MAP_TYPE == syscall.MAP_SHARED {
		return t.mapSharedAnonymous(a)
	}
	return t.Map(&t.memory, a, nil)
}

// mapFile maps an open file. If it is a program, the instructions that a world answers get their traps.
func (t *Thread) mapFile(a arguments, o *vfs.Open, m *image.Image) (uintptr, error) {
	start, err := t.Map(&t.memory, a, o)
	if err != nil {
		return 0, err
	}
	mapped := t.space.at(uint64(start))
	mapped.name, mapped.installed, mapped.offset = "/"+o.Path, o.OnRealMachine(), a.word(5)
	if f := o.Node(); a[3]&syscall.MAP_SHARED != 0 && f != nil {
		mapped.shared = f.Inode()
	}
	if m == nil || a[2]&syscall.PROT_EXEC == 0 || a[3]&syscall.MAP_SHARED != 0 {
		t.space.mayGenerate(a[2])
		return start, nil
	}
	t.space.missed |= m.Missed
	if f := o.Installed(); f != nil && f.Real != t.real {
		t.tellRuns(f.Name, f, true)
	}
	from, _ := slices.BinarySearch(m.Traps, a.word(5))
	to, _ := slices.BinarySearch(m.Traps, a.word(5)+a.word(1))
	if from == to {
		return start, nil
	}
	if _, err := t.thread.Call(syscall.SYS_MPROTECT, start, a[1], readWrite); err != nil {
		return 0, err
	}
	for _, offset := range m.Traps[from:to] {
		if err := t.setTrap(uint64(start) + offset - a.word(5)); err != nil {
			return 0, err
		}
	}
	_, err = t.thread.Call(syscall.SYS_MPROTECT, start, a[1], a[2])
	return start, err
}

// mayGenerate is called for memory that gets a protection without having been searched. If it is executable, the program
// probably writes code there, as a JVM does.
func (s *space) mayGenerate(protection uintptr) {
	if protection&syscall.PROT_EXEC != 0 {
		s.missed, s.generates, s.exposed = x86.TrapCPUID|x86.TrapCounter, true, true
	}
}

// Manage implements memory.Memory. The supervisor chooses all addresses.
func (m *callMemory) Manage(trap uintptr, args [6]uintptr) (uintptr, error) {
	const allBarriers = 0x7f // the commands up to MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED_SYNC_CORE
	t, a := m.t, arguments(args)
	start, size := a.word(0), pages(a.word(1))
	switch {
	case trap == syscall.SYS_MMAP:
		return t.placeMapping(a)
	case trap == _SYS_MEMBARRIER: // no other thread runs
		return uintptr(allBarriers * vfs.Bit(a[0] == _MEMBARRIER_CMD_QUERY)), nil
	case start%pageSize != 0 || !permitted(start, size):
		return 0, syscall.EINVAL
	case trap == syscall.SYS_MREMAP:
		return t.mremap(a)
	case trap == syscall.SYS_MINCORE && !t.space.mapped(start, start+size):
		return 0, syscall.ENOMEM
	case trap == syscall.SYS_MINCORE: // the real machine would tell of its own memory
		return 0, m.Write(memory.Addr{Offset: a[2]}, bytes.Repeat([]byte{1}, int(min(size/pageSize, 1<<28))))
	case trap == syscall.SYS_MADVISE && a[2] == syscall.MADV_NORMAL:
		return 0, nil
	}
	result, err := t.thread.Call(trap, a[:]...)
	if err == nil && trap == syscall.SYS_MUNMAP {
		t.space.replace(start, start+size)
	} else if err == nil && trap == syscall.SYS_MPROTECT {
		t.space.protect(start, start+size, a[2])
		t.space.mayGenerate(a[2])
	}
	return result, err
}

func (t *Thread) placeMapping(a arguments) (uintptr, error) {
	// What the real machine makes of these depends on its limits.
	const hints = syscall.MAP_POPULATE | syscall.MAP_LOCKED | syscall.MAP_GROWSDOWN
	start, size, flags := a.word(0), pages(a.word(1)), a[3]
	switch fixed := flags&(syscall.MAP_FIXED|_MAP_FIXED_NOREPLACE) != 0; {
	case a[1] == 0 || fixed && start%pageSize != 0:
		return 0, syscall.EINVAL
	case size == 0 || flags&syscall.MAP_HUGETLB != 0 || fixed && !permitted(start, size):
		return 0, syscall.ENOMEM
	case fixed && start < lowest:
		return 0, syscall.EPERM
	case flags&_MAP_FIXED_NOREPLACE != 0 && !t.space.free(start, size):
		return 0, syscall.EEXIST
	case fixed:
	case flags&_MAP_32BIT != 0:
		start = t.space.place(size, 1<<31)
	case start%pageSize != 0 || !t.space.free(start, size):
		start = t.space.place(size, mappingsEnd)
	}
	if start == 0 {
		return 0, syscall.ENOMEM
	}
	a[0], a[3] = uintptr(start), flags&^(_MAP_FIXED_NOREPLACE|_MAP_32BIT|hints)|syscall.MAP_FIXED
	if _, err := t.thread.Map(a); err != nil {
		return 0, err
	}
	t.space.replace(start, start+size, area{start: start, end: start + size, protection: a[2]})
	return a[0], nil
}

func (t *Thread) mremap(a arguments) (uintptr, error) {
	from, size, newSize := a.word(0), pages(a.word(1)), pages(a.word(2))
	old := t.space.at(from)
	stays := size > 0 && (newSize <= size || t.space.free(from+size, newSize-size))
	switch {
	case old == nil:
		return 0, syscall.EFAULT
	case a[3]&_MREMAP_FIXED != 0:
	case stays && a[3]&_MREMAP_DONTUNMAP == 0:
		a[3] &^= _MREMAP_MAYMOVE
	case a[3]&_MREMAP_MAYMOVE == 0:
		return 0, syscall.ENOMEM
	default:
		a[3], a[4] = a[3]|_MREMAP_FIXED, uintptr(t.space.place(newSize, mappingsEnd))
	}
	if a[3]&_MREMAP_FIXED != 0 && (a[4] < lowest || !permitted(a.word(4), newSize)) {
		return 0, syscall.ENOMEM
	}
	moved := *old
	to, err := t.thread.Call(syscall.SYS_MREMAP, a[:]...)
	if err != nil {
		return 0, err
	}
	if a[3]&_MREMAP_DONTUNMAP == 0 && size > 0 {
		t.space.replace(from, from+size)
	}
	moved.offset, moved.start, moved.end = moved.offset+from-moved.start, uint64(to), uint64(to)+newSize
	t.space.replace(moved.start, moved.end, moved)
	return to, nil
}

// brk fails by returning the old end of the heap.
func brk(t *Thread, a arguments) (uintptr, error) {
	s := t.space
	now, want := pages(s.breakPoint), pages(a.word(0))
	var err error
	switch {
	case a.word(0) < s.heap || want < s.heap || want > now && !s.free(now, want-now):
		return uintptr(s.breakPoint), nil
	case want > now:
		_, err = t.thread.Map(arguments{uintptr(now), uintptr(want - now), readWrite, anonymous})
	case want < now:
		_, err = t.thread.Call(syscall.SYS_MUNMAP, uintptr(want), uintptr(now-want))
	}
	if err == nil {
		s.replace(s.heap, max(now, want))
		if s.breakPoint = a.word(0); want > s.heap {
			s.replace(s.heap, want, area{start: s.heap, end: want, protection: readWrite, name: "[heap]"})
		}
	}
	return uintptr(s.breakPoint), nil
}

// madvise takes the advice about fork, which matters only to a real program.
func madvise(t *Thread, a arguments) (uintptr, error) {
	switch a[2] {
	case syscall.MADV_DONTFORK, syscall.MADV_DOFORK, _MADV_WIPEONFORK, _MADV_KEEPONFORK:
		t.thread.AdvisesFork()
		return t.memory.Manage(syscall.SYS_MADVISE, a)
	case _MADV_COLLAPSE, _MADV_GUARD_INSTALL: // libraries try these, as older kernels lack them
		return 0, syscall.EINVAL
	case _MADV_FREE:
		if !freesLazily {
			return 0, syscall.EINVAL
		}
	}
	return t.shared()
}
