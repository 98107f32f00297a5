// Package pool runs worlds: a [Task] goes in, and an [Outcome] comes out. Whoever uses a [Pool] does
// not know whether they run in this process, in one [Worker] or in several [Workers].
package pool

import "iter"

// A Pool runs the worlds of one test.
type Pool interface {
	// Each yields the outcomes of some tasks in their order. It ends early if the pool is stopped.
	Each([]Task) iter.Seq[*Outcome]
}

// Run runs one world in a pool. It returns nil if the pool has been stopped.
func Run(p Pool, t Task) *Outcome {
	for o := range p.Each([]Task{t}) {
		return o
	}
	return nil
}

// Batch is a [Pool] that gives all tasks to a function.
type Batch func([]Task) iter.Seq[*Outcome]

// Each implements [Pool].
func (run Batch) Each(tasks []Task) iter.Seq[*Outcome] { return run(tasks) }

// Serial is a [Pool] that calls a function for one task after the other, until that returns nil.
type Serial func(Task) *Outcome

// Each implements [Pool].
func (run Serial) Each(tasks []Task) iter.Seq[*Outcome] {
	return func(yield func(*Outcome) bool) {
		for _, t := range tasks {
			o := run(t)
			if o == nil || !yield(o) {
				return
			}
		}
	}
}
