//go:build ignore

package maps

import _ "unsafe" // for linkname

// simSeed returns the seed of a new map.
//
//go:linkname simSeed
func simSeed() uintptr

// simHashKey returns the i-th of the keys that all hashes begin with.
//
//go:linkname simHashKey
func simHashKey(i int) uintptr
