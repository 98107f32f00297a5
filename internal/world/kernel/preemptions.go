package kernel

import "slices"

// Preemptions limit the turns that a world's strategy may put off, by preempting their goroutines, by
// letting others go first, or by making them late. All other turns come as soon as they can. So with
// the zero value each goroutine runs until it blocks, in the order in which they have become ready.
type Preemptions struct {
	// Turns has the ids of the turns that may be put off. The last one is the focus of a [Journal].
	Turns []uint64
	// Earlier says that all turns before the first of these may be put off too. Without Turns, that
	// gives the schedule of a world without Preemptions.
	Earlier bool
	// Room is how many turns [Preemptions.Made] can return.
	Room int

	run preemptions
}

// These two types are declared again in package runtime.

type preemptions struct {
	turns []uint64
	open  bool
	until uint64
	focus uint64
	made  []putOff
}

type putOff struct{ id, step uint64 }

func (p *Preemptions) prepare() *preemptions {
	p.run = preemptions{turns: slices.Sorted(slices.Values(p.Turns)), open: p.Earlier, made: make([]putOff, 0, p.Room)}
	if n := len(p.Turns); n > 0 {
		p.run.until, p.run.focus = p.Turns[0], p.Turns[n-1]
	}
	return &p.run
}

// Made yields the turns that the world has left to its strategy, each with the step in which it became
// due. The id of a turn follows from its goroutine's key, and from how many turns that has had.
func (p *Preemptions) Made(yield func(id, step uint64) bool) {
	for _, t := range p.run.made {
		if !yield(t.id, t.step) {
			return
		}
	}
}
