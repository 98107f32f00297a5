//go:build ignore

package sync

import (
	"internal/race"
	"unsafe"
)

// runtime_simPools returns where the current goroutine's process keeps its pools, nil outside worlds.
func runtime_simPools() *unsafe.Pointer

// runtime_simDrop reports whether a pool forgets what is put into it, as the collector may at any time.
func runtime_simDrop() bool

// simPools holds the contents of all pools in one process of a world: last in, first out, whatever the collector and
// the other Ps do, and nothing that another process has put there. It is a hash table by
// address, searched linearly from there on.
//
// The world's one turn is all the synchronisation that is needed. The race detector, which does not
// know of turns, is told to look away: so no order comes about between goroutines that merely use
// the same pool. For this reason it is not a map, whose accesses the runtime reports in any case.
type simPools struct {
	table []*simPool // its length is a power of two
	used  int
}

type simPool struct {
	of    *Pool
	items []simPooled
}

// A simPooled is a value that waits in a pool. For the race detector, an address orders the Put
// before the Get.
type simPooled struct {
	x     any
	order unsafe.Pointer
}

// find returns the slot in which p's contents are, or would be.
//
//go:norace
func (ps *simPools) find(p *Pool) **simPool {
	mask := uintptr(len(ps.table) - 1)
	for i := uintptr(unsafe.Pointer(p)) / 16; ; i++ {
		if slot := &ps.table[i&mask]; *slot == nil || (*slot).of == p {
			return slot
		}
	}
}

//go:norace
func (ps *simPools) grow() {
	old := ps.table
	ps.table = make([]*simPool, max(16, 2*len(old)))
	for _, sp := range old {
		if sp != nil {
			*ps.find(sp.of) = sp
		}
	}
}

//go:norace
func (p *Pool) simPut(world *unsafe.Pointer, x any) {
	if runtime_simDrop() {
		return
	}
	pools := (*simPools)(*world)
	if pools == nil {
		pools = new(simPools)
		*world = unsafe.Pointer(pools)
	}
	if 2*pools.used >= len(pools.table) {
		pools.grow()
	}
	slot := pools.find(p)
	if *slot == nil {
		*slot = &simPool{of: p}
		pools.used++
	}
	item := simPooled{x: x}
	if race.Enabled {
		item.order = unsafe.Pointer(new(uint64))
		race.ReleaseMerge(item.order)
	}
	(*slot).items = append((*slot).items, item)
}

//go:norace
func (p *Pool) simGet(world *unsafe.Pointer) any {
	if pools := (*simPools)(*world); pools != nil && pools.used > 0 {
		if sp := *pools.find(p); sp != nil && len(sp.items) > 0 {
			last := len(sp.items) - 1
			item := sp.items[last]
			sp.items[last] = simPooled{}
			sp.items = sp.items[:last]
			if race.Enabled {
				race.Acquire(item.order)
			}
			return item.x
		}
	}
	if p.New != nil {
		return p.New()
	}
	return nil
}
