package sweep

import (
	"cmp"
	"iter"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// A planner decides which worlds a sweep runs, and in which order. It is told of each world that has run, and queues the
// faults that this world has made possible. Worlds run in stages, the lowest first.
type planner struct {
	// depth is how many faults a world gets at most.
	depth int
	// only, if it is not nil, chooses the faults that are tried.
	only Filter
	// requests lists the worlds of workload.Serial. It is nil for any other test, in which the stage of a world is the
	// number of its faults.
	requests *requestPlan
	// sites are the call sites of any other test, in the order in which they were found.
	sites []*target
	// operations are the operations of its baseline, if they may be thinned out.
	operations []plan.Op

	queue []*injection
}

// add queues the worlds that follow from the outcome of an injection.
func (p *planner) add(in *injection, o *pool.Outcome) {
	var list []*injection
	switch {
	case p.requests != nil:
		list = p.requests.after(in, o)
	case o.Sweep != nil: // otherwise its process has died
		found := discover(o, in.depth+1, p.sites)
		p.sites = append(p.sites, found...)
		list = injections(found)
	}
	p.enqueue(list)
}

func (p *planner) enqueue(list []*injection) {
	for _, next := range list {
		isChosen := p.only == nil || next.sites == nil || p.only(next.sites[0].Site, next.fault.Fault)
		if next.depth <= p.depth && isChosen {
			p.queue = append(p.queue, next)
			p.requests.countPlanned(next)
		}
	}
}

// next takes the worlds of the lowest stage out of the queue, if that stage is below a limit. The worlds that the plan
// of the requests prefers go before all others.
func (p *planner) next(limit int) (batch []*injection) {
	ready := slices.DeleteFunc(slices.Clone(p.queue), func(in *injection) bool { return in.stage >= limit })
	if len(ready) == 0 {
		return nil
	}
	if p.requests != nil {
		ready = p.requests.preferred(ready)
	}
	stage := slices.MinFunc(ready, func(a, b *injection) int { return cmp.Compare(a.stage, b.stage) }).stage
	batch = slices.DeleteFunc(ready, func(in *injection) bool { return in.stage != stage })
	if p.requests == nil {
		slices.SortStableFunc(batch, func(a, b *injection) int { return cmp.Compare(a.rank, b.rank) })
	} else {
		batch = p.requests.nextWave(inTurns(batch))
		for _, in := range batch {
			in.endings = p.requests.endingsFor(in)
		}
	}
	taken := make(map[*injection]bool)
	for _, in := range batch {
		taken[in] = true
	}
	p.queue = slices.DeleteFunc(p.queue, func(in *injection) bool { return taken[in] })
	return batch
}

// queued returns how many worlds are waiting below some stage.
func (p *planner) queued(limit int) int { return countBelow(p.queue, limit) }

func countBelow(list []*injection, limit int) (n int) {
	for _, in := range list {
		if in.stage < limit {
			n++
		}
	}
	return n
}

// run yields the outcomes of the worlds below some stage. Before each, it tells how many more are known to follow.
func (p *planner) run(on pool.Pool, limit int) iter.Seq2[*pool.Outcome, int] {
	return func(yield func(*pool.Outcome, int) bool) {
		for batch := p.next(limit); batch != nil; batch = p.next(limit) {
			operations := p.operations
			p.operations = nil // a later world has the operations of the world that it follows
			waiting := p.queued(limit)
			for o := range inject(on, batch, operations, p.sites) {
				before := len(p.queue)
				p.add(batch[0], o)
				batch, waiting = batch[1:], waiting+countBelow(p.queue[before:], limit)
				if !yield(o, len(batch)+waiting) {
					return
				}
			}
			if len(batch) > 0 { // the pool has been stopped
				return
			}
		}
	}
}
