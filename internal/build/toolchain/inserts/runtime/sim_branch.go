//go:build ignore

package runtime

import (
	"internal/goarch"
	"internal/runtime/sys"
	"unsafe"
)

// simNoting is above 0 while a world of this process notes the branches that its program takes.
//
//go:linkname simNoting
var simNoting uint32

// simBranches is where a world notes them. All room is allocated before it begins. Keep in sync with
// internal/world/kernel.
type simBranches struct {
	events *uint64          // how many events the world has recorded
	counts []simBranchCount // a hash table, whose length is a power of two
	taken  []simBranchTaken // the first few times of each entry of counts, and its last time
	first  uint32           // how many the first few are
	known  int              // entries of counts that are in use
	total  uint64           // how many branches were taken so far

	// If set is not nil, it is only noted which branches are taken, and the fields above are unused.
	set    []uintptr // a hash table, whose length is a power of two
	filled []uint32  // its entries that are in use
}

// A simBranchCount is one branch in one group of goroutines.
type simBranchCount struct {
	pc           uintptr
	group, count uint32
	first, last  uint32 // indexes in taken
}

type simBranchTaken struct {
	order, event, num uint64
	now               int64
	entry             uint32      // in counts
	stack             [32]uintptr // 0, and then return addresses
}

// A deep stack loses its middle, because its outermost calls say what the goroutine is for.
const simOutermost, simDeepest = 8, 256

// simBranch is called at the beginning of a branch. It leaves no mark in the run, and never moves the stack.
//
//go:nosplit
func simBranch() {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil || w.branches == nil || gp.sim.initializes {
		return
	}
	b, pc, group := w.branches, sys.GetCallerPC(), gp.sim.group
	if b.set != nil {
		mask := uint64(len(b.set) - 1)
		at := uint64(pc) * simGolden >> 40 & mask
		for b.set[at] != pc && b.set[at] != 0 {
			at = (at + 1) & mask
		}
		if n := len(b.filled); b.set[at] == 0 && n < cap(b.filled) {
			b.filled = b.filled[:n+1]
			b.set[at], b.filled[n] = pc, uint32(at)
		}
		return
	}
	if j := w.journal; j != nil && gp.sim.hold == 0 {
		j.add(gp, simNoteBranch, 0, 0, j.stackOf(gp, gp.stack.hi-getfp()))
	}
	mask := uint64(len(b.counts) - 1)
	at := (uint64(pc) ^ uint64(group)<<32) * simGolden >> 40 & mask
	for b.counts[at].pc != 0 && (b.counts[at].pc != pc || b.counts[at].group != group) {
		at = (at + 1) & mask
	}
	c, room := &b.counts[at], len(b.taken) < cap(b.taken)
	if c.pc == 0 {
		if 2*b.known >= len(b.counts) || !room {
			return
		}
		c.pc, c.group, c.first = pc, group, uint32(len(b.taken))
		b.known++
	}
	if c.count <= b.first && room {
		c.last, b.taken = uint32(len(b.taken)), b.taken[:len(b.taken)+1]
	}
	if c.count < 1<<32-1 {
		c.count++
	}
	b.total++
	t := &b.taken[c.last]
	t.order, t.event, t.num, t.now, t.entry, t.stack[1] = b.total, *b.events, gp.sim.num, gp.bubble.now, uint32(at), pc
	n, depth := 1, gp.stack.hi-getfp()
	for i := 0; i < simDeepest && depth > goarch.PtrSize && depth < gp.stack.hi-gp.stack.lo; i++ {
		if n == len(t.stack) {
			for n -= simOutermost; n < len(t.stack)-1; n++ {
				t.stack[n] = t.stack[n+1]
			}
		}
		frame := (*[2]uintptr)(unsafe.Pointer(gp.stack.hi - depth))
		t.stack[n], depth = frame[1], gp.stack.hi-frame[0]
		n++
	}
	if n = max(n, 2); n < len(t.stack) {
		t.stack[n] = 0
	}
}
