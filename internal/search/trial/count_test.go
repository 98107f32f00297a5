package trial

import (
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/runner/variations"
)

func TestPartialFixLeavesARarerFailure(t *testing.T) {
	before := plan.Rate{In: plan.Seeds, Fails: 1, Of: 3}
	for _, c := range []struct{ same, runs, fails, of int }{{2, 300, 2, 300}, {0, 100, 1, 100}, {90, 100, 1, 3}} {
		seeds := newTally(variations.Variation{ID: plan.Seeds})
		seeds.Same, seeds.Runs = c.same, c.runs
		trial := Trial{file: &kept{File: &plan.File{Rarity: []plan.Rate{before}}}, tallies: []*tally{seeds}}
		if got := trial.RateOfSeeds(); got.Fails != c.fails || got.Of != c.of {
			t.Errorf("%+v: the rate is %+v", c, got)
		}
	}
}
