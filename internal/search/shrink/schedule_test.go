package shrink

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// scheduleSearchOf returns a search in a run with the turns 1 to 200, which fails as a function says.
func scheduleSearchOf(fails func(c plan.Case, putOff []plan.Number) bool) *ScheduleSearch {
	return &ScheduleSearch{Run: func(c plan.Case, _ int) (r ScheduleResult) {
		p := c.Preemptions()
		var putOff []plan.Number
		for id := plan.Number(1); id <= 200; id++ {
			if slices.Contains(p.Turns, id) || p.Earlier && (len(p.Turns) == 0 || id < p.Turns[0]) {
				putOff, r.Turns = append(putOff, id), append(r.Turns, plan.Turn{ID: id, Step: uint64(id)})
			}
		}
		r.Fails = fails(c, putOff)
		r.Passes = !r.Fails
		return r
	}}
}

func TestScheduleKeepsThePreemptionsThatItNeeds(t *testing.T) {
	for _, needed := range [][]plan.Number{nil, {1}, {200}, {17, 90}, {3, 4, 150}} {
		s := scheduleSearchOf(func(_ plan.Case, putOff []plan.Number) bool {
			return !slices.ContainsFunc(needed, func(id plan.Number) bool { return !slices.Contains(putOff, id) })
		})
		c, found := s.Minimize(plan.Case{})
		if p := c.Preemptions(); found != (needed != nil) || found && (p.Earlier || !slices.Equal(p.Turns, needed)) {
			t.Errorf("the preemptions are %+v; want %v", c.Preemptions(), needed)
		}
	}
}

// Here any change of the schedule throws the dice again.
func TestChanceIsSeldomTakenForAPreemption(t *testing.T) {
	const searches = 100
	for _, oneIn := range []uint64{2, 5, 10, 30} {
		blamed := 0
		for seed := range uint64(searches) {
			s := scheduleSearchOf(func(c plan.Case, putOff []plan.Number) bool {
				key := prng.Seed(seed).Num(c.Redraw).Num(c.RedrawFrom)
				for _, id := range putOff {
					key = key.Num(uint64(id))
				}
				return len(putOff) == 200 && c.Redraw == 0 || key.Uint64()%oneIn == 0
			})
			if _, found := s.Minimize(plan.Case{}); found {
				blamed++
			}
		}
		if blamed > searches/50 {
			t.Errorf("with a failure in one of %d runs, %d of %d searches blame a preemption", oneIn, blamed, searches)
		}
	}
}

func TestScheduleSearchKeepsToItsBudget(t *testing.T) {
	s := scheduleSearchOf(func(_ plan.Case, putOff []plan.Number) bool { return slices.Contains(putOff, 90) })
	s.Budget.Runs = 5
	if _, found := s.Minimize(plan.Case{}); found || s.Used().Runs != 5 {
		t.Errorf("found is %v after %d runs; want false after 5", found, s.Used().Runs)
	}
}

func TestAnotherScheduleHasAllItsPreemptions(t *testing.T) {
	c := plan.Case{Seed: 1}.WithPreemptions(plan.Preemptions{Turns: []plan.Number{7}})
	c.Luck++
	if p := plan.PlanOf(c).Preemptions; p != nil {
		t.Errorf("a variation keeps the preemptions %+v", p)
	}
}
