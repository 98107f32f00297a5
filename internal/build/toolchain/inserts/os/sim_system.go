//go:build ignore

package os

import _ "unsafe" // for linkname

// runtime_simHosted reports whether a simulated machine answers the current goroutine's system
// calls.
//
//go:linkname runtime_simHosted
//go:nosplit
func runtime_simHosted() bool

//go:linkname runtime_simBrokenPipe
func runtime_simBrokenPipe()

// runtime_simInWorld reports whether the current goroutine is in a world. Outside of the nodes,
// Exit would end the test binary, and nobody would hear of the seed.
//
//go:linkname runtime_simInWorld runtime.simInWorld
func runtime_simInWorld() bool

//go:linkname runtime_simHidesProcess runtime.simHidesProcess
func runtime_simHidesProcess() bool
