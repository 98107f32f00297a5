// Package planted measures how many worlds it takes to find bugs that were put into programs on
// purpose, with default settings.
//
//	go run -C test ./finding planted                      # test/bugs and the examples
//	go run -C test ./finding planted ./test/bugs/...  # these packages
//
// Each test with Config.Planted is one bug. Its worlds are run until one fails, from several base
// seeds. With -repaired the tests beside them, whose programs have no bug, run so many worlds each,
// and have to pass. As many worlds run at a time as there are cores. With -dir an interrupted
// run resumes, unless the programs or Terrella have changed.
package planted

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/test/finding/corpus"
)

// A Score has the settings of a measurement.
type Score struct {
	starts, within, repaired int
}

// DefineFlags defines the flags of the score.
func (s *Score) DefineFlags(*corpus.Choice) {
	flag.IntVar(&s.starts, "starts", 30, "look for each bug from `N` base seeds")
	flag.IntVar(&s.within, "within", 1000, "give up after `N` worlds")
	flag.IntVar(&s.repaired, "repaired", 0, "run `N` worlds of each test without a bug, too")
}

// Run prints a line for each bug, and then the score.
func (s *Score) Run(ctx context.Context, choice *corpus.Choice) error {
	patterns := flag.Args()
	if s.starts < 1 || s.within < 1 {
		return errors.New("-starts and -within are at least 1")
	}
	if len(patterns) == 0 {
		patterns = []string{"./test/bugs/...", "./examples/..."}
	}
	packages, err := findPackages(patterns)
	if err != nil {
		return err
	}
	t := &table{Score: s}
	for _, p := range packages {
		if err := p.measure(ctx, t, choice); err != nil {
			return fmt.Errorf("%s: %w", p.dir, err)
		}
	}
	return t.sum()
}

type bug struct {
	name   string        // package and test
	needed []int         // worlds, from each base seed; within+1 if none failed
	seeds  []plan.Number // of the worlds that failed
}

// at returns a quantile of the worlds needed: at(0.5) is the median.
func (b *bug) at(part float64) int {
	sorted := slices.Sorted(slices.Values(b.needed))
	return sorted[min(int(part*float64(len(sorted))), len(sorted)-1)]
}

// A table prints what was measured, a line for each bug, and sums up.
type table struct {
	*Score
	bugs   []*bug
	passed int      // tests without a bug
	broken []string // those that fail
}

func (t *table) add(b *bug) {
	if len(t.bugs) == 0 {
		fmt.Printf("%-64s %7s %7s %7s\n", "worlds until it is found", "median", "95 %", "missed")
	}
	t.bugs = append(t.bugs, b)
	missed := len(b.needed) - len(b.seeds)
	fmt.Printf("%-64s %7s %7s %7d\n", b.name, t.number(b.at(0.5)), t.number(b.at(0.95)), missed)
}

func (t *table) number(n int) string {
	if n > t.within {
		return fmt.Sprint(">", t.within)
	}
	return fmt.Sprint(n)
}

// sum says how many of the bugs are found, and how soon.
func (t *table) sum() error {
	if len(t.bugs)+t.passed+len(t.broken) == 0 {
		return errors.New("there is no such test with Config.Planted")
	}
	soon, all := 0, 0
	for _, b := range t.bugs {
		if b.at(0.5) <= min(50, t.within) {
			soon++
		}
		if len(b.seeds) == len(b.needed) {
			all++
		}
	}
	if n := len(t.bugs); n > 0 {
		fmt.Printf("\n%d bugs: %d (%d %%) are found within 50 worlds in the median, %d (%d %%) from each base seed within %d\n", n, soon, 100*soon/n, all, 100*all/n, t.within)
	}
	if t.passed > 0 {
		fmt.Printf("%d tests without a bug pass %d worlds each\n", t.passed, t.repaired)
	}
	if len(t.broken) > 0 {
		return fmt.Errorf("tests without a bug fail:\n%s", strings.Join(t.broken, "\n"))
	}
	return nil
}
