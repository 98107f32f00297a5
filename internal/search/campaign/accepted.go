package campaign

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
)

// An Accepted says how many worlds of a target had a kind of failure that it accepts.
type Accepted struct {
	Target
	results.AcceptedCount
	Of uint64 `json:"of"` // worlds of the target
}

// Accepted returns the kinds of failures that the targets accept, also those that no world had.
func (c *Campaign) Accepted() []Accepted {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []Accepted
	for _, t := range c.targets {
		for _, n := range t.accepted {
			out = append(out, Accepted{t.Target, n, t.counted + t.swept})
		}
	}
	slices.SortFunc(out, func(a, b Accepted) int {
		return cmp.Or(cmp.Compare(a.String(), b.String()), cmp.Compare(a.Name, b.Name))
	})
	return out
}

// A Known says how many findings the baseline of a target has.
type Known struct {
	Target
	Findings int `json:"findings"`
}

// Known returns the targets that have known findings.
func (c *Campaign) Known() []Known {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []Known
	for _, t := range c.targets {
		if t.known > 0 {
			out = append(out, Known{t.Target, t.known})
		}
	}
	slices.SortFunc(out, func(a, b Known) int { return cmp.Compare(a.String(), b.String()) })
	return out
}

// An Excused has the exits of a target's processes that have failed no world.
type Excused struct {
	Target
	Exits results.Excused `json:"exits"`
}

// Excused returns the targets that had such exits.
func (c *Campaign) Excused() []Excused {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []Excused
	for _, t := range c.targets {
		if t.excused != nil {
			out = append(out, Excused{t.Target, slices.Clone(t.excused)})
		}
	}
	slices.SortFunc(out, func(a, b Excused) int { return cmp.Compare(a.String(), b.String()) })
	return out
}

// countAccepted counts the accepted failures of a world. The lock is held.
func (c *Campaign) countAccepted(t *target, o *results.Outcome) {
	t.accepted.Add(o)
	if slices.ContainsFunc(o.Accepted, func(a results.Accepted) bool { return a.Occurred }) {
		c.sums.Accepted++
	}
}
