package shrink

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// This file has the passes that go by the marks of the run. Each tries few cases, and only in the first round.

// margin is how long before or after a fault the operations begin that it may need.
const margin = 2 * time.Second

// nearestFaults keeps no fault, then the one that is nearest to a mark, and then twice as many each time. With them it keeps
// the operations of their time.
func (s *Search) nearestFaults() {
	r := &s.best
	if s.round > 0 || len(r.Faults) <= enoughFaults {
		return
	}
	cases, order := []plan.Case{r.only()}, r.byDistance()
	for k := 1; k <= len(order)/2; k *= 2 {
		from, to := r.Marks[0].At, r.Marks[len(r.Marks)-1].At
		for _, i := range order[:k] {
			from, to = min(from, r.began(i)), max(to, r.began(i))
		}
		c := r.only(order[:k]...)
		c.Ops = keep(c.Ops, func(i int) bool { return from-margin <= r.opAt(i) && r.opAt(i) <= to+margin })
		cases = append(cases, c)
	}
	s.try(cases...)
}

// byDistance returns the numbers of the faults that have struck, apart from settings. Those nearest to a mark come first.
func (r *failing) byDistance() []int {
	return slices.DeleteFunc(ranked(len(r.Faults), r.distance), func(i int) bool {
		return !r.struck(i) || r.Faults[i].Spec().Setting
	})
}

// distance says how far a fault is from the nearest mark. Most failures need a fault of a process or of the network, so
// those count as nearer.
func (r *failing) distance(number int) time.Duration {
	const (
		blur    = 50 * time.Millisecond  // distances below this tell little
		lasting = 200 * time.Millisecond // the distance of a fault that is in force at a mark
	)
	f, began, nearest := &r.Faults[number], r.began(number), forEver/8
	for _, m := range r.Marks {
		nearest = min(nearest, (began - m.At).Abs())
		if began < m.At && (f.For == 0 && !f.Spec().Instant || m.At <= began+f.For) {
			nearest = min(nearest, lasting)
		}
	}
	switch f.Spec().Layer {
	case faults.Process, faults.Replication:
		return nearest + blur
	case faults.Network, faults.Service:
		return 2 * (nearest + blur)
	}
	return 4 * (nearest + blur)
}

// cutEnd bisects the time after which no fault or operation is needed. Until then a world runs as before, so these runs need
// no luck. That time is the best mark that there is, so the faults near it are tried next.
func (s *Search) cutEnd() {
	r := s.best
	if s.round > 0 || len(r.Faults) <= enoughFaults {
		return
	}
	var times []time.Duration
	for i := range r.Faults {
		if timed(&r.Faults[i]) && r.struck(i) {
			times = append(times, r.began(i))
		}
	}
	for i := range r.Ops {
		times = append(times, r.opAt(i))
	}
	slices.Sort(times)
	tooFew, enough := 0, len(times)
	for enough-tooFew > 1 && !s.spent() {
		s.renewPatience() // each run halves what is left, whether it fails or not
		middle := (tooFew + enough) / 2
		c := r.withFaults(func(i int) bool { return !timed(&r.Faults[i]) || r.struck(i) && r.began(i) <= times[middle-1] })
		if c.Ops = keep(c.Ops, func(i int) bool { return r.opAt(i) <= times[middle-1] }); s.try(c) == 0 {
			enough = middle
		} else {
			tooFew = middle
		}
	}
	if enough > 0 {
		s.best.Marks = []Mark{{At: times[enough-1]}}
		s.renewPatience()
		s.nearestFaults()
	}
}
