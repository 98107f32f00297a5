package fuzz

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/search/campaign"
)

// reportAccepted says which accepted failures and excused exits the worlds had.
func (f *fuzz) reportAccepted(c *campaign.Campaign) {
	f.result.Accepted = c.Accepted()
	for _, a := range f.result.Accepted {
		what := fmt.Sprintf("%s accepts %q (%s)", a.Target, a.Name, outside.Line(a.Reason))
		if a.Seed == nil {
			fmt.Fprintf(f.out, "\n%s. It did not occur in %s.\n", what, source.Count(a.Of, "world"))
			continue
		}
		fmt.Fprintf(f.out, "\n%s. It occurred in %d of %s. To see it:\n", what, a.Worlds, source.Count(a.Of, "world"))
		flags := fmt.Sprintf("-sim.seed=%#x -sim.unaccept=%s", uint64(*a.Seed), shell.Quote(a.Name))
		if a.File {
			flags = "-sim.replay=" + shell.Quote(a.Name)
		} else if a.Swept {
			flags += " -sim.sweep=2"
		}
		fmt.Fprintf(f.out, "    go test %s -run %s %s\n", a.Package, shell.Quote(shell.RunPattern(a.Test)), flags)
	}
	f.result.Known = c.Known()
	for _, k := range f.result.Known {
		fmt.Fprintf(f.out, "\n%s.\n", baseline.Remaining(k.Findings, "the baseline of "+k.Target.String()))
	}
	f.result.Excused = c.Excused()
	for _, e := range f.result.Excused {
		fmt.Fprintf(f.out, "\n%s %s.\n", e.Target, outside.Line(e.Exits.String()))
	}
	for _, t := range c.Fruitless() {
		f.result.Fruitless = append(f.result.Fruitless, t.String())
	}
}
