package worker

// Reached is what a world that passed was the first in its process to reach. It serves terrella
// fuzz --guide.
type Reached struct {
	// Code identifies counters of coverage, each with the magnitude of its count.
	Code []uint64 `json:"code,omitempty"`
	// States identifies results of the functions of sim.World.State.
	States []uint64 `json:"states,omitempty"`
	// Faults are those of the world, given or drawn. There are none if the test names faults
	// itself, because those must not be varied.
	Faults []string `json:"faults,omitempty"`
}
