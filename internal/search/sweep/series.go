package sweep

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// A Series is an endless row of sweeps of one test, each with another seed. Its steps have numbers,
// and can be taken in any order, by any number of goroutines and machines. Each of those only has to
// run the baseline of a sweep for itself.
//
// A complete sweep of a large system takes hours, and sees only the states of one seed. So every
// other step belongs to a brief sweep, which tries only the first few faults before it turns to the
// next seed.
//
// All complete sweeps have as many steps as the first. From the second on, a world that has come to
// new sites is followed by one with a second fault at one of them.
type Series struct {
	// Key decides the seeds and the second faults.
	Key prng.Key

	mu    sync.Mutex
	bases map[sweepID]*base
}

type sweepID struct {
	brief  bool
	number uint64
}

// A base is the fault-free world from which a sweep starts, with the faults that can be added to it.
type base struct {
	worlds     []*pool.Outcome // the last is the baseline, unless none has passed
	sites      []*target
	injections []*injection
	operations []plan.Op
	known      map[string]bool // see requestPlan
}

const (
	// briefSteps is how many a brief sweep has. No other has fewer, since a later seed may reach more
	// sites than the first.
	briefSteps = 32
	// maxSeeds is how many a sweep tries until the baseline of one passes.
	maxSeeds = 4
	// keptBases is how many are remembered, apart from the first.
	keptBases = 4
)

// Step runs the worlds of a step, and returns those that count. Most steps have one.
func (s *Series) Step(n uint64, p pool.Pool) []*pool.Outcome {
	first := s.base(sweepID{}, p)
	if first == nil || n > 0 && first.injections == nil {
		return nil
	}
	id, steps := sweepID{brief: n%2 == 1}, uint64(briefSteps)
	if !id.brief {
		steps = max(steps, uint64(len(first.injections))+1)
	}
	id.number = n / 2 / steps
	b, i := s.base(id, p), n/2%steps
	switch {
	case b == nil || i > uint64(len(b.injections)):
		return nil
	case i == 0:
		return b.worlds
	case !id.brief: // if there are more faults than steps, each sweep leaves out others
		i += id.number * (steps - 1)
	}
	in := b.injections[(i-1)%uint64(len(b.injections))]
	worlds := slices.Collect(inject(p, []*injection{in}, b.operations, b.sites))
	if worlds == nil {
		return nil
	}
	second := injections(discover(worlds[0], 2, nil))
	if in.scenario != nil {
		second = secondFaults(in, worlds[0], b.known)
	}
	if id.brief || id.number == 0 && in.scenario == nil || second == nil {
		return worlds
	}
	in = second[s.Key.Name("second").Num(n).Stream().IntN(len(second))]
	return slices.AppendSeq(worlds, inject(p, []*injection{in}, nil, slices.Concat(b.sites, in.sites)))
}

// base returns the base of a sweep, or nil if the pool has been stopped.
func (s *Series) base(id sweepID, p pool.Pool) *base {
	s.mu.Lock()
	b := s.bases[id]
	s.mu.Unlock()
	if b != nil {
		return b
	}
	b, key := new(base), s.Key.Name(fmt.Sprint(id.brief)).Num(id.number)
	for try := range uint64(maxSeeds) {
		o := runBaseline(p, plan.Case{Seed: key.Num(try).Uint64()})
		if o == nil {
			return nil
		}
		b.worlds = append(b.worlds, o)
		if o.Serial != nil && !id.brief {
			if !b.planScenarios(p, o.Case.Seed, o.Serial.Scenarios) {
				return nil
			}
			break
		}
		if o.Passed() && o.Skipped == "" {
			b.sites, b.operations = discover(o, 1, nil), thinnable(o, 0)
			key.Stream().Shuffle(len(b.sites), func(i, j int) { b.sites[i], b.sites[j] = b.sites[j], b.sites[i] })
			b.injections = injections(b.sites)
			break
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bases == nil {
		s.bases = make(map[sweepID]*base)
	}
	maps.DeleteFunc(s.bases, func(other sweepID, _ *base) bool {
		return other != sweepID{} && other.brief == id.brief && other.number+keptBases < id.number
	})
	s.bases[id] = b
	return b
}

// planScenarios runs the baselines of workload.Serial, and lists the worlds that follow them. It reports false if the
// pool has been stopped.
func (b *base) planScenarios(on pool.Pool, seed uint64, list []results.Scenario) bool {
	requests := newRequestPlan(seed, list)
	p := planner{depth: 1, requests: requests, queue: requests.start()}
	for batch := p.next(math.MaxInt); batch != nil; batch = p.next(math.MaxInt) {
		if !batch[0].isBaseline {
			b.injections = append(b.injections, batch...)
			continue
		}
		baselines := slices.Collect(inject(on, batch, nil, nil))
		if len(baselines) < len(batch) {
			return false
		}
		for i, o := range baselines {
			p.add(batch[i], o)
		}
		b.worlds = append(b.worlds, baselines...)
	}
	b.known = requests.known
	return true
}
