//go:build linux

package goproc

import (
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/machine/memory"
)

// ownMemory is the memory of this process. It is lent, not copied.
type ownMemory struct{ placement *placement }

// address returns the pointer that a number is. The memory belongs to the program, which keeps it.
func address(a uintptr) unsafe.Pointer { return *(*unsafe.Pointer)(unsafe.Pointer(&a)) }

func pointer(at memory.Addr) unsafe.Pointer {
	if at.Base != nil {
		return unsafe.Add(at.Base, at.Offset)
	}
	return address(at.Offset)
}

// firstPage is never mapped. It holds the fields of a structure at address 0.
const firstPage = 4096

func (ownMemory) Read(at memory.Addr, size int) ([]byte, error) {
	switch {
	case size == 0:
		return nil, nil
	case size < 0, at.Base == nil && at.Offset < firstPage:
		return nil, syscall.EFAULT
	}
	b := unsafe.Slice((*byte)(pointer(at)), size)
	if faulty(b, false) {
		return nil, syscall.EFAULT
	}
	return b, nil
}

func (m ownMemory) Buffer(at memory.Addr, size int) ([]byte, error) {
	b, err := m.Read(at, size)
	if faulty(b, true) {
		return nil, syscall.EFAULT
	}
	return b, err
}

func (m ownMemory) Write(at memory.Addr, b []byte) error {
	to, err := m.Buffer(at, len(b))
	if unsafe.SliceData(to) != unsafe.SliceData(b) {
		copy(to, b)
	}
	return err
}

func (m ownMemory) Text(at memory.Addr) (string, error) {
	if _, err := m.Read(at, 1); err != nil {
		return "", err
	}
	p, n := pointer(at), 0
	for *(*byte)(unsafe.Add(p, n)) != 0 {
		n++
	}
	return string(unsafe.Slice((*byte)(p), n)), nil
}

func (m ownMemory) Pointer(at memory.Addr) (memory.Addr, error) {
	if _, err := m.Read(at, 1); err != nil {
		return memory.Addr{}, err
	}
	return memory.Addr{Base: *(*unsafe.Pointer)(pointer(at))}, nil
}

func (m ownMemory) Manage(trap uintptr, a [6]uintptr) (uintptr, error) {
	switch {
	case unmapped.intercept(trap, a):
		return 0, nil
	case trap == syscall.SYS_MMAP && leavesAddressOpen(a):
		return m.placement.mmap(a)
	}
	return manage(trap, a)
}

// Track implements memory.Trackable.
func (ownMemory) Track() *memory.Tracker { return memory.TrackSelf() }

// manage has Linux make a call.
func manage(trap uintptr, a [6]uintptr) (uintptr, error) {
	r, _, errno := syscall.RawSyscall6(trap, a[0], a[1], a[2], a[3], a[4], a[5])
	if errno != 0 {
		return 0, errno
	}
	return r, nil
}
