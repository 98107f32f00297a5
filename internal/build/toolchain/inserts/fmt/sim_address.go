//go:build ignore

package fmt

import _ "unsafe" // for linkname

// simAddress returns what is shown as the address of an object.
//
//go:linkname simAddress runtime.simAddress
func simAddress(p uintptr) uintptr
