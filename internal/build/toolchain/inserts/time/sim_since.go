//go:build ignore

package time

import _ "unsafe" // for linkname

//go:linkname runtime_simMeasured runtime.simMeasured
func runtime_simMeasured() bool

// simSince is Since in a bubble. A program may divide by the time of its work, or give it to a ticker.
func simSince(t Time) Duration {
	d := Now().Sub(t)
	if d == 0 && runtime_simMeasured() {
		d = Now().Sub(t)
	}
	return d
}
