// Command minimize measures how small the failures of the corpus get within the usual budget. Run it from the module's root:
//
//	go run ./internal/finding/minimize              # the bugs that one may tune on
//	go run ./internal/finding/minimize -more=DIR    # adds the bugs in a directory; see corpus.In
//	go run ./internal/finding/minimize -aside       # the third that is set aside
//
// It finds each bug from three base seeds, and minimizes each of these failures. It keeps its results, so it resumes where it
// was interrupted. After a change to the minimizer, give the results another name by -name.
package main

import (
	"context"
	"flag"
	"fmt"
	"path/filepath"

	"github.com/terrella-go/terrella/internal/ci/measure"
	"github.com/terrella-go/terrella/internal/finding/corpus"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/shrink"
)

// bases is from how many base seeds each bug is searched for.
const bases = 3

func main() {
	var choice corpus.Choice
	choice.DefineFlags()
	name := flag.String("name", "smallest", "keep the results under this `name`")
	flag.Parse()
	measure.Main("minimize", func(ctx context.Context) error { return run(ctx, &choice, *name) })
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

func run(ctx context.Context, choice *corpus.Choice, name string) error {
	bugs, err := choice.Bugs()
	if err != nil {
		return err
	}
	dir, err := choice.Dir()
	if err != nil {
		return err
	}
	var all, small, smallAtOnce int
	for _, b := range bugs {
		for base := range bases {
			file := func(name string) string { return filepath.Join(dir, "results", b.Name, fmt.Sprint(name, "-", base)) }
			f, err := measure.Once(file("found"), func() (corpus.Find, error) { return b.Find(ctx, dir, base) })
			if err != nil {
				return fmt.Errorf("%s: %w", b.Name, err)
			} else if f.After == 0 {
				fmt.Printf("%-22s %d  not found in %d worlds\n", b.Name, base, b.Worlds)
				continue
			}
			r, err := measure.Once(file(name), func() (result, error) { return minimize(ctx, b, dir, f) })
			if err != nil {
				return fmt.Errorf("%s: %w", b.Name, err)
			}
			verdict := "too large"
			if all++; r.Small {
				verdict, small = "small", small+1
			}
			if r.Small && r.SmallAtOnce {
				smallAtOnce++
			}
			nodes := fmt.Sprint(r.Nodes)
			if r.Nodes == shrink.AllNodes {
				nodes = "all"
			}
			fmt.Printf("%-22s %d  %3d of %3d faults on %3s nodes, %3d of %3d operations, %5d runs  %s\n", b.Name, base,
				r.Faults[1], r.Faults[0], nodes, r.Operations[1], r.Operations[0], r.Runs, verdict)
		}
	}
	fmt.Printf("\nsmall: %d of %d failures (%d %%); %d of them were so from the start\n",
		small, all, (100*small+all/2)/max(all, 1), smallAtOnce)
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
