package results

import "time"

// CPU says where the CPU of worlds has gone. It is measured by samples, so it differs from run to
// run. Only a verbose test measures it.
type CPU struct {
	// Nodes and Checks are by name. The time of a check does not count for the node that it runs on.
	Nodes  map[string]time.Duration `json:"nodes,omitempty"`
	Checks map[string]time.Duration `json:"checks,omitempty"`
	// Functions has the part of those times that went into long computations, by the call that has made them.
	Functions map[string]time.Duration `json:"functions,omitempty"`
}

// Add adds the times of other worlds.
func (c *CPU) Add(other CPU) {
	c.Nodes, c.Checks = addTimes(c.Nodes, other.Nodes), addTimes(c.Checks, other.Checks)
	c.Functions = addTimes(c.Functions, other.Functions)
}

func addTimes(sum, more map[string]time.Duration) map[string]time.Duration {
	for name, d := range more {
		if sum == nil {
			sum = make(map[string]time.Duration)
		}
		sum[name] += d
	}
	return sum
}

// Total returns the sum of the times of nodes and checks.
func (c *CPU) Total() (sum time.Duration) {
	for _, times := range []map[string]time.Duration{c.Nodes, c.Checks} {
		for _, d := range times {
			sum += d
		}
	}
	return sum
}
