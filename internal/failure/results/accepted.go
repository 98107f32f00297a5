package results

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// An Accepted is a kind of failure that a world accepts; see sim.World.Accept.
type Accepted struct {
	Name   string `json:"name"`
	Reason string `json:"reason"`
	// File says that Name names a failure file; see sim.World.AcceptFile.
	File bool `json:"file,omitempty"`
	// Finding says that the file has anomalies, and so covers these anomalies wherever their faults are.
	Finding bool `json:"finding,omitempty"`
	// Occurred says that the world had such a failure, and accepted it.
	Occurred bool `json:"occurred,omitempty"`
	// Lifted says that somebody wants to see this kind, so it fails the world as usual.
	Lifted bool `json:"lifted,omitempty"`
	// Exceeded says that the failure has the file's symptom, but names a value that the file does not cover.
	Exceeded bool `json:"exceeded,omitempty"`
	// Values is what all runs of the world have named in the failures that the file covers. MostValues is how many
	// one run has named.
	Values     Values `json:"values,omitempty"`
	MostValues int    `json:"most_values,omitempty"`
	// IsLimited says that the baseline limits those values.
	IsLimited bool `json:"limited,omitempty"`
	// Moved is the cause of a file as it is in today's program, if an edit has moved its lines.
	Moved *plan.Cause `json:"moved,omitempty"`
	// Telltales are the branches that the failure of a file needs, if that has been found out; see search.Telltales.
	Telltales []string `json:"telltales,omitempty"`
}

// IsJudged reports whether the kind is a file that the search compares failures with, and not the world. Only
// minimizing may tell whether a failure is of that kind.
func (a Accepted) IsJudged() bool { return a.File && !a.Finding }

// Passed reports whether a world came to its end without a failure, apart from accepted ones.
func (o *Outcome) Passed() bool { return o.Failure == nil && !o.Halted }

// AvoidedFile reports whether a world has been run without the bug of an accepted file.
func (o *Outcome) AvoidedFile() bool {
	return slices.ContainsFunc(o.Accepted, func(a Accepted) bool { return a.IsJudged() && a.Occurred })
}

// An AcceptedCount says how many worlds had a kind of failure.
type AcceptedCount struct {
	Name   string `json:"name"`
	Reason string `json:"reason"`
	File   bool   `json:"file,omitempty"`
	Worlds int    `json:"worlds"`
	// Seed is the seed of the first such world. It is nil if there was none. Swept says that this world
	// was one of the seed's sweep.
	Seed   *plan.Number `json:"seed,omitempty"`
	Swept  bool         `json:"swept,omitempty"`
	Lifted bool         `json:"-"`
	// Values says what those worlds have named.
	Values Tally `json:"-"`
}

// AcceptedCounts are the kinds that the worlds of one test accept, in the order of their names.
type AcceptedCounts []AcceptedCount

// Add counts a world.
func (c *AcceptedCounts) Add(o *Outcome) {
	for _, a := range o.Accepted {
		i, known := slices.BinarySearchFunc(*c, a.Name, func(n AcceptedCount, name string) int {
			return strings.Compare(n.Name, name)
		})
		if !known {
			*c = slices.Insert(*c, i, AcceptedCount{Name: a.Name, Reason: a.Reason, File: a.File, Lifted: a.Lifted})
		}
		if a.Occurred {
			c.Occurred(a.Name, o)
			(*c)[i].Values.Add(a.Values, a.MostValues)
		}
	}
}

// Occurred counts a failure of a kind that the world accepts.
func (c AcceptedCounts) Occurred(name string, o *Outcome) {
	for i := range c {
		if n := &c[i]; n.Name == name {
			if n.Worlds++; n.Seed == nil || n.Swept && o.Sweep == nil {
				seed := o.Seed
				n.Seed, n.Swept = &seed, o.Sweep != nil
			}
		}
	}
}

// Of returns the count of a kind. It is zero if no world accepts that kind.
func (c AcceptedCounts) Of(name string) AcceptedCount {
	if i := slices.IndexFunc(c, func(n AcceptedCount) bool { return n.Name == name }); i >= 0 {
		return c[i]
	}
	return AcceptedCount{}
}
