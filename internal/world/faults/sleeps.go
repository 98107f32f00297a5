package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A Sleep is a line that has waited for time to pass: in time.Sleep, for a timer or for a ticker.
type Sleep struct {
	// Place is the line of the user's code that waits, or that calls the library that does. If a library waits on a
	// goroutine of its own, it is a line of that library.
	Place string
	// Func is the function that waits, which may be a library's.
	Func string
	// Callers are the lines that lead to a line of the user's code, since a new call of an old helper is a new wait.
	Callers           []string
	Shortest, Longest time.Duration
	// Total is for how long any goroutine has waited there. Ten sleeps in a row add up, but ten at once don't.
	Total time.Duration
	// OfTest says that the test's own goroutine waits in a test file, as it does to give the program time.
	OfTest bool

	counted int64 // the time up to which Total counts
}

// MergeSleeps adds the sleeps of another world to a list that has one entry for each place and its callers.
func MergeSleeps(list []Sleep, more ...Sleep) []Sleep {
	for _, s := range more {
		i := slices.IndexFunc(list, s.SamePlace)
		if i < 0 {
			list = append(list, s)
			continue
		}
		list[i].Shortest = min(list[i].Shortest, s.Shortest)
		list[i].Longest = max(list[i].Longest, s.Longest)
		list[i].Total = max(list[i].Total, s.Total)
	}
	return list
}

// SamePlace reports whether two sleeps have the same line and the same callers.
func (s Sleep) SamePlace(other Sleep) bool {
	return s.Place == other.Place && slices.Equal(s.Callers, other.Callers)
}

// A sleepSurvey keeps timers until the world has ended, because only those that fire count as sleeps.
type sleepSurvey struct {
	sleeps []Sleep
	timers []placedTimer
}

type placedTimer struct {
	*kernel.Timeout
	sleep Sleep
}

// sleepHere describes the wait that a goroutine begins. It reports false if the program has no part in it.
func sleepHere(v kernel.Visit, length time.Duration) (Sleep, bool) {
	const testGoroutine = 1
	stack, _ := site.Here("")
	if stack.Funcs == nil {
		return Sleep{}, false
	}
	places := stack.Places
	s := Sleep{Place: places[0], Func: stack.Funcs[0], Shortest: length, Longest: length}
	s.OfTest = v.Goroutine == testGoroutine && strings.HasSuffix(stack.File, "_test.go")
	if own := slices.Index(places, fmt.Sprintf("%s:%d", source.ShortFile(stack.File), stack.Line)); own >= 0 {
		s.Place, s.Callers = places[own], places[own+1:]
	}
	return s, true
}

// addTo adds a timer that has fired to the sleeps of its world. Timers are added in the order in which they were set.
func (t placedTimer) addTo(list []Sleep) []Sleep {
	list = MergeSleeps(list, t.sleep)
	known := &list[slices.IndexFunc(list, t.sleep.SamePlace)]
	if from, to := t.Span(); to > known.counted {
		known.Total += time.Duration(to - max(from, known.counted))
		known.counted = to
	}
	return list
}

// SurveySleeps asks for Sleeps. It is called before Start.
func (sv *Surveyor) SurveySleeps() { sv.sleeps = new(sleepSurvey) }

// atWait is kernel.Hooks.Wait.
func (sv *Surveyor) atWait(v kernel.Visit, t *kernel.Timeout) {
	sleep, ok := sleepHere(v, t.Length)
	if !ok {
		return
	}
	sv.in.sites.mu.Lock()
	defer sv.in.sites.mu.Unlock()
	s, timer := sv.sleeps, placedTimer{t, sleep}
	if _, fired := t.Lasted(); fired {
		s.sleeps = timer.addTo(s.sleeps)
	} else if len(s.timers) < maxSurveyed {
		s.timers = append(s.timers, timer)
	}
}

// Sleeps returns the sleeps of a world that has ended.
func (sv *Surveyor) Sleeps() []Sleep {
	var timers []Sleep
	for _, t := range sv.sleeps.timers {
		if _, fired := t.Lasted(); fired {
			timers = t.addTo(timers)
		}
	}
	return MergeSleeps(timers, sv.sleeps.sleeps...)
}
