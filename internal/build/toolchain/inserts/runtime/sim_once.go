//go:build ignore

package runtime

import "unsafe"

// The function of a sync.Once is ordinary code, unless it fills a cache that outlives worlds. Then
// only the first world that comes to it calls the function, which must leave no mark there.

// simMadeShared is Once.sim for the Once of a sync.OnceFunc that outlives worlds. That of other such
// functions tells their world. It is 0 for all other Onces.
const simMadeShared = 1

// sync_simOnceHome returns Once.sim for a sync.OnceFunc that is made now.
//
//go:linkname sync_simOnceHome sync.runtime_simOnceHome
func sync_simOnceHome() uint32 {
	gp := getg()
	if simWorldOf(gp) == nil || simCaller(simThroughSync) != simProgram {
		return simMadeShared
	}
	return uint32(gp.bubble.id)<<2 | 2
}

// sync_simOnceShared reports whether a Once outlives the current world. Of one that is a field of
// some object this is not known. Then it depends on whose code uses the Once.
//
//go:linkname sync_simOnceShared sync.runtime_simOnceShared
func sync_simOnceShared(once unsafe.Pointer, home uint32) bool {
	gp := getg()
	w := simWorldOf(gp)
	switch {
	case w == nil:
		return false
	case home != 0:
		return home != uint32(gp.bubble.id)<<2|2
	case spanOf(uintptr(once)) == nil:
		return true
	}
	switch simCaller(simThroughSync) {
	case simProgram, simStdPlain:
		return false
	case simStdOwn:
		// In a package-level variable it sets the package up, from files that machines differ in.
		image := w.groups[gp.sim.group].image
		return image != nil && uintptr(once)-uintptr(image) < simImages.typ.Size_
	}
	return true
}

// sync_simOnceBegin is called before the function of a shared Once is. If that is a package-level
// variable, what the function does may follow from the variable alone.
//
//go:linkname sync_simOnceBegin sync.runtime_simOnceBegin
func sync_simOnceBegin(once unsafe.Pointer) (rand, key uint64) {
	s := &getg().sim
	key = s.apartKey
	rand = simUnmarked(0)
	if spanOf(uintptr(once)) == nil {
		s.apartKey = simMix(simPlace(once))
	}
	return rand, key
}

//go:linkname sync_simOnceEnd sync.runtime_simOnceEnd
func sync_simOnceEnd(rand, key uint64) {
	simMarked(rand)
	getg().sim.apartKey = key
}

//go:linkname sync_simUnmarked sync.runtime_simUnmarked
func sync_simUnmarked(rand uint64) (outer uint64) { return simUnmarked(rand) }

//go:linkname sync_simMarked sync.runtime_simMarked
func sync_simMarked(outer uint64) { simMarked(outer) }
