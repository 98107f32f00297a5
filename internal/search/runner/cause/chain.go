package cause

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// MaxLinks is the most faults of a failure that get twins of their own. Among more, most are needed only by chance.
const MaxLinks = 10

// A Chain is the faults of a failing run. It makes cases that lack some of them, or have them at other times.
type Chain struct {
	detail  *results.Detail
	failure *results.Failure
	links   []link // in the order of the run
}

// A link is a fault that has begun before the failure.
type link struct {
	index int // in the plan
	order int // among all that have begun, of which some may be settings
	began time.Duration
}

// ChainOf returns the chain of a run, which may have no links.
func ChainOf(d *results.Detail, f *results.Failure) *Chain {
	c := &Chain{detail: d, failure: f}
	for order, i := range d.Begun {
		if d.Case.Given && d.Began[order] <= f.At && !d.Case.Faults[i].Spec().Setting {
			c.links = append(c.links, link{i, order, d.Began[order]})
		}
	}
	return c
}

// Twins returns a case for each fault but the last, in order. Each lacks just that fault, and the failure needs the
// fault if its case passes. There are none unless the run's own twin lacks just the last fault.
func (c *Chain) Twins(own *plan.Twin) (cases []plan.Case) {
	n := len(c.links)
	if n == 0 || n > MaxLinks || own == nil || *own != (plan.Twin{Faults: c.links[n-1].order}) {
		return nil
	}
	for _, l := range c.links[:n-1] {
		cases = append(cases, c.without(l))
	}
	return cases
}

// controls is how many cases [Chain.Controls] returns.
const controls = 3

// Controls returns cases in which the faults of the chain begin at random times, but in the same order. Those that pass
// show what such faults usually do.
func (c *Chain) Controls() (cases []plan.Case) {
	from, until := c.links[0].began/2, c.links[len(c.links)-1].began
	for number := range uint64(controls) {
		s := prng.Seed(c.detail.Case.Seed).Name("control").Num(number).Stream()
		var times []time.Duration
		for range c.links {
			times = append(times, from+time.Duration(s.Float64()*float64(until-from)))
		}
		slices.Sort(times)
		control := c.without(c.links...)
		for i, l := range c.links {
			control.Faults = append(control.Faults, c.moved(l, times[i]))
		}
		cases = append(cases, control)
	}
	return cases
}

// moved returns the fault of a link with another time.
func (c *Chain) moved(l link, at time.Duration) faults.Fault {
	f := c.detail.Case.Faults[l.index].Clone()
	if f.When.Event == faults.Checkup {
		return f
	}
	atTime := f
	atTime.When = faults.When{At: at}
	if atTime.Validate() == nil {
		return atTime
	}
	f.When.Nth, f.When.At = 1, at // it can only strike a call, so it takes the next one
	return f
}

func (c *Chain) without(links ...link) plan.Case {
	isLeftOut := func(index int) bool { return slices.ContainsFunc(links, func(l link) bool { return l.index == index }) }
	return withOnly(c.detail, c.failure, slices.DeleteFunc(slices.Clone(c.detail.Begun), isLeftOut))
}
