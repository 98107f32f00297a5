package trace

import (
	"cmp"
	"time"
)

// A Replicated server has a primary and standbys behind one name.
type Replicated struct {
	Name string `json:"name"`
	// Nodes are its members. The first is the primary until the first failover.
	Nodes []string `json:"nodes"`
	// Remedy is advice that only the traces of release 29d296cd have. No report shows it.
	Remedy    string     `json:"remedy,omitempty"`
	Failovers []Failover `json:"failovers,omitempty"`
	// Restarts are the times at which no node had the data any more, so that the primary went on with what it had.
	Restarts []time.Duration `json:"restarts,omitempty"`
}

// A Failover makes a standby the primary. A time is 0 if the run has ended before that step.
type Failover struct {
	From string `json:"from"`
	To   string `json:"to"`
	// Planned says that it is a switchover, which has waited for the standby to get all writes.
	Planned bool `json:"planned,omitempty"`
	// Fenced is when the old primary has stopped taking writes, and Returned when it has become a standby.
	Fenced   time.Duration `json:"fenced"`
	Returned time.Duration `json:"returned,omitempty"`
	// Promoted is when the new primary has begun to take writes, and Moved since when the name has led to it.
	Promoted time.Duration `json:"promoted,omitempty"`
	Moved    time.Duration `json:"moved,omitempty"`
}

// Began returns the time of its first step. Sentinel promotes a replica before it reaches the old primary.
func (f *Failover) Began() time.Duration { return min(f.Fenced, cmp.Or(f.Promoted, f.Fenced)) }

// PrimaryAt returns the node that is the primary at some time, or is about to be.
func (r *Replicated) PrimaryAt(at time.Duration) (node string) {
	if len(r.Nodes) > 0 {
		node = r.Nodes[0]
	}
	for _, f := range r.Failovers {
		if f.Fenced <= at {
			node = f.To
		}
	}
	return node
}
