package results

import (
	"cmp"
	"fmt"
	"slices"
)

// Evidence adds up what the worlds of one test have checked. Each of them may pass although all together show that the
// test checks nothing; see [Evidence.Objections].
type Evidence struct {
	Worlds  int
	Skipped int
	// Halted counts the worlds that an accepted failure has ended, and Undecided the worlds with a history on which the
	// checker has given up.
	Halted, Undecided int
	firstUndecided    string
	// Judged counts the verdicts on histories.
	Judged int
	// Stormy counts the worlds whose test has begun a storm, and Faulted the worlds in which a fault has begun.
	Stormy, Faulted int
	// Versioned counts the worlds whose storm names versions, and Upgrades the faults that have installed one.
	Versioned, Upgrades int

	Work           Work
	Requests       Requests
	Actions, Kinds Actions
	Services       ServiceCounts
	Fakes          Fakes
	// Checks are the calls of package prop, in the order of their names.
	Checks Checks
}

// Add counts a world.
func (e *Evidence) Add(o *Outcome) {
	e.Worlds++
	if o.Skipped != "" {
		e.Skipped++
	}
	if o.Halted {
		e.Halted++
	}
	if o.Undecided != "" {
		e.Undecided++
		e.firstUndecided = cmp.Or(e.firstUndecided, fmt.Sprintf("at seed %#x: %s", uint64(o.Seed), o.Undecided))
	}
	if o.Stormy && o.Serial == nil { // Serial also checks races and repeats, which need no fault
		e.Stormy++
	}
	if len(o.Faults) > 0 {
		e.Faulted++
	}
	if o.HasVersions {
		e.Versioned++
	}
	e.Upgrades += o.Faults["upgrade"]
	e.Judged += o.Judged
	e.Work.Add(o)
	e.Requests.Add(o.Requests)
	for _, a := range o.Actions {
		e.Actions.Add(a)
	}
	for _, a := range o.Kinds {
		e.Kinds.Add(a)
	}
	e.Services.Add(o)
	e.Fakes.Add(o.Fakes)
	e.Checks.Add(o.Checks)
}

// Checks are the calls of package prop in several worlds, in the order of their names.
type Checks []Check

// Sometimes is the Check.Kind of prop.Sometimes.
const Sometimes = "Sometimes"

// Add adds the counts of more worlds.
func (all *Checks) Add(more []Check) {
	for _, c := range more {
		if i, known := all.find(c.Name, c.Kind); known {
			(*all)[i].Reached += c.Reached
			(*all)[i].Held += c.Held
		} else {
			*all = slices.Insert(*all, i, c)
		}
	}
}

// Named returns the counts of a check, and whether any world has reached it.
func (all Checks) Named(name, kind string) (_ Check, reached bool) {
	if i, known := all.find(name, kind); known {
		return all[i], true
	}
	return Check{Name: name, Kind: kind}, false
}

func (all Checks) find(name, kind string) (int, bool) {
	return slices.BinarySearchFunc(all, name, func(c Check, name string) int {
		return cmp.Or(cmp.Compare(c.Name, name), cmp.Compare(c.Kind, kind))
	})
}

// NeverTrue returns the checks that should hold sometimes, and were false whenever a world reached them.
func (all Checks) NeverTrue() (never Checks) {
	for _, c := range all {
		if c.Kind == Sometimes && c.Held == 0 {
			never = append(never, c)
		}
	}
	return never
}
