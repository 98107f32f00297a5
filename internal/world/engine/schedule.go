package engine

import (
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

func scheduleSeed(c plan.Case) uint64 {
	if c.Luck == 0 {
		return c.Seed
	}
	seed := prng.Seed(c.Seed).Name("luck").Num(c.Luck).Uint64()
	if prng.IsHolding(c.Seed) {
		return prng.Holding(seed)
	}
	return seed
}

// preemptionsOf returns nil unless the schedule of a case is minimized. The world lists up to so many turns.
func preemptionsOf(c plan.Case, listed int) *kernel.Preemptions {
	given := c.Preemptions()
	if given == nil {
		return nil
	}
	p := &kernel.Preemptions{Earlier: given.Earlier, Room: listed}
	for _, id := range given.Turns {
		p.Turns = append(p.Turns, uint64(id))
	}
	return p
}

// turnsPutOff returns the turns that a world has listed.
func turnsPutOff(p *kernel.Preemptions) (turns []plan.Turn) {
	if p == nil {
		return nil
	}
	for id, step := range p.Made {
		turns = append(turns, plan.Turn{ID: plan.Number(id), Step: step})
	}
	return turns
}
