// Package search has the parts of which go test, terrella verify and campaigns make their searches.
//
// A search takes cases from its sources, runs them in a pool, and sends the failures through a pipeline:
//
//   - A [Source] decides which worlds run. There are [Seeds], the sweeps of package sweep, and the saved
//     failures of a test.
//   - A pool.Pool decides where they run.
//   - [Known] takes known bugs out of a world, and decides which failures are worth the pipeline. The others
//     are only counted.
//
// The pipeline needs the test's binary, so it is in package runner/pipeline, and a campaign asks a
// worker for it.
package search

import (
	"iter"

	"github.com/terrella-go/terrella/internal/search/pool"
)

// A Source yields the worlds of one kind. It runs them itself, because it may choose a case by what
// has come of the earlier ones.
type Source interface {
	// Worlds is called once. The outcomes don't depend on how many worlds the pool runs at a time.
	Worlds(pool.Pool) iter.Seq[*pool.Outcome]
	// Planned returns how many worlds the source has, as far as it knows by now.
	Planned() int
	// Position says in a report which of the worlds the i-th is, such as "7 of 32".
	Position(i int) string
}

// A World is an outcome that knows where it has come from.
type World struct {
	*pool.Outcome
	Source Source
	Index  int // among the worlds of its source, from 0
}

// Position says in a report which world it is.
func (w World) Position() string { return w.Source.Position(w.Index) }

// Sources run one after the other.
type Sources []Source

// Worlds yields the worlds of all sources.
func (all Sources) Worlds(p pool.Pool) iter.Seq[World] {
	return func(yield func(World) bool) {
		for _, s := range all {
			i := 0
			for o := range s.Worlds(p) {
				if !yield(World{o, s, i}) {
					return
				}
				i++
			}
		}
	}
}

// Planned returns how many worlds all sources have, as far as they know by now.
func (all Sources) Planned() (sum int) {
	for _, s := range all {
		sum += s.Planned()
	}
	return sum
}
