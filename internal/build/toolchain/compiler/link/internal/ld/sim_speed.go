//go:build ignore

package ld

import "os"

// simBallast puts off the first collections of garbage, since nearly all that a linker allocates stays in use. Nothing
// touches its pages, so it takes no memory.
var simBallast []byte

// simSpeedUp is called once the flags are parsed.
func simSpeedUp() {
	if os.Getenv("GOGC") == "" {
		simBallast = make([]byte, 256<<20)
	}
	if os.Getenv("TERRELLA_LINK") == "nodwarf" && flagW == ternaryFlagUnset { // see toolchain.NoDWARF
		flagW = ternaryFlagTrue
	}
}
