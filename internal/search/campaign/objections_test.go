package campaign

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
)

func TestFindingsThatNoWorldShows(t *testing.T) {
	objects := func(c *Config, _ *run) { c.Objects = true }
	var got []string
	for _, b := range start(t, 32, objects, "TestPasses", "TestSometimes", "TestCalmStorm").Found().Buckets() {
		got = append(got, b.Smallest[0].Test+": "+b.Smallest[0].Property)
	}
	want := []string{"TestCalmStorm: no fault", "TestSometimes: time runs backwards"}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("found %q; want %q", got, want)
	}
}

func TestPassesOfWrongSnapshotsAreRepeated(t *testing.T) {
	c, test := new(Campaign), new(target)
	passed := func(seed uint64, fromSnapshot bool) *world {
		o := &pool.Outcome{Case: plan.Case{Seed: seed}}
		o.FromSnapshot = fromSnapshot
		return &world{Outcome: o}
	}
	var repeated []uint64
	run := func(task pool.Task) *pool.Outcome {
		repeated = append(repeated, task.Seed)
		o := &pool.Outcome{Case: task.Case}
		if task.Seed == 3 {
			o.Failure = &results.Failure{Property: "an order is lost"}
		}
		return o
	}
	if c.recheck(test, []*world{passed(1, true), passed(2, false), passed(3, true)}, run); repeated != nil {
		t.Fatalf("the seeds %v are repeated although no snapshot was wrong", repeated)
	}
	test.branchDiffered.Store(true)
	if c.recheck(test, nil, func(pool.Task) *pool.Outcome { return nil }); !test.hasDoubts() {
		t.Fatal("the test has a verdict although no time was left to repeat its worlds")
	}
	failing := c.recheck(test, nil, run)
	slices.Sort(repeated)
	if !slices.Equal(repeated, []uint64{1, 3}) || len(failing) != 1 || test.hasDoubts() {
		t.Errorf("the seeds %v are repeated, and %d fail; want 1 and 3, of which one fails", repeated, len(failing))
	}
}
