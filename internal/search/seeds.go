package search

import (
	"fmt"
	"iter"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// Seeds is the [Source] of the worlds that draw everything from their seeds.
type Seeds struct {
	// Key is what the seeds follow from; see prng.Worlds.
	Key   prng.Key
	Count int
	// Mixed has every other seed after the first ones hold goroutines, as a campaign wants it; see
	// prng.Holding. A test that asks for a number of worlds has to keep the worlds that it had.
	Mixed bool

	cost   time.Duration // of the worlds so far
	halted int           // how many of them an accepted failure has ended
}

// FirstSeeds is how many seeds a test has at least, unless it says otherwise.
const FirstSeeds = 32

// Case returns the case of the world with a number.
func (s *Seeds) Case(number uint64) plan.Case {
	seed := s.Key.Num(number).Uint64()
	if s.Mixed && number >= FirstSeeds && number%2 == 0 {
		seed = prng.Holding(seed)
	}
	return plan.Case{Seed: seed}
}

func (s *Seeds) Planned() int          { return s.Count }
func (s *Seeds) Position(i int) string { return fmt.Sprintf("%d of %d", i+1, s.Count) }

func (s *Seeds) Worlds(p pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		for o := range p.Each(s.tasks(0, s.Count)) {
			s.cost += costOf(o)
			if o.Halted {
				s.halted++
			}
			if !yield(o) {
				return
			}
		}
	}
}

func (s *Seeds) tasks(first, count int) []pool.Task {
	tasks := make([]pool.Task, count)
	for i := range tasks {
		tasks[i].Case = s.Case(uint64(first + i))
	}
	return tasks
}

// costOf returns what a world takes from a budget. Faults and the init functions of processes take few
// steps, but they are most of the work when a small program is in a long storm.
func costOf(o *pool.Outcome) time.Duration {
	const faultCost, processCost = 10 * time.Microsecond, 100 * time.Microsecond
	// The cost of a step includes what an ordinary program computes in it, but not the hash of a password.
	cost := max(o.Cost(), o.Computation()) + time.Duration(o.Processes)*processCost
	for _, count := range o.Faults {
		cost += time.Duration(count) * faultCost
	}
	if o.Failure != nil { // if the search goes on, it may have had to minimize that
		const runsToMinimize = 100
		return runsToMinimize * cost
	}
	if o.AvoidedFile() {
		const runsToSubtract = 5
		return runsToSubtract * cost
	}
	return cost
}

// ExtraSeeds is the [Source] that goes on after some [Seeds], until all of them together have used a budget.
// The budget is counted in steps, so their number is the same on every machine.
//
// All of them hold goroutines. Other worlds delay goroutines at random instead, and in thousands of those
// the delays would add up to any tight timeout of a correct program.
type ExtraSeeds struct {
	After  *Seeds
	Budget time.Duration
	// Overhead is added to the cost of each world.
	Overhead time.Duration
	// Allowed is asked before each world, and is given the part of the budget that these seeds have used.
	Allowed func(done float64) bool

	planned, ran int
}

func (s *ExtraSeeds) Planned() int { return s.planned }

func (s *ExtraSeeds) Position(i int) string {
	return fmt.Sprintf("%d of %d", s.After.Count+i+1, s.After.Count+s.planned)
}

func (s *ExtraSeeds) Worlds(p pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		first := time.Duration(s.After.Count)
		mean := s.After.cost/first + s.Overhead
		left := s.Budget - first*mean
		if left < mean || !s.Allowed(0) {
			return
		}
		s.planned = int(left / mean)
		var used time.Duration
		for o := range p.Each(holding(s.After.tasks(s.After.Count, s.planned))) {
			s.ran++
			used += costOf(o) + s.Overhead
			if !yield(o) || used >= left || !s.Allowed(float64(used)/float64(s.Budget)) {
				return
			}
		}
	}
}

func holding(tasks []pool.Task) []pool.Task {
	for i := range tasks {
		tasks[i].Seed = prng.Holding(tasks[i].Seed)
	}
	return tasks
}

// SpareSeeds is the [Source] that replaces those of some [Seeds] that an accepted failure has ended early. Without it,
// a frequent known bug would leave few worlds in which another one could show.
type SpareSeeds struct {
	After *Seeds
}

// firstSpare is a number of a world that the other sources don't reach.
const firstSpare = 1 << 30

// Planned is zero if no world is complete, since further ones would hardly be.
func (s *SpareSeeds) Planned() int {
	if s.After.halted == s.After.Count {
		return 0
	}
	return s.After.halted
}

func (s *SpareSeeds) Position(i int) string { return fmt.Sprintf("spare seed %d", i+1) }

func (s *SpareSeeds) Worlds(p pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		end := firstSpare + (results.CompleteShare-1)*s.After.Count
		for next, missing := firstSpare, s.Planned(); missing > 0 && next < end; {
			tasks := s.After.tasks(next, min(missing, end-next))
			next += len(tasks)
			for o := range p.Each(tasks) {
				if !o.Halted {
					missing--
				}
				if !yield(o) {
					return
				}
			}
		}
	}
}

// FurtherSeeds is the [Source] that goes on where a test would end. An update of a baseline learns from them what later
// runs may meet, whose budget may last for more worlds, or whose edits may have moved the faults.
//
// A baseline fits the worlds from which it was made, so only fresh ones show whether it is complete. These seeds end
// once a whole stretch of them has added nothing to it.
type FurtherSeeds struct {
	After *Seeds
	// Extra is nil if the test has a fixed number of seeds.
	Extra *ExtraSeeds
	// Needed is how many of these seeds it has taken to find all that the baseline lists. It may grow while they run.
	Needed *int
}

const (
	// minFurtherSeeds gives a test with few seeds enough evidence too.
	minFurtherSeeds = 2 * FirstSeeds
	// maxStretches ends the update for a bug that keeps showing new causes.
	maxStretches = 4
)

// first returns the number of the first world.
func (s *FurtherSeeds) first() int {
	if s.Extra == nil {
		return s.After.Count
	}
	return s.After.Count + s.Extra.ran
}

// stretch returns how many seeds in a row have to add nothing.
func (s *FurtherSeeds) stretch() int { return max(s.first(), minFurtherSeeds) }

func (s *FurtherSeeds) Planned() int { return min(*s.Needed+s.stretch(), maxStretches*s.stretch()) }

// IsSettled reports whether these seeds have ended because they added nothing, and not at their limit.
func (s *FurtherSeeds) IsSettled() bool { return s.Planned() == *s.Needed+s.stretch() }

func (s *FurtherSeeds) Position(i int) string {
	return fmt.Sprintf("%d of %d", s.first()+i+1, s.first()+s.Planned())
}

func (s *FurtherSeeds) Worlds(p pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		for ran := 0; ran < s.Planned(); {
			tasks := s.After.tasks(s.first()+ran, s.Planned()-ran)
			if s.Extra != nil {
				tasks = holding(tasks)
			}
			ran += len(tasks)
			for o := range p.Each(tasks) {
				if !yield(o) {
					return
				}
			}
		}
	}
}

// Rarity returns how many seeds it has taken to come to the world. It is zero unless a seed was drawn
// for it.
func (w World) Rarity() plan.Rate {
	switch s := w.Source.(type) {
	case *Seeds:
		return FoundAfter(w.Index + 1)
	case *ExtraSeeds:
		return FoundAfter(s.After.Count + w.Index + 1)
	case *SpareSeeds:
		return FoundAfter(s.After.Count + w.Index + 1)
	case *FurtherSeeds:
		return FoundAfter(s.first() + w.Index + 1)
	}
	return plan.Rate{}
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
