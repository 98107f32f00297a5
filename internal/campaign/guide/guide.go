// Package guide chooses the worlds of terrella fuzz --guide, which is deprecated. It keeps a corpus
// of worlds that reached new code or new states, and makes variations of them.
package guide

import (
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/worker"
)

const (
	// warmUp is how many new seeds run before any world is varied. Unrelated worlds find shallow
	// bugs soonest.
	warmUp = 64
	// maxFeatures and maxEntries limit the memory for a test whose states are all different.
	maxFeatures = 1 << 20
	maxEntries  = 1024
)

// A Guide holds the corpus of one call of sim.Config.Test. Several goroutines may use it.
type Guide struct {
	mu           sync.Mutex
	random       *prng.Stream
	code, states corpus
	due          int // variations to make; each new seed adds one
}

// A corpus holds the worlds that were the first to reach a feature, oldest first.
type corpus struct {
	known   map[uint64]bool
	entries []*entry
}

type entry struct {
	origin  plan.Case
	faults  []faults.Fault // given or drawn; nil if they must not change
	steps   uint64
	elapsed time.Duration
}

// New returns a guide with an empty corpus.
func New(seed uint64, name string) *Guide {
	return &Guide{random: prng.Seed(seed).Name("guide").Name(name).Stream(), due: -warmUp}
}

// Seeded learns from the world of a new seed.
func (g *Guide) Seeded(a *worker.Answer) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.learn(plan.Plan{Seed: a.Seed}, a)
	if g.due < 0 || !g.empty() {
		g.due++
	}
}

// Varied learns from the world of a plan that Next returned.
func (g *Guide) Varied(p plan.Plan, a *worker.Answer) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.learn(p, a)
}

func (g *Guide) empty() bool { return len(g.code.entries)+len(g.states.entries) == 0 }

func (g *Guide) learn(p plan.Plan, a *worker.Answer) {
	r := a.Reached
	if r == nil {
		return
	}
	origin, err := p.Case()
	if err != nil {
		return
	}
	e := &entry{origin: origin, steps: a.Steps, elapsed: a.Elapsed}
	if list, err := faults.ParseAll(r.Faults); err == nil {
		e.faults = list
	}
	g.code.add(e, r.Code)
	g.states.add(e, r.States)
}

// add keeps a world if one of its features is new.
func (c *corpus) add(e *entry, features []uint64) {
	if c.known == nil {
		c.known = make(map[uint64]bool)
	}
	before := len(c.known)
	for _, f := range features {
		if len(c.known) < maxFeatures {
			c.known[f] = true
		}
	}
	if len(c.known) > before {
		c.entries = append(c.entries[max(len(c.entries)+1-maxEntries, 0):], e)
	}
}

// Next returns at most n variations. After the warm-up there is one for each new seed.
func (g *Guide) Next(n int) []plan.Plan {
	g.mu.Lock()
	defer g.mu.Unlock()
	var plans []plan.Plan
	for ; g.due > 0 && len(plans) < n; g.due-- {
		plans = append(plans, plan.PlanOf(g.pick().vary(g.random)))
	}
	return plans
}

// pick chooses a world to vary. It prefers states to code, and recent worlds, which got further.
func (g *Guide) pick() *entry {
	from := g.states.entries
	if len(from) == 0 || len(g.code.entries) > 0 && g.random.Chance(1, 3) {
		from = g.code.entries
	}
	recent := min(1<<g.random.IntN(3), len(from))
	if g.random.Chance(1, 3) {
		recent = len(from)
	}
	return from[len(from)-1-g.random.IntN(recent)]
}
