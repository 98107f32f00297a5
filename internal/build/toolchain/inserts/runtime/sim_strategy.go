//go:build ignore

package runtime

// A simStrategy decides when goroutines yield, and where they stand in the queue. Package
// internal/world/kernel draws one for each world. Keep in sync with it.
type simStrategy struct {
	spread     uint32 // scheduling points between yields are uniform over [0, spread)
	longSpread uint32 // the same after simShort turns
	order      simOrder
	passOn     bool // a goroutine that yields waits until another of its group has run
	burst      bool // a goroutine that starts others keeps its turn, so that they begin together

	// For simByRank.
	drops  uint8 // a goroutine drops in one of 2^n turns; each draws its n from [1, drops]
	single bool  // after a drop, nobody of the group drops by chance until that goroutine has run
	nested bool  // a goroutine that holds a lock may drop before it takes another
}

// A simOrder is a way to sort the queue.
type simOrder uint8

const (
	simByChance  simOrder = iota // a random priority for each turn
	simByArrival                 // first in, first out
	simByRank                    // a random priority for each goroutine
	simBySpeed                   // a random speed for each goroutine
)

// simChanceBits is how many low bits of a priority are random in each order. They decide who is late.
const simChanceBits = 16

// priority returns the place of gp in the queue, given a random number for its next turn. The
// smallest runs first. In each order, two goroutines keep their relative places when an unrelated
// one comes or goes.
func (w *simWorld) priority(gp *g, chance uint64) uint64 {
	s := &gp.sim
	var place uint64
	switch w.strategy.order {
	case simByArrival:
		place = w.order - 1 // gp is the latest
	case simByRank:
		place = w.rank(s, chance)
	case simBySpeed:
		// The slowest goroutines wait 128 times as long for a turn as the fastest.
		w.walked = max(w.walked, w.picked>>simChanceBits)
		place = w.walked + (1+chance>>56)<<(simMix(s.key^w.luck)%8)
	}
	return place<<simChanceBits | chance&(1<<simChanceBits-1)
}

// rank returns a place that a goroutine keeps over many turns. Now and then it drops behind all
// others. It stays there until the world has been at rest, and then gets a new rank.
func (w *simWorld) rank(s *simG, chance uint64) uint64 {
	const behind = 1 << 32
	grp := &w.groups[s.group]
	if grp.calm--; grp.calm < 0 || grp.stopped == s.num {
		grp.calm = 0
	}
	bits := 1 + simMix(^s.key^w.luck)>>32*uint64(w.strategy.drops)>>32
	if s.nests || s.epoch > 0 && grp.calm == 0 && chance>>(64-bits) == 0 {
		s.nests = false
		s.drops++
		s.dropped = w.order
		if w.strategy.single {
			grp.stopped, grp.calm = s.num, simCalm
		}
	}
	if s.dropped > w.rested {
		return behind + s.dropped
	}
	return simMix(s.key^w.luck+uint64(s.drops)) % behind
}

// simCalm is for how many turns of its group a single goroutine is stopped at most. The others may
// be waiting for it in a loop.
const simCalm = 1000

// simNesting is called before the scheduling point at which gp, which holds a lock, takes another.
// A deadlock needs others to run right there, perhaps for long (Joshi and others, PLDI 2009).
func simNesting(gp *g) {
	s := &gp.sim
	if w := simWorldOf(gp); w != nil && w.strategy.nested && s.hold == 0 && simMix(s.rand+uint64(s.points))%2 == 0 {
		s.points, s.nests = 0, true
	}
}

// simBurst is how many scheduling points may lie between two go statements of a burst.
const simBurst = 3
