//go:build ignore

package runtime

import _ "unsafe" // for linkname

// simRand returns the goroutine's next random number. It reports false outside
// worlds once main.main has begun. Before that, and where a cache is
// filled by whichever world comes first, the numbers depend on nothing.
//
//go:nosplit
func simRand() (uint64, bool) {
	gp := getg()
	if b := gp.bubble; b != nil && b.sim.on {
		if gp.sim.apart > 0 {
			gp.sim.apartRand += simGolden
			return simMix(gp.sim.apartRand), true
		}
		gp.sim.rand += simGolden
		return simMix(gp.sim.rand), true
	}
	if !simMainBegun && gp.m.curg == gp && gp.goid == 1 {
		gp.sim.rand += simGolden
		return simMix(gp.sim.rand), true
	}
	return 0, false
}

// simSetSalt gives the current world's programs other random numbers from now on, unless salt is 0.
func simSetSalt(salt uint64) { simMustWorld("SetSalt").salt = salt }

// simSalt returns the bits to flip in the number that the goroutine has just drawn for its program.
// The goroutine's own numbers stay as they are, and so does the schedule. The order of maps counts
// as a part of that, so maps_rand flips the bits back.
//
//go:nosplit
func simSalt() uint64 {
	gp := getg()
	if b := gp.bubble; b != nil && b.sim.on && b.sim.salt != 0 && gp.sim.apart == 0 {
		return simMix(gp.sim.rand ^ b.sim.salt)
	}
	return 0
}

// maps_simSeed returns the seed of a new map's hashes. It decides which keys come before which.
// In a world it follows from the goroutine's random numbers, without drawing one. Outside it is
// always the same, for worlds walk such maps, too.
//
//go:linkname maps_simSeed internal/runtime/maps.simSeed
func maps_simSeed() uintptr {
	switch gp := getg(); {
	case simWorldOf(gp) == nil:
		return 0x243f6a88
	case gp.sim.apart > 0:
		return uintptr(simMix(^gp.sim.apartRand))
	default:
		return uintptr(simMix(^gp.sim.rand))
	}
}

// simMainBegun says that package initialisation is over.
var simMainBegun bool

// simRandn returns a number below n for select's polling order.
func simRandn(n uint32) uint32 {
	if simOn == 0 && simMainBegun {
		return cheaprandn(n)
	}
	if x, ok := simRand(); ok {
		return uint32(x >> 32 * uint64(n) >> 32)
	}
	return cheaprandn(n)
}

// simOrderTwins puts the cases of a select that have the same channel into their polling order. The first of them is
// taken if the select waits, and the sort by address leaves them in an order that depends on the other addresses.
func simOrderTwins(scases []scase, pollorder, lockorder []uint16) {
	for i := 0; i+1 < len(lockorder); {
		c := scases[lockorder[i]].c
		if scases[lockorder[i+1]].c != c {
			i++
			continue
		}
		for _, o := range pollorder {
			if scases[o].c == c {
				lockorder[i] = o
				i++
			}
		}
	}
}
