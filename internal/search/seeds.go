package search

import (
	"fmt"
	"iter"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// Seeds is the [Source] of the worlds that draw everything from their seeds.
type Seeds struct {
	// Key is what the seeds follow from; see prng.Worlds.
	Key   prng.Key
	Count int
}

// Case returns the case of the world with a number.
func (s *Seeds) Case(number uint64) plan.Case { return plan.Case{Seed: s.Key.Num(number).Uint64()} }

func (s *Seeds) Planned() int          { return s.Count }
func (s *Seeds) Position(i int) string { return fmt.Sprintf("%d of %d", i+1, s.Count) }

func (s *Seeds) Worlds(p pool.Pool) iter.Seq[*pool.Outcome] {
	tasks := make([]pool.Task, s.Count)
	for i := range tasks {
		tasks[i].Case = s.Case(uint64(i))
	}
	return p.Each(tasks)
}

// Rarity returns how many seeds it has taken to come to the world. It is zero unless a seed was drawn
// for it.
func (w World) Rarity() plan.Rate {
	if _, drawn := w.Source.(*Seeds); !drawn {
		return plan.Rate{}
	}
	return FoundAfter(w.Index + 1)
}

// FoundAfter returns the rarity of a failure that the last of so many seeds has shown.
func FoundAfter(seeds int) plan.Rate {
	return plan.Rate{In: plan.Seeds, Fails: min(seeds, 1), Of: seeds}
}

// One is the [Source] of a single case that somebody has chosen.
type One plan.Case

func (One) Planned() int        { return 1 }
func (One) Position(int) string { return "1 of 1" }

func (c One) Worlds(p pool.Pool) iter.Seq[*pool.Outcome] {
	return p.Each([]pool.Task{{Case: plan.Case(c)}})
}
