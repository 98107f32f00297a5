// Package minimize measures how small the failures of the corpus get within the usual budget.
//
// It finds each bug from three base seeds, and minimizes each of these failures. After a change to the minimizer, give
// the results another name by -name, so that the failures need not be found again.
package minimize

import (
	"context"
	"flag"
	"fmt"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/shrink"
	"github.com/terrella-go/terrella/test/finding/corpus"
	"github.com/terrella-go/terrella/test/measure"
)

// bases is from how many base seeds each bug is searched for.
const bases = 3

// A Score counts the failures that have become small.
type Score struct {
	name                    string
	all, small, smallAtOnce int
}

// DefineFlags defines the flags of the score.
func (s *Score) DefineFlags(choice *corpus.Choice) {
	choice.DefineFlags()
	flag.StringVar(&s.name, "name", "smallest", "keep the results under this `name`")
}

// A result says how small a failure has become.
type result struct {
	plan.Shrunk
	// Left has the faults that remain, and Nodes says how many nodes they touch.
	Left  []string
	Nodes int
	// Small is the verdict on the minimized failure, and SmallAtOnce on the failure as it was found.
	Small, SmallAtOnce bool
}

// Run prints a line for each failure, and then the score.
func (s *Score) Run(ctx context.Context, choice *corpus.Choice) error {
	err := choice.Each(func(b *corpus.Bug) (err error) {
		for base := 0; base < bases && err == nil; base++ {
			err = s.add(ctx, b, choice.Dir, base)
		}
		return err
	})
	if err == nil {
		fmt.Printf("\nsmall: %d of %d failures; %d of them were so from the start\n", s.small, s.all, s.smallAtOnce)
	}
	return err
}

func (s *Score) add(ctx context.Context, b *corpus.Bug, dir string, base int) error {
	f, err := b.Find(ctx, dir, base)
	if err != nil {
		return err
	}
	if f.After == 0 {
		fmt.Printf("%-22s %d  not found in %d worlds\n", b.Name, base, b.Worlds)
		return nil
	}
	file := b.ResultFile(dir, fmt.Sprint(s.name, "-", base))
	r, err := measure.Once(file, func() (result, error) { return minimize(ctx, b, dir, f) })
	if err != nil {
		return err
	}
	s.all++
	verdict := "too large"
	if r.Small {
		verdict = "small"
		s.small++
	}
	if r.Small && r.SmallAtOnce {
		s.smallAtOnce++
	}
	nodes := fmt.Sprint(r.Nodes)
	if r.Nodes == shrink.AllNodes {
		nodes = "all"
	}
	fmt.Printf("%-22s %d  %3d of %3d faults on %3s nodes, %3d of %3d operations, %5d runs  %s\n", b.Name, base,
		r.Faults[1], r.Faults[0], nodes, r.Operations[1], r.Operations[0], r.Runs, verdict)
	return nil
}

func minimize(ctx context.Context, b *corpus.Bug, dir string, f corpus.Find) (r result, err error) {
	file, err := b.Minimize(ctx, dir, f)
	if err != nil {
		return r, err
	}
	if file.Shrunk == nil { // the budget ran out before anything was gained
		return r, nil
	}
	smallest, err := file.Plan.Case()
	if err != nil {
		return r, err
	}
	first, err := file.Original.Plan.Case()
	if err != nil {
		return r, err
	}
	first.Ops = make([]plan.Op, file.Shrunk.Operations[0]) // the file has only their number
	return result{
		Shrunk: *file.Shrunk, Left: *file.Plan.Faults, Nodes: shrink.Touched(smallest.Faults),
		Small: shrink.Small(smallest), SmallAtOnce: shrink.Small(first),
	}, nil
}
