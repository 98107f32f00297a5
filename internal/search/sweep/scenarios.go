package sweep

import (
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// Scenarios is the source of worlds for a test with workload.Serial. It sweeps all scenarios together,
// the most promising faults first (ranks.go).
type Scenarios struct {
	Seed uint64
	// List may be set until the worlds are asked for. Without one there are none.
	List []results.Scenario
	// Faults is how many a world gets at most. It has two at least.
	Faults int
	// Prunes leaves out the work that can't change a verdict: the housekeeping of servers, the races of requests that
	// have no conflict, and the endings of worlds that are like an earlier one.
	Prunes bool
	// Known has the findings of the baseline. A pair with such a race is never left out.
	Known []plan.Anomaly
	// Shard, from 1, chooses one of some Shards. With at most one of those, the whole sweep runs.
	Shard, Shards int
	// OnlyDeploy leaves out all scenarios without a rollout.
	OnlyDeploy bool
	// Budget is counted as results.Outcome.CostInSweep does it. With 0 there is no limit, and even the worlds run
	// that are otherwise left to a campaign.
	Budget time.Duration
	// OutOfTime reports whether the test would time out during its next worlds.
	OutOfTime func() bool
	// First, unless it is nil, chooses the requests and jobs whose worlds run before all others. It is called once,
	// with the functions that each of them runs; see faults.Sweep.Functions.
	First func(functions map[string][]string) []string

	planner              planner
	shared               int             // worlds that have left out their endings
	planned, ran, missed int             // worlds
	begun                map[string]bool // scenarios
	used                 time.Duration
	timedOut             bool
	isComplete           bool
}

// Planned is an estimate. It leaves out the worlds that the budget will probably not reach.
func (s *Scenarios) Planned() int {
	if s.used == 0 {
		return s.planned
	}
	expected := s.planner.requests.extrapolate(s.planned)
	if s.Budget == 0 {
		return expected
	}
	affordable := int(s.Budget * time.Duration(s.ran) / s.used)
	return min(expected, max(affordable, s.ran))
}

func (s *Scenarios) Position(i int) string {
	return fmt.Sprintf("%d of %d in the sweep", i+1, s.planned)
}

func (s *Scenarios) Worlds(on pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		requests := newRequestPlan(s.Seed, s.List)
		requests.chooseFirst, requests.quiet = s.First, s.Prunes && !s.hasTests()
		requests.findings = s.Known
		requests.keepShard(s.Shard, s.Shards)
		if s.OnlyDeploy {
			requests.keepDeploy()
		}
		s.planner = planner{depth: max(s.Faults, 2), requests: requests}
		s.planner.enqueue(requests.start())
		s.begun = make(map[string]bool)
		s.planned = s.planner.queued(s.limit())
		for o, left := range s.planner.run(on, s.limit()) {
			s.count(o)
			s.planned = s.ran + left
			s.isComplete = left == 0 && len(s.planner.queue) == 0
			if !yield(o) || s.Budget > 0 && s.used >= s.Budget {
				return
			}
			if s.timedOut = left > 0 && s.OutOfTime(); s.timedOut {
				return
			}
		}
	}
}

// hasTests reports whether the requests come from existing tests.
func (s *Scenarios) hasTests() bool { return len(s.List) > 0 && s.List[0].HasTest() }

// IsComplete reports whether all worlds have run, even the worlds that a budget would have left out.
func (s *Scenarios) IsComplete() bool { return s.isComplete }

// Progress returns how far the sweep has come with a request or a job.
func (s *Scenarios) Progress(subject string) Progress {
	if s.planner.requests == nil {
		return Progress{}
	}
	return *s.planner.requests.progressOf(subject)
}

// limit returns the first stage that the sweep leaves out.
func (s *Scenarios) limit() int {
	if s.Budget == 0 {
		return math.MaxInt
	}
	return unlikelyFaults
}

func (s *Scenarios) count(o *pool.Outcome) {
	s.ran++
	s.begun[fmt.Sprint(o.Case.Scenario)] = true
	s.used += o.CostInSweep()
	if o.Serial != nil && o.Serial.SharesEnding {
		s.shared++
	}
	if len(o.Case.Faults) > 0 && missedItsCall(o) {
		s.missed++
	}
}

// Untested returns the names of the writes at which no fault was injected.
func (s *Scenarios) Untested() []string {
	if s.planner.requests == nil {
		return nil
	}
	return slices.Compact(slices.Sorted(maps.Values(s.planner.requests.untested)))
}

// TimedOut reports whether the clock has kept worlds from running that the budget allows.
func (s *Scenarios) TimedOut() bool { return s.timedOut }

// Pruned says what the sweep has left out because it can't change the verdict, or returns "".
func (s *Scenarios) Pruned() string {
	var parts []string
	if r := s.planner.requests; r != nil && r.apart > 0 {
		parts = append(parts, "the races of "+source.Count(r.apart, "pair")+" of requests without a conflict")
	}
	if s.shared > 0 {
		parts = append(parts, "the last hours of "+source.Count(s.shared, "world")+", which an equal world had passed")
	}
	if parts == nil {
		return ""
	}
	return "left out " + strings.Join(parts, ", and ")
}

// Summary says how many worlds ran, and what only a campaign would try.
func (s *Scenarios) Summary() string {
	text := fmt.Sprintf("the sweep ran %s of %s", source.Count(s.ran, "world"), source.Count(len(s.begun), "scenario"))
	if s.missed > 0 {
		text += fmt.Sprintf(", and in %d the call for the fault did not come again", s.missed)
	}
	var left []string
	if s.Shards > 1 {
		left = append(left, fmt.Sprintf("all parts of the sweep but %d/%d", s.Shard, s.Shards))
	}
	if s.OnlyDeploy {
		left = append(left, "all worlds without a deploy")
	}
	if more := "at least " + source.Count(s.planned-s.ran, "world"); s.timedOut {
		left = append(left, more+" beyond its -timeout")
	} else if s.ran < s.planned {
		left = append(left, more+" beyond its budget")
	}
	if unlikely := len(s.planner.queue) - s.planner.queued(s.limit()); unlikely > 0 {
		left = append(left, source.Count(unlikely, "world")+" that are less likely to fail")
	}
	return text + ". Not tried: " + source.List(append(left, "most faults of servers", "storms"))
}
