package runner

import (
	"math/bits"
	"unsafe"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

// A novelty knows which code and states the worlds of one test have reached in this process. It
// serves terrella fuzz --guide.
type novelty struct {
	counters []uint32 // the program's own; empty without -cover
	before   []uint32 // their values when the world began
	covered  []uint8  // for each counter, a bit for each magnitude that it had
	states   map[uint64]bool
}

// A counterBlob has the layout of the runtime's description of a module's coverage counters.
type counterBlob struct {
	first *uint32
	count uint64
}

func newNovelty() *novelty {
	n := &novelty{states: make(map[uint64]bool)}
	if blobs := coverageCounters(); len(blobs) > 0 {
		n.counters = unsafe.Slice(blobs[0].first, blobs[0].count)
	}
	n.before, n.covered = make([]uint32, len(n.counters)), make([]uint8, len(n.counters))
	return n
}

// doGuided runs a world for a guided campaign. It returns what is new in the world, or nil, and
// whether the test rules the world out.
func (s *server) doGuided(t pool.Task) (o *pool.Outcome, reached *worker.Reached, excluded bool) {
	if s.novelty == nil {
		s.novelty = newNovelty()
	}
	n := s.novelty
	copy(n.before, n.counters)
	t.Check = true
	o = s.host.Run(t)
	if t.Given && (o.Fit.Exceeded || o.Fit.Scripted) {
		return o, nil, true
	}
	if o.Failure != nil || o.Divergence != "" || o.Skipped != "" {
		return o, nil, false
	}
	if reached = n.reached(o); reached != nil && !o.Fit.Scripted {
		reached.Faults = faults.Texts(o.Detail().Case.Faults)
	}
	return o, reached, false
}

// reached returns what is new in the world that has just ended, or nil if nothing is.
func (n *novelty) reached(o *pool.Outcome) *worker.Reached {
	var r worker.Reached
	for i, now := range n.counters {
		if now == n.before[i] {
			continue
		}
		if magnitude := min(bits.Len32(now-n.before[i])-1, 7); n.covered[i]&(1<<magnitude) == 0 {
			n.covered[i] |= 1 << magnitude
			r.Code = append(r.Code, uint64(i)<<3|uint64(magnitude))
		}
	}
	for s := range o.States {
		if !n.states[s] {
			n.states[s] = true
			r.States = append(r.States, s)
		}
	}
	if len(r.Code)+len(r.States) == 0 {
		return nil
	}
	return &r
}
