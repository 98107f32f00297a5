package kernel

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// A Strategy decides who runs next, and where goroutines lose their turn.
type Strategy uint8

const (
	// Random draws one of the strategies after FIFO for each world.
	Random Strategy = iota
	// FIFO runs goroutines in the order in which they became able to run, and has them
	// yield only where they wait. It is the schedule without noise.
	FIFO
	// POS gives each goroutine a random priority for each turn (partial order sampling: Yuan, Yang
	// and Gu, CAV 2018).
	POS
	// PCT gives each goroutine a priority that lasts, and now and then drops one behind all others
	// (Burckhardt and others, ASPLOS 2010). The paper spreads the drops over a run of known length.
	// Here each goroutine draws how often it drops.
	PCT
	// FewPreemptions stops one goroutine of a group at a time, and lets the others run until they wait
	// (after Musuvathi and Qadeer, PLDI 2007).
	FewPreemptions
	// RoundRobin starts goroutines together and keeps them in step.
	RoundRobin
	// RandomWalk gives each goroutine a speed, so that short and long tasks can meet anywhere. SURW
	// (Zhao and others, ASPLOS 2025) takes the speeds from an earlier run. Here they are drawn, so
	// that a world follows from its seed alone.
	RandomWalk
)

// String returns the strategy's name in reports and files.
func (s Strategy) String() string {
	names := [...]string{"random", "fifo", "pos", "pct", "few-preemptions", "round-robin", "random-walk"}
	if int(s) < len(names) {
		return names[s]
	}
	return fmt.Sprintf("Strategy(%d)", uint8(s))
}

// of returns the strategy of one world. BenchmarkStrategies in test/bugs/concurrency measures
// the mix against its parts.
func (s Strategy) of(seed uint64) Strategy {
	if s != Random {
		return s
	}
	return draw(seed, "strategy",
		POS, POS, POS, POS, POS, POS, POS, PCT, PCT, PCT,
		FewPreemptions, FewPreemptions, FewPreemptions, RandomWalk, RandomWalk, RoundRobin)
}

// tune draws what the runtime needs to follow s in one world.
func (s Strategy) tune(seed uint64) strategy {
	// Short programs show their bugs when each scheduling point may end a turn. Long ones need
	// longer turns to get anywhere.
	t := strategy{spread: 1, longSpread: draw[uint32](seed, "long spread", 8, 8, 12, 16, 24, 32, 64, 128)}
	switch s {
	case FIFO:
		t.order = byArrival
	case POS:
		t.order = byChance
		t.spread = draw[uint32](seed, "spread", 1, 1, 1, 1, 1, 2, 3, 6)
		t.passOn = t.spread > 1 // where yields are rare, each should be a switch
	case PCT:
		t.order, t.nested = byRank, true
		t.drops = draw[uint8](seed, "drops", 2, 3, 12)
	case FewPreemptions:
		t.order, t.nested, t.single = byRank, true, true
		t.drops = draw[uint8](seed, "drops", 3, 6)
		t.burst = draw(seed, "burst", false, true)
	case RoundRobin:
		t.order, t.burst = byArrival, true
		t.spread = draw[uint32](seed, "spread", 1, 1, 2)
	case RandomWalk:
		t.order = bySpeed
	}
	return t
}

// draw returns one of some values. The choice follows from a world's seed and the name of what is drawn.
func draw[T any](seed uint64, what string, values ...T) T {
	return values[prng.Seed(seed).Name(what).Uint64()%uint64(len(values))]
}
