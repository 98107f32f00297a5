package plan

import "slices"

// Preemptions are what is left of a schedule after minimizing: the turns of goroutines that the scheduler
// may still put off. Apart from those, each goroutine runs until it blocks.
type Preemptions struct {
	// Turns has their ids, in the order of the run. The failure goes away without the last one.
	Turns []Number `json:"turns"`
	// Earlier says that the scheduler may also put off all turns before the first of these.
	Earlier bool `json:"earlier,omitempty"`
}

// A narrowed schedule has the preemptions of one seed and one Luck. They mean nothing in another
// schedule, so a variation of a case loses them without having to know of them.
type narrowed struct {
	Preemptions
	Seed, Luck uint64
}

// WithPreemptions returns the case with only some preemptions of its schedule.
func (c Case) WithPreemptions(p Preemptions) Case {
	c.Narrowed = &narrowed{p, c.Seed, c.Luck}
	return c
}

// Preemptions returns nil unless the schedule of a case is minimized.
func (c Case) Preemptions() *Preemptions {
	if n := c.Narrowed; n != nil && n.Seed == c.Seed && n.Luck == c.Luck && !c.FIFO {
		return &n.Preemptions
	}
	return nil
}

// WithoutLast returns the preemptions of the twin.
func (p Preemptions) WithoutLast() Preemptions {
	turns := slices.Clip(p.Turns[:max(len(p.Turns)-1, 0)])
	return Preemptions{Turns: turns, Earlier: p.Earlier && len(turns) > 0}
}

// A Turn is one that the scheduler could put off, and the step in which it became due.
type Turn struct {
	ID   Number `json:"id"`
	Step uint64 `json:"step"`
}
