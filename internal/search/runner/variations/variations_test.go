package variations

import (
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// A wrong fix often moves the goroutines of a race apart, and then only a world that holds one lets them meet.
func TestRaceIsAlsoTriedInWorldsThatHoldGoroutines(t *testing.T) {
	plain := plan.Case{Seed: 7}
	race := plain.WithPreemptions(plan.Preemptions{Turns: []plan.Number{1}})
	for want, c := range map[int]plan.Case{0: plain, 5: race} {
		holding := 0
		for number := range uint64(11) {
			if prng.IsHolding(Of(c, nil, 0).seed(number).Seed) {
				holding++
			}
		}
		if holding != want {
			t.Errorf("%d new seeds of %+v hold goroutines; want %d", holding, c, want)
		}
	}
}
