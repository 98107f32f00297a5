package trial

import (
	"fmt"
	"math"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A hiddenRace is a long hold that brings the saved failure back. It is a reason for doubt, and does not fail the test,
// which may rely on timing on purpose.
type hiddenRace struct {
	length time.Duration
	place  string
}

// A holdSearch tries long holds on one schedule.
type holdSearch struct {
	trial    *Trial
	schedule plan.Case
	budget   time.Duration
	work     time.Duration
	runs     int
	harmless []triedHold
}

type triedHold struct {
	faults.LongHold
	held  *faults.Held // nil if its moment never came
	fails bool         // as the saved case does
}

// findHiddenRace holds a goroutine at one scheduling point after the other, for long enough to outlast the program's
// sleeps. That can bring the two sides of a race together again after an edit has moved, repeated or shortened a sleep.
func (t *Trial) findHiddenRace(holds []faults.LongHold, budget time.Duration) {
	if holds == nil || !t.gone() {
		return
	}
	s := holdSearch{trial: t, schedule: withoutHolds(t.Base.Case).Schedule(0), budget: budget}
	s.holdEverywhere(holds)
	s.outlastTest()
	s.endEverywhere()
}

// holdEverywhere tries each of the holds at each moment.
func (s *holdSearch) holdEverywhere(holds []faults.LongHold) {
	for i := 0; s.goesOn(); i++ {
		hold := holds[i%len(holds)]
		hold.Nth = i/len(holds) + 1
		tried := s.try(hold)
		if tried.held == nil {
			return
		}
		s.note(tried)
	}
}

// outlastTest lets each hold outlast one wait of the test after the other, since the test's next step may be the other
// side of the race.
func (s *holdSearch) outlastTest() {
	for i := 0; i < len(s.harmless) && s.goesOn(); i++ { // the list grows
		hold := s.harmless[i].LongHold
		hold.OutlastedWaits = s.harmless[i].held.LimitingWait
		if hold.OutlastedWaits == 0 {
			continue
		}
		if tried := s.try(hold); tried.held != nil && !s.isOnlyTooLate(tried) {
			s.note(tried)
		}
	}
}

// isOnlyTooLate reports whether a hold fails because it takes away the time that the test gives the program. Then it
// also fails if it begins a step earlier, while a race needs a hold between two particular steps.
func (s *holdSearch) isOnlyTooLate(tried triedHold) bool {
	if !tried.fails {
		return false
	}
	earlier := tried.LongHold
	earlier.Nth, earlier.Length = tried.held.Previous, tried.Length+tried.held.Since
	return earlier.Nth == 0 || s.try(earlier).fails
}

// endEverywhere ends each hold at each step of the other goroutines, since the race may be between two of those steps.
func (s *holdSearch) endEverywhere() {
	covered := make(map[int]int) // for each start, the number of ends that shorter holds have tried
	for _, whole := range s.harmless {
		hold := whole.LongHold
		for covered[hold.Nth] < whole.held.Moments && s.goesOn() {
			covered[hold.Nth]++
			hold.EndsAt = hold.Nth + covered[hold.Nth]
			if tried := s.try(hold); tried.held != nil && tried.fails {
				s.note(tried)
			}
		}
	}
}

func (s *holdSearch) goesOn() bool {
	return s.trial.hidden == nil && s.work < s.budget && !s.trial.isOutOfTime()
}

func (s *holdSearch) try(hold faults.LongHold) triedHold {
	before := s.trial.work
	o := s.trial.run(pool.Task{Case: s.schedule, Options: worker.Options{Brief: true, LongHold: &hold}})
	s.work += s.trial.work - before
	s.runs++
	done := min(s.work.Seconds()/s.budget.Seconds(), 1)
	s.trial.tell(worker.Progress{Stage: "checking whether a sleep hides the failure", Runs: s.runs, Done: done})
	return triedHold{hold, o.Held, s.trial.file.is(o.Failure)}
}

func (s *holdSearch) note(tried triedHold) {
	if tried.fails {
		s.trial.hidden = &hiddenRace{tried.Length, tried.held.Place}
	} else {
		s.harmless = append(s.harmless, tried)
	}
}

// longHolds returns those that are tried at each moment. One that only gives back what an edit has cut from a sleep may
// outlast all waits of the test, since the test used to allow for that time.
func longHolds(before []plan.Sleep, now []faults.Sleep, cut time.Duration) (holds []faults.LongHold) {
	for _, length := range holdLengths(timeAsleep(before, now)) {
		holds = append(holds, faults.LongHold{Length: length, Sleeps: now})
	}
	if cut > bridged {
		length := (cut + kernel.LongestHold).Round(time.Millisecond)
		holds = append(holds, faults.LongHold{Length: length, Sleeps: now, OutlastedWaits: math.MaxInt32})
	}
	return holds
}

// timeAsleep returns the sum of the program's sleeps before an edit or after it, whichever is more.
func timeAsleep(before []plan.Sleep, now []faults.Sleep) time.Duration {
	const longest = 24 * time.Hour
	var sumBefore, sumNow time.Duration
	for _, s := range before {
		sumBefore += min(time.Duration(s.Total), longest)
	}
	for _, s := range now {
		if !s.OfTest {
			sumNow += min(s.Total, longest)
		}
	}
	return min(max(sumBefore, sumNow), longest)
}

// holdLengths returns growing lengths, of which the last outlasts all sleeps in a row. The shorter ones are needed
// because a long hold may give the others the time to repair what it has broken.
func holdLengths(asleep time.Duration) (lengths []time.Duration) {
	const growth = 4
	if asleep <= bridged {
		return nil
	}
	all := asleep + kernel.LongestHold
	for length := 250 * time.Millisecond; length < all; length *= growth {
		lengths = append(lengths, length)
	}
	return append(lengths, all.Round(10*time.Millisecond))
}

func (r *hiddenRace) doubt() string {
	return fmt.Sprintf("That says little, because the failure comes back if a goroutine is up to %v late in %s.\n"+
		"The scheduler does not delay a goroutine for so long, but a busy machine may. "+
		"So your fix or your test relies on timing.", r.length, r.place)
}
