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

// simBranches is where a world notes them. All room is allocated before it begins. Keep in sync with internal/kernel.
type simBranches struct {
	events *uint64          // how many events the world has recorded
	counts []simBranchCount // a hash table, whose length is a power of two
	taken  []simBranchTaken // the first few times of each branch
	first  uint32           // how many times that is
	known  int              // entries of counts that are in use
}

type simBranchCount struct {
	pc    uintptr
	count uint32
}

type simBranchTaken struct {
	event, num uint64
	now        int64
	group      uint32
	stack      [24]uintptr // 0, and then return addresses
}

// simBranch is called at the beginning of a branch. It leaves no mark in the run, and never moves the stack.
//
//go:nosplit
func simBranch() {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil || w.branches == nil || gp.sim.initializes {
		return
	}
	b, pc := w.branches, sys.GetCallerPC()
	mask := uint64(len(b.counts) - 1)
	at := uint64(pc) * simGolden >> 40 & mask
	for b.counts[at].pc != pc && b.counts[at].pc != 0 {
		at = (at + 1) & mask
	}
	c := &b.counts[at]
	if c.pc == 0 {
		if 2*b.known >= len(b.counts) {
			return
		}
		c.pc = pc
		b.known++
	}
	if c.count < 1<<32-1 {
		c.count++
	}
	n := len(b.taken)
	if c.count > b.first || n == cap(b.taken) {
		return
	}
	b.taken = b.taken[:n+1]
	t := &b.taken[n]
	t.event, t.num, t.now, t.group, t.stack[1] = *b.events, gp.sim.num, gp.bubble.now, gp.sim.group, pc
	depth := gp.stack.hi - getfp()
	for i := 1; i < len(t.stack) && depth > goarch.PtrSize && depth < gp.stack.hi-gp.stack.lo; i++ {
		frame := (*[2]uintptr)(unsafe.Pointer(gp.stack.hi - depth))
		t.stack[i], depth = frame[1], gp.stack.hi-frame[0]
	}
}
