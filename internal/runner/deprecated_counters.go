//go:build !go1.29

package runner

import _ "unsafe" // for go:linkname

// coverageCounters returns the counters of a program that was built with -cover. Package
// runtime/coverage gives no access to them while a test runs.
//
//go:linkname coverageCounters internal/coverage/cfile.getCovCounterList
func coverageCounters() []counterBlob
