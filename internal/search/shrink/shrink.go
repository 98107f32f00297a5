package shrink

import (
	"iter"
	"math/rand/v2"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A pass tries one way to make the best case smaller.
type pass struct {
	doing string // for messages about the progress
	run   func(*Search)
}

var passes = []pass{
	{"ending a process at each step of the value", (*Search).narrowStorm},
	{"keeping the faults near the failure", (*Search).nearestFaults},
	{"looking for the time at which things go wrong", (*Search).cutEnd},
	{"ending the runs sooner", (*Search).findCalm},
	{"leaving out faults", (*Search).dropFaults},
	{"trying one fault at one call instead", (*Search).narrowFaults},
	{"leaving out operations", (*Search).dropOps},
	{"leaving out idle time", (*Search).closeGaps},
	{"letting a stall provide the timing", (*Search).narrowOps},
	{"letting one fault do the work of several", (*Search).stretchFaults},
	{"drawing smaller plans", (*Search).drawFaults},
	{"simplifying the faults", (*Search).simplifyFaults},
	{"simplifying the values", (*Search).simplifyValues},
}

// A Search makes a failing case smaller.
type Search struct {
	// Try runs cases as trials, and yields their results in order. The search may stop listening at any of them, so those
	// that follow may be run ahead.
	Try func(cases []plan.Case) iter.Seq[Result]
	// Confirm runs a case in full, and looks closer than Try whether it shows the same bug.
	Confirm func(c plan.Case) Result
	// Budget limits the search. A field that is 0 sets no limit.
	Budget Cost
	// Values makes drawn values simpler, and calls try for each case that it wants to know about. It may be nil.
	Values func(best plan.Case, try func(plan.Case) bool)
	// Progress, if it is not nil, is told of each pass and of each smaller case.
	Progress func(doing string, best plan.Case)
	// KeepCause turns off the passes that replace the faults which a failure is known to need, or add a stall to them.
	KeepCause bool

	best    failing
	wide    *plan.Case      // see Wide
	adopted []failing       // the last case that was confirmed, and those that have been the best since
	careful bool            // a trial has misled the search, so each case is confirmed before it is adopted
	passed  map[string]bool // the cases that need not be tried again
	round   int             // from 0
	doing   string
	start   time.Duration // of the first fault in the first case; no plan that is drawn begins before
	calm    time.Duration // how long after their plans trials end the test's wait; see findCalm. With 0 they don't
	rand    *rand.Rand
	spending
}

// A Result is what a run has shown.
type Result struct {
	// Fails says that the run has failed by the bug that the search is about, and At when.
	Fails bool
	At    time.Duration
	// Work is what it has cost, in the caller's unit.
	Work int64
	// Clues are known only of a full run that fails.
	Clues
}

// Clues are what a run says about its cause.
type Clues struct {
	// Began says when each fault began, by its line in the plan.
	Began map[string]time.Duration
	// Marks are in the order of their times. There is at least one.
	Marks []Mark
	// Calls are those of the nodes. They may be missing.
	Calls []faults.Calls
}

// Never is when a fault began that has not.
const Never time.Duration = -1

// A Mark is a moment at which a node does something that bears on a failure.
type Mark struct {
	At   time.Duration
	Node string
}

// Run returns the smallest failing case that it finds, given one that has failed in a full run. It reports whether the
// search is finished, as opposed to having been cut short by its budget.
func (s *Search) Run(c plan.Case, r Result) (best plan.Case, finished bool) {
	s.best = failing{c.Clone(), r}
	s.adopted, s.passed = []failing{s.best}, make(map[string]bool)
	s.rand = rand.New(rand.NewPCG(c.Seed, 0))
	s.start = s.best.firstTime()
	s.noteSize()
	if live := s.best.withFaults(s.best.struck); len(live.Faults) < len(c.Faults) {
		s.adopt(live, r) // the other faults have had no effect, so this needs no trial
	}
	for again := true; again && !s.spent(); s.round++ {
		before := size(s.best.Case)
		s.impatient = false
		for _, p := range passes {
			s.runPass(p)
		}
		again = !s.confirmBest() || s.impatient || s.round == 0 || size(s.best.Case) < before
	}
	s.confirmBest()
	return s.best.Case, !s.used.reaches(s.Budget, 1)
}

// runPass runs a pass. If that takes away faults, a full run confirms the result, and gives the next pass its clues.
func (s *Search) runPass(p pass) {
	for !s.spent() {
		before := len(s.best.Faults)
		s.doing = p.doing
		s.renewPatience()
		s.tell()
		if p.run(s); len(s.best.Faults) == before || s.confirmBest() {
			return
		}
	}
}

func (s *Search) tell() {
	if s.Progress != nil {
		s.Progress(s.doing, s.best.Case)
	}
}
