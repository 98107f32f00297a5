//go:build ignore

package testlog

import _ "unsafe" // for linkname

// runtime_simHosted reports whether the current goroutine reads the surroundings of a simulated
// machine: what it finds there is no reason for the go command to run a test again.
//
//go:linkname runtime_simHosted
//go:nosplit
func runtime_simHosted() bool
