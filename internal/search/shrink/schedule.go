package shrink

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// A ScheduleSearch minimizes a schedule to the preemptions that its failure needs. Here a preemption is any turn that
// the scheduler puts off, so it may also be that of a goroutine which has just been started or woken.
//
// A bisection finds the last one that is needed. Up to there each trial is the very run that has failed, so this
// takes no luck. Delta debugging then leaves out as many of the earlier ones as it can.
//
// Any preemption changes the random numbers that goroutines draw later, so a failure may go away without it by mere
// chance. The search therefore accepts a preemption only if it also makes the difference when all that follows it is
// drawn anew.
type ScheduleSearch struct {
	// Run runs a case, and lists up to so many of the turns that it puts off before it fails.
	Run func(c plan.Case, turns int) ScheduleResult
	// Budget limits the search. A field that is 0 sets no limit.
	Budget Cost

	used Cost
}

// A ScheduleResult is what a run has shown. If it fails by another bug, it neither fails nor passes.
type ScheduleResult struct {
	Fails, Passes bool
	Turns         []plan.Turn
	Work          int64
}

const (
	mostTurns = 1 << 18 // of a schedule that is minimized
	// mostListed is how many preemptions a failure file lists. If more are left, it keeps all before the last one.
	mostListed = 50
	// droppingRuns limits delta debugging, which shortens a report but does not change what it is about.
	droppingRuns = 300

	// A preemption is accepted once it has made the difference in enoughFutures, and each future that fails without it
	// takes back futurePenalty of those. It has to gain one in every futuresEach. A search judges up to
	// mostCandidates, so chance must pass this test very seldom; TestChanceIsSeldomTakenForAPreemption measures that.
	enoughFutures, futurePenalty, futuresEach, mostCandidates = 10, 4, 10, 10
)

// Used returns what the search has cost so far.
func (s *ScheduleSearch) Used() Cost { return s.used }

func (s *ScheduleSearch) run(c plan.Case, p plan.Preemptions, turns int) ScheduleResult {
	if s.used.reaches(s.Budget, 1) {
		return ScheduleResult{}
	}
	r := s.Run(c.WithPreemptions(p), turns)
	s.used = Cost{s.used.Runs + 1, s.used.Work + r.Work}
	return r
}

// Minimize returns a failing case with fewer preemptions, which passes without the last of them. It reports false
// if the failure needs none, or if no preemption could be shown to decide it.
func (s *ScheduleSearch) Minimize(c plan.Case) (plan.Case, bool) {
	if s.run(c, plan.Preemptions{}, 0).Fails {
		return c, false
	}
	all := plan.Preemptions{Earlier: true}
	if given := c.Preemptions(); given != nil {
		all = *given
	}
	first := s.run(c, all, mostTurns)
	if !first.Fails || len(first.Turns) == mostTurns {
		return c, false
	}
	turns := first.Turns
	for n := 0; n < mostCandidates && len(turns) > 0; n++ {
		turns = s.bisect(c, turns, all.Earlier)
		p := preemptionsOf(turns, all.Earlier)
		decides, needless := s.decides(c, p, turns[len(turns)-1].Step)
		if decides {
			return c.WithPreemptions(s.dropEarlier(c, p, turns)), true
		}
		if needless == nil {
			break
		}
		c, turns = *needless, turns[:len(turns)-1]
	}
	return c, false
}

// preemptionsOf returns the preemptions of some turns. If these are all that a run has had so far, it is enough to
// name the last one, and the one with which the twin ends.
func preemptionsOf(turns []plan.Turn, areAll bool) (p plan.Preemptions) {
	if areAll && len(turns) > 2 {
		turns, p.Earlier = turns[len(turns)-2:], true
	}
	for _, t := range turns {
		p.Turns = append(p.Turns, t.ID)
	}
	return p
}

// bisect returns the first turns of a failing run, as many as it needs, and at least one.
func (s *ScheduleSearch) bisect(c plan.Case, turns []plan.Turn, areAll bool) []plan.Turn {
	tooFew, enough := 0, len(turns)
	for enough-tooFew > 1 {
		middle := (tooFew + enough) / 2
		if s.run(c, preemptionsOf(turns[:middle], areAll), 0).Fails {
			enough = middle
		} else {
			tooFew = middle
		}
	}
	return turns[:enough]
}

// decides reports whether the last of some preemptions, which becomes due in a step, makes a case fail. If not, it
// may return a case that is the same up to that step, and fails without it.
func (s *ScheduleSearch) decides(c plan.Case, p plan.Preemptions, step uint64) (_ bool, needless *plan.Case) {
	if c.Redraw != 0 && c.RedrawFrom <= step { // a case can't be redrawn twice
		return false, nil
	}
	for n, score := 0, 0; n < futuresEach*(max(score, 0)+2) && score > -2*futurePenalty; n++ {
		future := c
		future.Redraw, future.RedrawFrom = uint64(n)+1, step+1
		switch without := s.run(future, p.WithoutLast(), 0); {
		case without.Fails:
			score, needless = score-futurePenalty, &future
		case without.Passes && s.run(future, p, 0).Fails:
			score++
		}
		if score >= enoughFutures {
			return s.run(c, p.WithoutLast(), 0).Passes, needless
		}
	}
	return false, needless
}

// dropEarlier leaves out as many of some turns as it can. It returns the given preemptions if that does not lead to a
// short list whose last one decides.
func (s *ScheduleSearch) dropEarlier(c plan.Case, given plan.Preemptions, turns []plan.Turn) plan.Preemptions {
	before, end := len(turns), s.used.Runs+droppingRuns
	adopt := func(fewer []plan.Turn) (adopted bool) {
		if s.used.Runs >= end || s.used.reaches(s.Budget, 1./2) { // the rest is for the proof
			return false
		}
		r := s.run(c, preemptionsOf(fewer, false), len(fewer))
		adopted = r.Fails && len(r.Turns) > 0 && s.run(c, preemptionsOf(r.Turns, false).WithoutLast(), 0).Passes
		if adopted {
			turns = r.Turns
		}
		return adopted
	}
	for chunk := len(turns) - 1; chunk >= 1 && len(turns) <= chunk*droppingRuns; chunk /= 2 {
		for from := 0; from < len(turns)-1; {
			if !adopt(slices.Concat(turns[:from], turns[min(from+chunk, len(turns)-1):])) {
				from += chunk
			}
		}
	}
	// Turns that are put off together may only undo each other, so one or two of them may be enough.
	for i := 0; i < len(turns)-1 && len(turns) <= mostListed; i++ {
		if !adopt(turns[i:i+1]) && len(turns) > 2 {
			adopt([]plan.Turn{turns[i], turns[len(turns)-1]})
		}
	}
	if len(turns) == before || len(turns) > mostListed {
		return given
	}
	fewer := preemptionsOf(turns, false)
	if decides, _ := s.decides(c, fewer, turns[len(turns)-1].Step); decides {
		return fewer
	}
	return given
}
