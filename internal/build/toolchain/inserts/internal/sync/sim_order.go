//go:build ignore

package sync

import "unsafe"

// What a sync.Map holds lies in the order of the keys' hashes. These depend on a random seed, and on
// addresses where keys are or hold pointers. In a world the map is walked in an order that follows
// from the world's seed and the numbers that map keys have (sim_order.go of internal/runtime/maps).

//go:linkname runtime_simRealRand
func runtime_simRealRand() uintptr

//go:linkname runtime_simPointOfRange
func runtime_simPointOfRange(m unsafe.Pointer)

//go:linkname simOrdered internal/runtime/maps.simOrdered
func simOrdered() bool

//go:noescape
//go:linkname simNumberHeapKey internal/runtime/maps.simNumberHeapKey
func simNumberHeapKey(key *any)

//go:noescape
//go:linkname simKeyOrder internal/runtime/maps.simKeyOrder
func simKeyOrder(key *any, salt uint64) uint64

// simSeen gives numbers to what a key refers to that is put into a map.
func simSeen[K comparable](key *K) {
	if key, ok := any(key).(*any); ok {
		simNumberHeapKey(key)
	}
}

// simRange is Range in order. It returns false without having done anything outside of worlds.
// As Range may, it shows of a map that changes meanwhile what was there when it
// began, but for what is gone when its turn comes.
func simRange[K comparable, V any](ht *HashTrieMap[K, V], yield func(K, V) bool) bool {
	if _, ok := any((*K)(nil)).(*any); !ok || !simOrdered() {
		return false
	}
	type entry struct {
		order uint64
		key   K
		value V
	}
	var all []entry
	salt := runtime_rand()
	ht.init()
	ht.iter(ht.root.Load(), func(key K, value V) bool {
		all = append(all, entry{simKeyOrder(any(&key).(*any), salt), key, value})
		return true
	})
	down := func(i, n int) {
		for c := 2*i + 1; c < n; i, c = c, 2*c+1 {
			if c+1 < n && all[c+1].order > all[c].order {
				c++
			}
			if all[i].order >= all[c].order {
				return
			}
			all[i], all[c] = all[c], all[i]
		}
	}
	for i := len(all)/2 - 1; i >= 0; i-- {
		down(i, len(all))
	}
	for n := len(all) - 1; n > 0; n-- {
		all[0], all[n] = all[n], all[0]
		down(0, n)
	}
	for i, e := range all {
		if i > 0 {
			runtime_simPointOfRange(unsafe.Pointer(ht))
		}
		value, ok := ht.Load(e.key)
		if !ok && e.key == e.key {
			continue
		}
		if !ok {
			value = e.value // NaN, which can't be looked up
		}
		if !yield(e.key, value) {
			break
		}
	}
	return true
}
