package faults

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/hooks/site"
	"github.com/terrella-go/terrella/internal/kernel"
)

// A Sleep is a line of the user's own code that has waited for time to pass, in time.Sleep or for a timer.
type Sleep struct {
	Place             string
	Shortest, Longest time.Duration
}

// MergeSleeps adds sleeps to a list that has one entry for each place.
func MergeSleeps(list []Sleep, more ...Sleep) []Sleep {
	for _, s := range more {
		i := slices.IndexFunc(list, func(known Sleep) bool { return known.Place == s.Place })
		if i < 0 {
			list = append(list, s)
			continue
		}
		list[i].Shortest = min(list[i].Shortest, s.Shortest)
		list[i].Longest = max(list[i].Longest, s.Longest)
	}
	return list
}

// A sleepSurvey keeps timers until the world has ended, because only those that fire count as sleeps.
type sleepSurvey struct {
	sleeps []Sleep
	timers []placedTimer
}

type placedTimer struct {
	*kernel.Timeout
	place string
}

// SurveySleeps asks for Sleeps. It is called before Start.
func (in *Injector) SurveySleeps() { in.sleeps = new(sleepSurvey) }

// atWait is kernel.Hooks.Wait.
func (in *Injector) atWait(t *kernel.Timeout) {
	stack, _ := site.Here("")
	if stack.Funcs == nil || stack.File == "" || stack.Within != "" {
		return
	}
	in.sites.mu.Lock()
	defer in.sites.mu.Unlock()
	s := in.sleeps
	if _, fired := t.Lasted(); fired {
		s.sleeps = MergeSleeps(s.sleeps, Sleep{stack.Places[0], t.Length, t.Length})
	} else if len(s.timers) < mostSurveyed {
		s.timers = append(s.timers, placedTimer{t, stack.Places[0]})
	}
}

// Sleeps returns the sleeps of a world that has ended.
func (in *Injector) Sleeps() []Sleep {
	list := slices.Clone(in.sleeps.sleeps)
	for _, t := range in.sleeps.timers {
		if _, fired := t.Lasted(); fired {
			list = MergeSleeps(list, Sleep{t.place, t.Length, t.Length})
		}
	}
	return list
}
