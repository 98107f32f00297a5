package search

import (
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// extraAfter returns the seeds of a test whose n-th world takes some steps.
func extraAfter(steps func(n int) uint64, allowed bool) (all []World) {
	first := &Seeds{Key: prng.Worlds(0, "TestIt"), Count: FirstSeeds}
	extra := &ExtraSeeds{After: first, Budget: time.Second, Allowed: func(float64) bool { return allowed }}
	run := func(t pool.Task) *pool.Outcome {
		return &pool.Outcome{Case: t.Case, Outcome: results.Outcome{Steps: steps(len(all))}}
	}
	for w := range (Sources{first, extra}).Worlds(pool.Serial(run)) {
		all = append(all, w)
	}
	return all
}

func TestExtraSeedsUseTheBudget(t *testing.T) {
	const twoMilliseconds, tenSeconds = 1200, 7_000_000 // in steps
	for name, c := range map[string]struct {
		steps   func(int) uint64
		allowed bool
		want    int
	}{
		"cheap worlds":        {func(int) uint64 { return twoMilliseconds }, true, 500},
		"costly worlds":       {func(int) uint64 { return tenSeconds }, true, FirstSeeds},
		"later costly worlds": {func(n int) uint64 { return uint64(n/40) * tenSeconds }, true, 41},
		"a test that counts":  {func(int) uint64 { return twoMilliseconds }, false, FirstSeeds},
	} {
		all := extraAfter(c.steps, c.allowed)
		if last := all[len(all)-1]; len(all) != c.want || last.Rarity().Of != c.want {
			t.Errorf("%s: %d seeds, and the last has the rarity %v; want %d", name, len(all), last.Rarity(), c.want)
		}
	}
}

func TestOnlyExtraSeedsHoldGoroutines(t *testing.T) {
	key := prng.Worlds(0, "TestIt")
	for n, w := range extraAfter(func(int) uint64 { return 1000 }, true) {
		want := key.Num(uint64(n)).Uint64()
		if asked := (&Seeds{Key: key}).Case(uint64(n)); asked.Seed != want {
			t.Fatalf("a test that sets its number of worlds has another seed for world %d", n)
		}
		if n >= FirstSeeds {
			want = prng.Holding(want)
		}
		if w.Case.Seed != want {
			t.Fatalf("world %d has the seed %#x; want %#x", n, w.Case.Seed, want)
		}
	}
}

func TestBudgetCountsWhatTakesFewSteps(t *testing.T) {
	empty := costOf(new(pool.Outcome))
	for name, o := range map[string]results.Outcome{
		"40 restarts": {Processes: 40},
		"500 faults":  {Faults: map[string]int{"jump": 200, "delay": 300}},
		"a long hash": {Computed: 100_000_000},
	} {
		if cost := costOf(&pool.Outcome{Outcome: o}); cost < 10*empty {
			t.Errorf("a world with %s costs %v, and an empty one %v; want ten times as much", name, cost, empty)
		}
	}
}

func TestFurtherSeedsIncludeThoseOfALargerBudget(t *testing.T) {
	run := pool.Serial(func(t pool.Task) *pool.Outcome {
		return &pool.Outcome{Case: t.Case, Outcome: results.Outcome{Steps: 12_000}}
	})
	seedsOf := func(budget time.Duration, goesFurther bool) (seeds []uint64) {
		first := &Seeds{Key: prng.Worlds(0, "TestIt"), Count: FirstSeeds}
		extra := &ExtraSeeds{After: first, Budget: budget, Allowed: func(float64) bool { return true }}
		sources := Sources{first, extra}
		if goesFurther {
			sources = append(sources, &FurtherSeeds{After: first, Extra: extra, Needed: new(0)})
		}
		for w := range sources.Worlds(run) {
			seeds = append(seeds, w.Case.Seed)
		}
		return seeds
	}
	for _, budget := range []time.Duration{time.Second / 2, time.Second, 4 * time.Second} {
		update, plain := seedsOf(budget, true), seedsOf(budget*3/2, false)
		if len(update) < len(plain) || !slices.Equal(update[:len(plain)], plain) {
			t.Errorf("with %v, the %d seeds don't begin with the %d of a larger budget", budget, len(update), len(plain))
		}
	}
}

func TestFurtherSeedsEndAfterAStretchThatAddsNothing(t *testing.T) {
	for name, c := range map[string]struct {
		adds      func(index int) bool
		worlds    int
		isSettled bool
	}{
		"none adds anything":              {func(int) bool { return false }, 64, true},
		"each adds just before the end":   {func(i int) bool { return i == 63 || i == 127 }, 192, true},
		"the next would add one too late": {func(i int) bool { return i == 9 || i == 74 }, 74, true},
		"they keep adding":                {func(i int) bool { return i%20 == 0 }, 256, false},
	} {
		first := &Seeds{Key: prng.Worlds(0, "TestIt"), Count: FirstSeeds}
		further, seeds := &FurtherSeeds{After: first, Needed: new(0)}, make(map[uint64]bool)
		run := pool.Serial(func(t pool.Task) *pool.Outcome { return &pool.Outcome{Case: t.Case} })
		for w := range (Sources{further}).Worlds(run) {
			seeds[w.Case.Seed] = true
			if c.adds(w.Index) {
				*further.Needed = w.Index + 1
			}
		}
		if len(seeds) != c.worlds || further.IsSettled() != c.isSettled {
			t.Errorf("%s: %d seeds have run, settled: %t; want %d and %t",
				name, len(seeds), further.IsSettled(), c.worlds, c.isSettled)
		}
	}
}

func TestSpareSeedsReplaceHaltedWorlds(t *testing.T) {
	for name, c := range map[string]struct {
		isComplete       func(n int) bool
		worlds, complete int
	}{
		"none is halted":                {func(int) bool { return true }, 32, 32},
		"one in four is complete":       {func(n int) bool { return n%4 == 3 }, 128, 32},
		"none is complete":              {func(int) bool { return false }, 32, 0},
		"only early ones were complete": {func(n int) bool { return n < 8 }, 320, 8},
	} {
		first := &Seeds{Key: prng.Worlds(0, "TestIt"), Count: FirstSeeds}
		seeds, complete := make(map[uint64]bool), 0
		run := func(t pool.Task) *pool.Outcome {
			return &pool.Outcome{Case: t.Case, Outcome: results.Outcome{Halted: !c.isComplete(len(seeds))}}
		}
		for w := range (Sources{first, &SpareSeeds{After: first}}).Worlds(pool.Serial(run)) {
			seeds[w.Case.Seed] = true
			if !w.Halted {
				complete++
			}
		}
		if len(seeds) != c.worlds || complete != c.complete {
			t.Errorf("%s: %d of %d seeds are complete; want %d of %d", name, complete, len(seeds), c.complete, c.worlds)
		}
	}
}
