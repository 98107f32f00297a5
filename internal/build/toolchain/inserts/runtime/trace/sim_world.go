//go:build ignore

package trace

import _ "unsafe" // for linkname

// runtime_simInWorld reports whether the current goroutine is in a world. What programs trace there
// has no events.
//
//go:linkname runtime_simInWorld runtime.simInWorld
func runtime_simInWorld() bool
