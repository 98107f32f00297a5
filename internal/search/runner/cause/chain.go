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

// Twins returns a case for each fault that the run's own twin has kept, in order. Each lacks just that fault. The
// failure needs the fault if its case passes.
func (c *Chain) Twins(own *plan.Twin) (cases []plan.Case) {
	if own == nil || own.Redraw != 0 || len(c.links) > MaxLinks {
		return nil
	}
	for _, l := range c.links {
		if l.order < own.Faults {
			cases = append(cases, c.without(l))
		}
	}
	return cases
}

// controls is how many cases [Chain.Controls] returns.
const controls = 3

// Controls returns cases with all faults of the chain at other times. Those that pass show what such faults usually do.
func (c *Chain) Controls() (cases []plan.Case) {
	for number := range uint64(controls) {
		s := prng.Seed(c.detail.Case.Seed).Name("control").Num(number).Stream()
		cases = append(cases, c.retimed(c.links, c.links[0].began/2, s))
	}
	return cases
}

// future returns a case that is the failing run up to some time. Right after that, a few of the chain's faults
// strike once more, and those that were still to come get other times. A number gives the same few at any time, so that
// two times differ by less chance.
func (c *Chain) future(from time.Duration, number uint64) plan.Case {
	s := prng.Seed(c.detail.Case.Seed).Name("future").Num(number).Stream()
	var again []faults.Fault
	for range 1 + s.IntN(3) {
		again = append(again, c.moved(c.links[s.IntN(len(c.links))], from+1))
	}
	later := slices.DeleteFunc(slices.Clone(c.links), func(l link) bool { return l.began <= from })
	future := c.retimed(later, from+1, s)
	future.Faults = append(future.Faults, again...)
	return future
}

// retimed returns the case in which the last links begin at random times. They keep their order, and end no later.
func (c *Chain) retimed(last []link, from time.Duration, s *prng.Stream) plan.Case {
	var times []time.Duration
	for range last {
		times = append(times, from+time.Duration(s.Float64()*float64(last[len(last)-1].began-from)))
	}
	slices.Sort(times)
	other := c.without(last...)
	for i, l := range last {
		other.Faults = append(other.Faults, c.moved(l, times[i]))
	}
	return other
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
