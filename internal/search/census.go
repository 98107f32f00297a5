package search

import (
	"math"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// A second bug may add a value or two to a known failure, and still keep each world within its
// limits. But it moves many worlds in one direction, which chance does not. So a census counts the
// values in fixed worlds, with their faults, and a later run compares each world with its own past.

const (
	// censusWorlds is how many worlds a census counts.
	censusWorlds = 64
	// significance is the most often that an edit may look like growth by chance, if it redraws all worlds.
	significance = 0.001
)

// CensusSeed returns the seed of one world of a census. It is the same for each base seed.
func CensusSeed(world int) uint64 { return uint64(world) + 1 }

// A census counts what the check of a known failure names.
type census struct {
	pool  pool.Pool
	known *results.Failure
	// seen has the first run with each key of a failure. The worlds go past all of those.
	seen []*pool.Outcome
}

// count returns how many values the check names in one world. It is not ok if no further world can run.
func (c *census) count(world int) (values int, ok bool) {
	t := pool.Task{Case: plan.Case{Seed: CensusSeed(world)}}
	for _, first := range c.seen {
		t = waiving(t, results.Waiver{Key: first.Failure.Key, GoesOn: true})
	}
	o := pool.Run(c.pool, t)
	if o == nil {
		return 0, false
	}
	if o.Failure != nil && !isWaived(t, o.Failure.Key) && len(c.seen) < maxAccepted {
		if c.seen = append(c.seen, o); o.SpoilsProcess() {
			return 0, false
		}
		return c.count(world)
	}
	var named results.Values
	for _, first := range c.seen {
		all, hasFailed := o.Waived[first.Failure.Key]
		if hasFailed && samebug.FailSameCheck(c.known, first.Failure) {
			named = named.With(all.Without(wordsOf(first.Failure)))
			values = max(len(named), 1) // so a check that names none still shows how often it fails
		}
	}
	return values, true
}

// TakeCensus returns how many values the check of a known failure names in each world of the census. The counts are
// nil if it is cut short. It also returns a failing run for each check that it has gone past.
func TakeCensus(p pool.Pool, known *results.Failure) (counts []int, met []*pool.Outcome) {
	c := census{pool: p, known: known}
	for world := range censusWorlds {
		n, ok := c.count(world)
		if !ok {
			return nil, c.seen
		}
		counts = append(counts, n)
	}
	return counts, c.seen
}

// A Change says how the worlds of a census differ from those of an earlier one.
type Change struct {
	// More worlds name more values than they did, and Fewer name fewer.
	More, Fewer int
	// Example is the world that has gained the most.
	Example int
	// wouldLose says that drawing all worlds anew would almost surely have left one with fewer values.
	wouldLose bool
}

// ChangeOf compares the worlds that two censuses share.
func ChangeOf(was, now []int) (c Change) {
	for world := range min(len(was), len(now)) {
		gain := now[world] - was[world]
		switch {
		case gain > 0:
			c.More++
		case gain < 0:
			c.Fewer++
		}
		if gain > now[c.Example]-was[c.Example] {
			c.Example = world
		}
	}
	c.wouldLose = chanceOfNoLoss(was) <= significance
	return c
}

// chanceOfNoLoss returns how likely it is that no world has fewer values, if each draws one of the counts at random.
func chanceOfNoLoss(counts []int) float64 {
	chance, sorted := 1.0, slices.Sorted(slices.Values(counts))
	for _, count := range counts {
		smaller, _ := slices.BinarySearch(sorted, count)
		chance *= 1 - float64(smaller)/float64(len(counts))
	}
	return chance
}

// IsGrowth reports whether worlds have gained values in a way that chance does not explain.
func (c Change) IsGrowth() bool {
	if c.wouldLose && c.Fewer == 0 { // the known bug strikes as it did, so any gain is new
		return c.More > 0
	}
	// This is the sign test. Without a second bug, a world is as likely to have lost values as to have gained some.
	differing := c.More + c.Fewer
	chance, exactly := 0.0, math.Pow(0.5, float64(differing))
	for fewer := range c.Fewer + 1 {
		chance += exactly
		exactly *= float64(differing-fewer) / float64(fewer+1)
	}
	return chance <= significance
}
