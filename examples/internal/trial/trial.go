// Package trial holds what the tests of the example services have in common: the links, and the storms
// that they go through.
package trial

import (
	"time"

	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// Links is what lies between machines outside storms.
var Links = simnet.Link{Latency: simnet.Uniform{Min: 100 * time.Microsecond, Max: 5 * time.Millisecond}}

// Storms returns the storms for a service of one server: one strikes the machine, its disk and its clock, the other the
// network between it and its clients.
//
// The disk never fills up: the services answer with errors from then on until they are started
// again, which nobody does.
func Storms(server *sim.Node, clients []*sim.Node) []sim.Fault {
	return []sim.Fault{
		sim.Storm{Nodes: []*sim.Node{server}, Without: []string{"disk-full"}},
		sim.Storm{Nodes: append([]*sim.Node{server}, clients...), Kinds: []string{
			"partition", "isolate", "cut", "clog", "swizzle", "slow-link", "delay", "loss", "duplicate", "reorder", "corrupt",
			"resets", "bandwidth", "lose-over", "flap", "reset-conns", "forget-conns",
		}},
	}
}
