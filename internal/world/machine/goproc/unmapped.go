//go:build linux

package goproc

import (
	"runtime/debug"
	"slices"
	"sync/atomic"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// The Go programs of all nodes have the address space of the test. If Linux gave memory that one of them has
// unmapped to somebody else, a program that still uses it would read the simulator's data in one run, and
// get a segmentation fault in the next. So the latest unmapped ranges stay reserved, without any access.
var unmapped reservations

type reservations struct {
	mu     turn.Lock
	ranges []addressRange // the oldest first
	any    atomic.Bool    // a program has managed its memory itself
}

type addressRange struct{ start, size uintptr }

// mostReserved is far below the 65,530 mappings that Linux allows a process by default.
const mostReserved = 1024

// intercept is called before a system call that manages memory. It reports whether it has done the work.
func (r *reservations) intercept(trap uintptr, a [6]uintptr) (done bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.any.Store(true)
	asked := addressRange{a[0], process.Pages(a[1])}
	r.release(asked)
	if trap == syscall.SYS_MREMAP {
		r.release(addressRange{a[4], process.Pages(a[2])})
	}
	if trap != syscall.SYS_MUNMAP {
		return false
	}
	const flags = syscall.MAP_FIXED | syscall.MAP_PRIVATE | syscall.MAP_ANON | syscall.MAP_NORESERVE
	if _, _, errno := syscall.RawSyscall6(syscall.SYS_MMAP, a[0], a[1], syscall.PROT_NONE, flags, ^uintptr(0), 0); errno != 0 {
		return false
	}
	if r.ranges = append(r.ranges, asked); len(r.ranges) > mostReserved {
		r.release(r.ranges[0])
	}
	return true
}

// release unmaps the reserved ranges that overlap with one, so that Linux answers for it as it would have.
func (r *reservations) release(with addressRange) {
	r.ranges = slices.DeleteFunc(r.ranges, func(held addressRange) bool {
		overlaps := with.start != 0 && held.start < with.start+with.size && with.start < held.start+held.size
		if overlaps {
			release(held.start, held.size)
		}
		return overlaps
	})
}

var outsideOfHeap = patched.Func("runtime.simIsStatic", func(unsafe.Pointer) bool { return true })

// faulty reports whether a buffer that a program gives to a system call has a page that can't be read, or
// written. Linux answers EFAULT then.
func faulty(b []byte, write bool) bool {
	return len(b) > 0 && unmapped.any.Load() && outsideOfHeap(unsafe.Pointer(&b[0])) && !touchPages(b, write)
}

func touchPages(b []byte, write bool) (ok bool) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() { _ = recover() }() // ok stays false
	start, page := uintptr(unsafe.Pointer(&b[0])), uintptr(syscall.Getpagesize())
	for at := start &^ (page - 1); at < start+uintptr(len(b)); at += page {
		if word := (*uint32)(address(max(at, start) &^ 3)); write {
			atomic.AddUint32(word, 0)
		} else {
			atomic.LoadUint32(word)
		}
	}
	return true
}
