package concurrency

import (
	"math"
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// BenchmarkHolds reports how many worlds with holding seeds a bug needs, as BenchmarkStrategies does
// for plain seeds.
func BenchmarkHolds(b *testing.B) {
	const worlds = 3000
	for b.Loop() {
		var logs float64
		for _, bug := range All() {
			failed := failingFrom(prng.Holding(0), bug, kernel.Random, worlds)
			logs -= math.Log(max(failed, 1.0/worlds))
		}
		b.ReportMetric(math.Exp(logs/float64(len(All()))), "worlds/bug")
	}
}

func TestRepairedFormsSurviveHolds(t *testing.T) {
	for _, bug := range All() {
		repaired := Bug{Run: func(bool) error { return bug.Run(false) }}
		if failed := failingFrom(prng.Holding(0), repaired, kernel.Random, 50); failed > 0 {
			t.Errorf("%s: %.0f %% of the worlds fail", bug.Name, 100*failed)
		}
	}
}
