//go:build linux

package native

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/hostfs"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/native/x86"
)

// Where things lie in each process. Linux would choose other addresses in each run.
const (
	lowest      = 0x10000
	movableAt   = 0x5555_5540_0000 // a program that can lie anywhere
	stackEnd    = stub.Base - 1<<32
	mostStack   = 1 << 30
	mappingsEnd = stackEnd - 2*mostStack
)

// A space is what is mapped in a real process.
type space struct {
	areas            []area // in order of their addresses
	heap, breakPoint uint64 // where the heap of brk begins and ends
	stack            uint64 // the size of the main thread's
	// vectors has the vector registers of interrupted code, by the address of their part in a signal frame.
	vectors   map[uint64][]byte
	missed    x86.Traps // the instructions that its code may have without a trap of ours
	generates bool      // it has executable memory that is no program's file
	hidden    bool      // its generated code can't be executed; see generated.go
	exposed   bool      // some of that can, since the program has asked for it
}

// An area is a range of mapped memory.
type area struct {
	start, end uint64
	protection uintptr
	offset     uint64 // in the file, or the shared object
	shared     any    // what processes have in common here; nil for private memory
	name       string
	installed  *hostfs.File
}

func newSpace() *space { return &space{vectors: make(map[uint64][]byte)} }

// fork returns a copy for a child.
func (s *space) fork() *space {
	c := *s
	c.areas, c.vectors = slices.Clone(s.areas), maps.Clone(s.vectors)
	return &c
}

// pages rounds a size or an address up.
func pages(n uint64) uint64 { return (n + pageSize - 1) &^ (pageSize - 1) }

// permitted reports whether a program may have a range.
func permitted(start, size uint64) bool { return start < stub.Base && size <= stub.Base-start }

// index returns the first area that ends after an address.
func (s *space) index(at uint64) int {
	return sort.Search(len(s.areas), func(i int) bool { return s.areas[i].end > at })
}

// at returns the area of an address, nil if there is none. It is valid until the space changes.
func (s *space) at(address uint64) *area {
	if i := s.index(address); i < len(s.areas) && s.areas[i].start <= address {
		return &s.areas[i]
	}
	return nil
}

func (s *space) free(start, size uint64) bool {
	i := s.index(start)
	return start >= lowest && permitted(start, size) && (i == len(s.areas) || s.areas[i].start >= start+size)
}

// place returns the highest free range below an address, 0 if there is none.
func (s *space) place(size, below uint64) uint64 {
	for i := min(s.index(below), len(s.areas)-1); i >= 0; i-- {
		if a := &s.areas[i]; a.end <= below && below-a.end >= size {
			break
		} else {
			below = min(below, a.start)
		}
	}
	if below < lowest || below-lowest < size {
		return 0
	}
	return below - size
}

// replace forgets a range, and enters areas that lie in it.
func (s *space) replace(start, end uint64, by ...area) {
	from := s.index(start)
	to := from
	for to < len(s.areas) && s.areas[to].start < end {
		to++
	}
	if from < to {
		if before := s.areas[from]; before.start < start {
			before.end = start
			by = append([]area{before}, by...)
		}
		if after := s.areas[to-1]; after.end > end {
			after.offset, after.start = after.offset+end-after.start, end
			by = append(by, after)
		}
	}
	s.areas = slices.Replace(s.areas, from, to, by...)
}

// mapped reports whether a range has no gap.
func (s *space) mapped(start, end uint64) bool {
	for i := s.index(start); i < len(s.areas) && s.areas[i].start <= start && start < end; i++ {
		start = s.areas[i].end
	}
	return start >= end
}

// protect notes the protection of a range.
func (s *space) protect(start, end uint64, protection uintptr) {
	var parts []area
	for i := s.index(start); i < len(s.areas) && s.areas[i].start < end && start < end; i++ {
		a := s.areas[i]
		from := max(a.start, start)
		a.offset, a.start, a.end, a.protection = a.offset+from-a.start, from, min(a.end, end), protection
		parts = append(parts, a)
	}
	if parts != nil {
		s.replace(start, end, parts...)
	}
}

// String returns the text of /proc/self/maps.
func (s *space) String() string {
	var b strings.Builder
	for _, a := range s.areas {
		modes := []byte("---p")
		for i, bit := range []uintptr{syscall.PROT_READ, syscall.PROT_WRITE, syscall.PROT_EXEC} {
			if a.protection&bit != 0 {
				modes[i] = "rwx"[i]
			}
		}
		if a.shared != nil {
			modes[3] = 's'
		}
		offset, inode := uint64(0), 0
		if strings.HasPrefix(a.name, "/") {
			offset, inode = a.offset, 1
		}
		fmt.Fprintf(&b, "%08x-%08x %s %08x 00:00 %d %s\n", a.start, a.end, modes, offset, inode, a.name)
	}
	return b.String()
}
