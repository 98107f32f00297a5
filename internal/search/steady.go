package search

import (
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// A known bug that names ever new values can be limited only by their number, and a second bug may fit into that. But
// chance does not name one value with every seed. So a value that all probes name is steady, and has to be known.

// probes is how many fault-free worlds have to name a value, before it counts as steady.
const probes = 16

// probe returns one of those worlds. They are the same for each base seed.
func probe(number int) pool.Task {
	return pool.Task{Case: plan.Case{Seed: uint64(number) + 1, Given: true}}
}

// NewSteadyValues returns the values that the failures with some key name in all probes, apart from the known values.
// If there are none, it usually needs only two probes.
func NewSteadyValues(p pool.Pool, key uint64, known results.Values) results.Values {
	values := valuesIn(p, probe(0), key).Without(known)
	for i := 1; i < probes && len(values) > 0; i++ {
		values = values.Within(valuesIn(p, probe(i), key))
	}
	return values
}

// SteadyValues returns what a baseline has to know as steady, by the files of its failures. Half of the probes suffice
// here, so that an edit can't make a frequent value new by chance.
func SteadyValues(p pool.Pool) map[string]results.Values {
	var met results.AcceptedCounts
	for i := range probes {
		if o := pool.Run(p, probe(i)); o != nil {
			met.Add(&o.Outcome)
		}
	}
	byFile := make(map[string]results.Values)
	for _, known := range met {
		byFile[known.Name] = known.Values.NamedBy(probes / 2)
	}
	return byFile
}
