//go:build linux && (amd64 || arm64)

// Package bypass reaches into the runtime as libraries do that want to be fast: by go:linkname and from assembly.
package bypass

import _ "unsafe" // for go:linkname

// Nanotime returns the monotonic clock.
//
//go:linkname Nanotime runtime.nanotime
func Nanotime() int64

// Now returns both clocks.
//
//go:linkname Now time.now
func Now() (sec int64, nsec int32, mono int64)

// Cputicks returns the processor's counter.
//
//go:linkname Cputicks runtime.cputicks
func Cputicks() int64

// Cheaprand returns a random number of the thread.
//
//go:linkname Cheaprand runtime.cheaprand
func Cheaprand() uint32

// Cheaprandn returns one that is below n.
//
//go:linkname Cheaprandn runtime.cheaprandn
func Cheaprandn(n uint32) uint32

// ProcPin pins the goroutine to its processor, and returns the number of that.
//
//go:linkname ProcPin runtime.procPin
func ProcPin() int

// ProcUnpin undoes ProcPin.
//
//go:linkname ProcUnpin runtime.procUnpin
func ProcUnpin()

// Semacquire waits for a semaphore.
//
//go:linkname Semacquire sync.runtime_Semacquire
func Semacquire(s *uint32)

// Semrelease raises a semaphore.
//
//go:linkname Semrelease sync.runtime_Semrelease
func Semrelease(s *uint32, handoff bool, skipframes int)

// Environ returns the variables that the process has started with.
//
//go:linkname Environ syscall.runtime_envs
func Environ() []string

// Thread returns the runtime's record of the real thread, which no world can simulate.
//
//go:noinline
func Thread() uintptr { return getm() }

//go:linkname getm runtime.getm
func getm() uintptr

// NanotimeByJump is Nanotime, but reaches the runtime from assembly.
func NanotimeByJump() int64

// GoroutineID reads the id from the place that it has in the runtime's record of a goroutine.
func GoroutineID() uint64
