package search

import (
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// A known bug that names ever new values can be limited only by their number, and a second bug may fit into that. But
// chance does not name one value with most seeds. So a value that most probes name is steady, and has to be known.

const (
	// probes is how many fault-free worlds show which values are steady.
	probes = 16
	// A value is new if newIn of them name it, unless knownIn of them did at the update. The gap keeps an edit from
	// making a frequent value new by chance.
	newIn, knownIn = 11, 6
)

// probe returns one of those worlds. They are the same for each base seed.
func probe(number int) pool.Task {
	return pool.Task{Case: plan.Case{Seed: uint64(number) + 1, Given: true}}
}

// NewSteadyValues returns the values that the failures with some key name in most probes, apart from the known values.
func NewSteadyValues(p pool.Pool, key uint64, known results.Values) results.Values {
	var named results.Tally
	for i := range probes {
		values := valuesIn(p, probe(i), key).Without(known)
		named.Add(values, len(values))
		if needed := newIn - (probes - 1 - i); needed > 0 && len(named.NamedBy(needed)) == 0 { // none can get there
			return nil
		}
	}
	return named.NamedBy(newIn)
}

// SteadyValues returns what a baseline has to know as steady, by the files of its failures.
func SteadyValues(p pool.Pool) map[string]results.Values {
	var met results.AcceptedCounts
	for i := range probes {
		if o := pool.Run(p, probe(i)); o != nil {
			met.Add(&o.Outcome)
		}
	}
	byFile := make(map[string]results.Values)
	for _, known := range met {
		byFile[known.Name] = known.Values.NamedBy(knownIn)
	}
	return byFile
}
