//go:build linux

package goproc

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// A placement chooses the addresses of one process's mappings. Allocators map more than they need, and unmap what
// lies before the next aligned address. So their system calls depend on the low bits of an address, which must not be
// left to Linux. Each mapping lies below the one before it, as it would on Linux, and its address is the same in every
// run up to a multiple of placementPeriod.
type placement struct {
	mu     turn.Lock
	lowest uintptr // where the latest mapping begins; 0 before the first
}

// placementPeriod is the largest alignment that common allocators ask for, that of glibc's heaps.
const placementPeriod = 64 << 20

const (
	_MAP_32BIT           = 0x40 // only amd64 has it
	_MAP_FIXED_NOREPLACE = 0x100000
)

// leavesAddressOpen reports whether any address will do for a call of mmap.
func leavesAddressOpen(a [6]uintptr) bool {
	const particular = syscall.MAP_FIXED | _MAP_FIXED_NOREPLACE | _MAP_32BIT | syscall.MAP_HUGETLB | syscall.MAP_GROWSDOWN
	size := process.Pages(a[1])
	return a[0] == 0 && a[3]&particular == 0 && size > 0 && size+placementPeriod > size
}

// mmap answers a call that leaves the address open.
func (p *placement) mmap(a [6]uintptr) (uintptr, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	size := process.Pages(a[1])
	want := p.lowest - size
	if p.lowest == 0 {
		want -= process.Pages(1) // an unaligned address is the usual case on Linux
	}
	// Neighbours count as one mapping, and Linux limits their number.
	if size >= p.lowest || !reserveAt(want, size) {
		var err error
		if want, err = reserveLike(want, size); err != nil {
			return 0, err
		}
	}
	if _, err := manage(syscall.SYS_MMAP, [6]uintptr{want, a[1], a[2], a[3] | syscall.MAP_FIXED, a[4], a[5]}); err != nil {
		release(want, size)
		return 0, err
	}
	p.lowest = want
	return want, nil
}

// reserve takes addresses that nobody may access. Linux takes the start as a hint.
func reserve(start, size uintptr) (uintptr, error) {
	const flags = syscall.MAP_PRIVATE | syscall.MAP_ANON | syscall.MAP_NORESERVE
	return manage(syscall.SYS_MMAP, [6]uintptr{start, size, syscall.PROT_NONE, flags, ^uintptr(0), 0})
}

func release(start, size uintptr) { syscall.RawSyscall(syscall.SYS_MUNMAP, start, size, 0) }

// reserveAt reports whether the addresses were free.
func reserveAt(start, size uintptr) bool {
	got, err := reserve(start, size)
	if err == nil && got != start {
		release(got, size)
	}
	return err == nil && got == start
}

// reserveLike reserves addresses whose start has the same low bits as another address.
func reserveLike(other, size uintptr) (uintptr, error) {
	room, err := reserve(0, size+placementPeriod)
	if err != nil {
		return 0, err
	}
	before := (other - room) % placementPeriod
	release(room, before)
	release(room+before+size, placementPeriod-before)
	return room + before, nil
}
