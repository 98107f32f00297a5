// Package injected tells a fake which errors the world's faults want it to return.
//
// The simulator lists those faults in a file of /proc while they last. A fake looks there before each request. So a
// fault outlives a restart of the fake, and no fault of the network can keep it from ending.
package injected

import (
	"fmt"
	"os"
	"strings"
)

// A Fault is one that a fake carries out.
type Fault struct {
	Number int    // tells it from the other faults of the world
	Kind   string // as plans name it
	Node   string // its victim
	Ratio  int    // of the requests that it strikes, in hundredths of a percent; 0 if the kind has no amount
}

// Faults returns those that last, and those that have ended since the last call. Outside a world there are none.
func Faults() (lasting, ended []Fault) {
	text, _ := os.ReadFile("/proc/faults") // it exists only while it has a line
	return parse(string(text))
}

func parse(text string) (lasting, ended []Fault) {
	for line := range strings.Lines(text) {
		var f Fault
		var over bool
		switch _, err := fmt.Sscanf(line, "%d %s %q %d %t", &f.Number, &f.Kind, &f.Node, &f.Ratio, &over); {
		case err != nil:
		case over:
			ended = append(ended, f)
		default:
			lasting = append(lasting, f)
		}
	}
	return lasting, ended
}
