//go:build ignore

package runtime

import _ "unsafe" // for linkname

// The linker gives a program these functions when it asks for the runtime's own, by go:linkname or from
// assembly. See bypasses.go of the toolchain. Their directives make them callable from assembly, too.

// simBypasses is set by the linker. Each of its lines has a package, and something of the real process
// that the package refers to.
var simBypasses string

//go:linkname simBypassNanotime
func simBypassNanotime() int64 {
	if gp := getg(); simWorldOf(gp) != nil {
		return simNano(gp)
	}
	return nanotime()
}

//go:linkname simBypassNow
func simBypassNow() (sec int64, nsec int32, mono int64) {
	gp := getg()
	if simWorldOf(gp) == nil {
		return time_now()
	}
	sec, nsec, _ = simNow(gp)
	if mono = gp.bubble.now; simClockOf(gp) != nil {
		mono = simClockOf(gp).nano(mono)
	}
	return sec, nsec, mono
}

//go:linkname simBypassWalltime
func simBypassWalltime() (sec int64, nsec int32) {
	sec, nsec, _ = simBypassNow()
	return sec, nsec
}

// simBypassCputicks counts nanoseconds in a world, as a processor of 1 GHz would.
//
//go:linkname simBypassCputicks
func simBypassCputicks() int64 {
	if gp := getg(); simWorldOf(gp) != nil {
		return simNano(gp)
	}
	return cputicks()
}

//go:linkname simBypassCyclesPerSecond
func simBypassCyclesPerSecond() int64 {
	if simInWorld() {
		return 1e9
	}
	return ticksPerSecond()
}

//go:linkname simBypassTraceClock
func simBypassTraceClock() traceTime {
	if gp := getg(); simWorldOf(gp) != nil {
		return traceTime(simNano(gp) / traceTimeDiv)
	}
	return traceClockNow()
}

//go:linkname simBypassUsleep
func simBypassUsleep(microseconds uint32) {
	if simInWorld() && getg().m.locks == 0 {
		timeSleep(int64(microseconds) * 1000)
	} else {
		usleep(microseconds)
	}
}

//go:linkname simBypassOsyield
func simBypassOsyield() {
	if simInWorld() && getg().m.locks == 0 {
		Gosched()
	} else {
		osyield()
	}
}

//go:linkname simBypassCheaprand
func simBypassCheaprand() uint32 {
	if simInWorld() {
		return rand32()
	}
	return cheaprand()
}

//go:linkname simBypassCheaprand64
func simBypassCheaprand64() int64 {
	if simInWorld() {
		return int64(rand() >> 1)
	}
	return cheaprand64()
}

//go:linkname simBypassCheaprandn
func simBypassCheaprandn(n uint32) uint32 {
	if simInWorld() {
		return randn(n)
	}
	return cheaprandn(n)
}

// simBypassVgetrandom has a node make the system call, as on a kernel without that shortcut. The test's
// function would get the real machine's answer, so it gets the bytes of crypto/rand.
//
//go:linkname simBypassVgetrandom
func simBypassVgetrandom(p []byte, flags uint32) (n int, supported bool) {
	if simHosted() {
		return -1, false
	}
	if sysrand_simFill(p) {
		return len(p), true
	}
	return vgetrandom(p, flags)
}

// simBypassProcPin pins all goroutines of a world to processor 0. Only one of them runs at a time, and
// none loses its turn while it is pinned. Callers index by that number, and each of their tables has
// such an entry, also one that was made outside of the world.
//
//go:linkname simBypassProcPin
//go:nosplit
func simBypassProcPin() int {
	if id := procPin(); simWorldOf(getg()) == nil {
		return id
	}
	return 0
}

// simBypassAuxv keeps those entries of the auxiliary vector that describe the platform. The others are
// addresses and identities of the real process.
//
//go:linkname simBypassAuxv
func simBypassAuxv() (kept []uintptr) {
	const _AT_PAGESZ, _AT_HWCAP, _AT_CLKTCK, _AT_HWCAP2 = 6, 16, 17, 26
	if !simInWorld() {
		return auxv
	}
	for i := 0; i+1 < len(auxv); i += 2 {
		if tag := auxv[i]; tag == _AT_PAGESZ || tag == _AT_HWCAP || tag == _AT_CLKTCK || tag == _AT_HWCAP2 {
			kept = append(kept, tag, auxv[i+1])
		}
	}
	return kept
}
