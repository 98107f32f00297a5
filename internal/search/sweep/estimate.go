package sweep

import "github.com/terrella-go/terrella/internal/failure/results"

// A sweep learns of most of its worlds from its baselines. So it expects each baseline that is still waiting to lead to
// as many worlds as the earlier ones did.

// yields has that count for the baselines of each purpose.
type yields map[results.Purpose]*baselineYield

type baselineYield struct{ planned, ran, worlds int }

func (y yields) of(purpose results.Purpose) *baselineYield {
	if y[purpose] == nil {
		y[purpose] = new(baselineYield)
	}
	return y[purpose]
}

// extrapolate returns how many worlds there will probably be, given the number that are known so far.
func (r *requestPlan) extrapolate(known int) int {
	if len(r.pairHasBegun) > 0 {
		return r.extrapolatePairs(known)
	}
	var all baselineYield
	for _, y := range r.yields {
		all.ran, all.worlds = all.ran+y.ran, all.worlds+y.worlds
	}
	for _, y := range r.yields {
		like := y
		if y.ran == 0 {
			like = &all
		}
		known += max(y.planned-y.ran, 0) * like.worlds / max(like.ran, 1)
	}
	return known
}

// extrapolatePairs is for existing tests, in which one baseline of a pair leads to the next.
func (r *requestPlan) extrapolatePairs(known int) int {
	begun := 0
	for _, hasBegun := range r.pairHasBegun {
		if hasBegun {
			begun++
		}
	}
	if begun == 0 {
		return known
	}
	waiting := len(r.pairHasBegun) - begun
	return (known - waiting) * len(r.pairHasBegun) / begun
}
