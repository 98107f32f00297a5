package sweep

import (
	"fmt"
	"iter"
	"math"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

// Scenarios is the source of worlds for a test with workload.Serial. It sweeps all scenarios together,
// the most promising faults first (ranks.go).
type Scenarios struct {
	Seed uint64
	// List may be set until the worlds are asked for. Without one there are none.
	List []worker.Scenario
	// Budget is counted as worker.Outcome.Cost does it. With 0 there is no limit, and even the worlds run
	// that are otherwise left to a campaign.
	Budget time.Duration
	// Late reports whether the test is about to time out.
	Late func() bool
	// Postponed is told of a failure that may be harmless. Such failures come last, so that they hide no
	// graver one.
	Postponed func(*pool.Outcome)

	planned, ran, unlikely, missed int // worlds
	baselines                      []*pool.Outcome
	done, begun                    map[string]bool // worlds, and scenarios
	used                           time.Duration
	timedOut                       bool
}

// mostPostponed limits those failures, since a world that fails takes several times as long.
const mostPostponed = 8

// Planned leaves out the worlds that the budget will probably not reach.
func (s *Scenarios) Planned() int {
	if s.Budget == 0 || s.used == 0 {
		return s.planned
	}
	affordable := int(s.Budget * time.Duration(s.ran) / s.used)
	return min(s.planned, max(affordable, s.ran))
}

func (s *Scenarios) Position(i int) string {
	return fmt.Sprintf("%d of %d in the sweep", i+1, s.planned)
}

func (s *Scenarios) Worlds(p pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		var minor []*pool.Outcome
		release := func() (goOn bool) {
			for ; len(minor) > 0; minor = minor[1:] {
				if !yield(minor[0]) {
					return false
				}
			}
			return true
		}
		for o := range s.all(p) {
			if o.Failure != nil && o.Divergence == "" && o.Serial != nil && o.Serial.Minor != nil {
				minor = append(minor, o)
				s.Postponed(o)
			} else if !yield(o) {
				return
			}
			if len(minor) == mostPostponed && !release() {
				return
			}
		}
		release()
	}
}

// all runs the worlds in two rounds, so that the likeliest faults need not wait for the baselines of all pairs.
func (s *Scenarios) all(p pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		s.done, s.begun = make(map[string]bool), make(map[string]bool)
		rank := unlikely
		if s.Budget == 0 {
			rank = math.MaxInt
		}
		if s.round(p, worker.SameRows, elsewhere, yield) {
			s.round(p, worker.Apart, rank, yield)
		}
	}
}

// round runs the missing baselines up to some overlap, and then the worlds below some rank. It reports
// whether the sweep goes on.
func (s *Scenarios) round(p pool.Pool, overlap worker.Overlap, rank int, yield func(*pool.Outcome) bool) bool {
	tasks := baselinesOf(s.Seed, s.List, overlap)[len(s.baselines):]
	s.planned += len(tasks)
	for o := range p.Each(tasks) {
		s.baselines = append(s.baselines, o)
		s.count(o)
		if !yield(o) || s.spent() {
			return false
		}
	}
	for o := range inject(p, s.plan(rank), nil, nil) {
		s.count(o)
		if !yield(o) || s.spent() {
			return false
		}
	}
	return true
}

// plan counts the worlds that are still to run, and returns those below some rank.
func (s *Scenarios) plan(rank int) (list []*injection) {
	s.planned, s.unlikely = s.ran, 0
	for _, in := range scenarioInjections(s.List, s.baselines) {
		key := fmt.Sprintf("%v %#v", in.world.Scenario, in.fault.Fault)
		switch {
		case s.done[key]:
		case in.rank < rank:
			s.done[key], list = true, append(list, in)
			s.planned++
		case in.rank < unlikely || s.Budget == 0:
			s.planned++
		default:
			s.unlikely++
		}
	}
	return list
}

func (s *Scenarios) count(o *pool.Outcome) {
	s.ran++
	s.begun[fmt.Sprint(o.Case.Scenario)] = true
	s.used += o.Cost()
	s.timedOut = s.Late()
	if len(o.Case.Faults) > 0 && missedItsCall(o) {
		s.missed++
	}
	if o.Sweep != nil { // these sites count as covered only once they have got their faults
		for _, f := range o.Sweep.OfRequest {
			o.Sites = append(o.Sites, f.Site)
		}
	}
}

func (s *Scenarios) spent() bool { return s.timedOut || s.Budget > 0 && s.used >= s.Budget }

// Summary says how many worlds have run, and what is left for a campaign.
func (s *Scenarios) Summary() string {
	text := fmt.Sprintf("the sweep ran %s of %s", source.Count(s.ran, "world"), source.Count(len(s.begun), "scenario"))
	if s.missed > 0 {
		text += fmt.Sprintf(", and in %d the call for the fault did not come again", s.missed)
	}
	var left []string
	if more := "at least " + source.Count(s.planned-s.ran, "world"); s.timedOut && s.ran < s.planned {
		left = append(left, more+" beyond its -timeout")
	} else if s.ran < s.planned {
		left = append(left, more+" beyond its budget")
	}
	if s.unlikely > 0 {
		left = append(left, source.Count(s.unlikely, "world")+" that are less likely to fail")
	}
	return text + "; it has left " + source.List(append(left, "most faults of servers", "storms"))
}
