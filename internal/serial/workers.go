package serial

import (
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A worker may be stuck or may have stopped, although all data is right. This file finds the calls by which a world
// can tell that; see package scenario.

// Suspects are the sites that have behaved like those of a stuck or stopped worker for as long as they were watched.
type Suspects struct{ Busy, Silent []Site }

// IsEmpty reports whether all workers have proved to be well.
func (s Suspects) IsEmpty() bool { return len(s.Busy) == 0 && len(s.Silent) == 0 }

// Remaining returns the suspects after a time in which the programs have written from some sites.
func (s Suspects) Remaining(called []Site) (left Suspects) {
	for _, site := range s.Busy {
		if i := slices.IndexFunc(called, func(other Site) bool { return other.Key == site.Key }); i >= 0 {
			left.Busy = append(left.Busy, called[i])
		}
	}
	for _, poll := range s.Silent {
		if !slices.ContainsFunc(called, func(other Site) bool { return other.Task == poll.Task }) {
			left.Silent = append(left.Silent, poll)
		}
	}
	return left
}

// findWorkers sets the WorkSites and the Polls of a scenario. A job may have work in each round, so a scenario with one
// gets none.
func (s *Spec) findWorkers(p *profile, sc *Scenario) {
	if sc.Job != "" {
		return
	}
	var work, routine []Site
	for _, t := range p.allTrials() {
		without, with := t.scripts()
		for _, script := range without.variations(2) {
			r := s.reference(script)
			routine = slices.Concat(routine, r.EarlySites, r.WorkSites, r.LateSites)
		}
		for _, script := range with.variations(2) {
			routine = append(routine, s.reference(script).LateSites...)
		}
		work = slices.Concat(work, s.reference(with).EarlySites, s.reference(with).WorkSites)
	}
	sc.WorkSites = slices.DeleteFunc(work, func(site Site) bool { return site.IsAmong(routine) })
	if !sc.finalWorks {
		sc.Polls = s.pollsOf(p.best(sc.Finals[0].Action), routine)
	}
}

// pollsOf returns the sites at which the workers of a trial look for their work.
func (s *Spec) pollsOf(t *trial, routine []Site) (polls []Site) {
	without, with := t.scripts()
	r := s.reference(with)
	isWork := func(site Site) bool { return !site.IsAmong(routine) }
	hasLateWork := func(script Script) bool { return slices.ContainsFunc(s.reference(script).WorkSites, isWork) }
	// If only routine calls follow the response, one of them both looks for the work and does it.
	anyMayWork := !slices.ContainsFunc(with.variations(2), hasLateWork) && s.hasBackgroundWork(t)
	for _, poll := range r.LateSites {
		isOwnWork := func(site Site) bool { return site.Task == poll.Task && isWork(site) }
		works := anyMayWork || slices.ContainsFunc(slices.Concat(r.EarlySites, r.WorkSites), isOwnWork)
		if works && poll.IsAmong(s.reference(without).LateSites) {
			polls = append(polls, poll)
		}
	}
	return polls
}

// hasBackgroundWork reports whether stored data still changes after the response to a write.
func (s *Spec) hasBackgroundWork(t *trial) bool {
	model := s.learn(s.profiled.scripts, AfterHours)
	without, with := t.scripts()
	done := s.reference(with).Changes[AfterSteps].Only(state.Stored)
	idle := places(model.DiffRows(s.reference(without).Changes[AfterSteps], nil))
	with.Ending = Immediate
	early := with.variations(thoroughVariations) // a quick worker may be done in some
	return slices.ContainsFunc(early, func(script Script) bool {
		return hasMore(places(model.DiffRows(done, s.reference(script).Changes[AfterSteps])), idle)
	})
}
