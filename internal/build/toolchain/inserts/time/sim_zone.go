//go:build ignore

package time

import _ "unsafe" // for linkname

//go:linkname runtime_simInWorld runtime.simInWorld
func runtime_simInWorld() bool

//go:linkname runtime_simAddOffer runtime.simAddOffer
func runtime_simAddOffer(name string, value any)

func init() { runtime_simAddOffer("time.simZone", &simZone) }

// simZone returns the time zone of the current goroutine's process; nil stands for UTC. Package
// machine sets it.
var simZone func() *Location

// simLocal is what Local stands for in a world, on every machine.
func simLocal() *Location {
	if simZone != nil {
		if l := simZone(); l != nil {
			return l
		}
	}
	return &simUTC
}

// simUTC is UTC by the name that Local has.
var simUTC = Location{name: "Local"}
