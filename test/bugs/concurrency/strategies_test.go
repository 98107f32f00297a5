package concurrency

import (
	"math"
	"testing"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// BenchmarkStrategies compares the default mix of strategies with each of its parts. It reports the
// worlds that a bug needs (the geometric mean), and how many bugs 32 and 1,000 worlds are expected to
// miss.
//
//	go test -C test -run xxx -bench Strategies -benchtime 1x ./bugs/concurrency
func BenchmarkStrategies(b *testing.B) {
	const worlds = 3000
	for s := kernel.Random; s <= kernel.RandomWalk; s++ {
		b.Run(s.String(), func(b *testing.B) {
			for b.Loop() {
				var logs, soon, late float64
				for _, bug := range All() {
					p := failing(bug, s, worlds)
					logs -= math.Log(max(p, 1.0/worlds))
					soon += math.Pow(1-p, 32)
					late += math.Pow(1-p, 1000)
				}
				b.ReportMetric(math.Exp(logs/float64(len(All()))), "worlds/bug")
				b.ReportMetric(soon, "missed-by-32")
				b.ReportMetric(late, "missed-by-1000")
			}
		})
	}
}

// Each strategy of the mix has a bug that it finds at least 1.5 times as often as POS does.
func TestEachStrategyEarnsItsPlace(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it searches each bug with each strategy")
	}
	for _, c := range []struct {
		strategy kernel.Strategy
		run      func(mistake bool) error
	}{
		{kernel.PCT, markedLate},
		{kernel.FewPreemptions, wrappedNumber},
		{kernel.FewPreemptions, rollback},
		{kernel.RoundRobin, twoBuffers},
		{kernel.RandomWalk, bothLast},
	} {
		bug := Bug{Run: c.run}
		got, pos := failing(bug, c.strategy, 5000), failing(bug, kernel.POS, 5000)
		t.Logf("%v: %.1f %% of the worlds fail; POS: %.1f %%", c.strategy, 100*got, 100*pos)
		if got <= 1.5*pos {
			t.Errorf("%v is hardly better", c.strategy)
		}
	}
}

// failing returns the share of worlds in which a bug shows.
func failing(bug Bug, s kernel.Strategy, worlds uint64) float64 {
	return failingFrom(0, bug, s, worlds)
}

// failingFrom is failing for the seeds from the first one on.
func failingFrom(first uint64, bug Bug, s kernel.Strategy, worlds uint64) float64 {
	failed := worlds
	c := kernel.Config{Strategy: s, Work: true, MaxSteps: 100_000, OnPanic: func(any) { kernel.Stop() }}
	for c.Seed = first; c.Seed < first+worlds; c.Seed++ {
		kernel.Run(c, func() {
			err := bug.Run(true)
			kernel.WaitIdle()
			if err == nil && kernel.Group(0).Size() == 1 {
				failed--
			}
		})
	}
	return float64(failed) / float64(worlds)
}
