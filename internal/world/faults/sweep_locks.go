package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A lockSurvey notes where a program uses locks, channels, wait groups and atomic values, so that a
// sweep can hold a goroutine at each of these places.
type lockSurvey struct {
	visits    map[string]int // by function, as holds count them
	byID      map[lockSiteID]*lockSite
	all       []*lockSite // in the order of their first visits
	truncated bool
}

type lockSiteID struct {
	stack     *site.Stack
	operation uint32
}

type lockSite struct {
	lockSiteID
	first  []lockVisit
	latest lockVisit
	// meetings are the visits shortly before another goroutine did something for the first time, such
	// as a shutdown. Of the many rounds of a loop, only that one can race with it.
	meetings []lockVisit
}

type lockVisit struct {
	nth       int
	goroutine uint64
	at        time.Duration
}

const (
	maxLockSites = 500
	// A site gets holds at so many of its first visits, and at so many of its last meetings.
	firstVisits, lastMeetings = 2, 4
	// briefHold lets the others run until they wait, but hardly lets a sleeper wake up. A longer hold
	// may give them the time to repair what it has broken.
	briefHold = time.Millisecond
)

func newLockSurvey() *lockSurvey {
	return &lockSurvey{visits: make(map[string]int), byID: make(map[lockSiteID]*lockSite)}
}

func (s *lockSurvey) add(v kernel.Visit, stack *site.Stack, now time.Duration) {
	s.visits[stack.Funcs[0]]++
	id, visit := lockSiteID{stack, v.Operation}, lockVisit{s.visits[stack.Funcs[0]], v.Goroutine, now}
	at := s.byID[id]
	if at == nil && len(s.all) == maxLockSites {
		s.truncated = true
		return
	}
	if at == nil {
		for _, other := range s.all {
			other.meet(visit)
		}
		at = &lockSite{lockSiteID: id}
		s.byID[id], s.all = at, append(s.all, at)
	}
	if len(at.first) < firstVisits {
		at.first = append(at.first, visit)
	}
	at.latest = visit
}

// meet keeps the latest visit of the site, if a hold there could last until the first visit of another.
func (s *lockSite) meet(other lockVisit) {
	near := other.goroutine != s.latest.goroutine && other.at-s.latest.at < kernel.LongestHold
	if near && !slices.Contains(s.meetings, s.latest) {
		s.meetings = append(s.meetings, s.latest)
	}
}

// sweepLocks adds the sites of a program without I/O to a sweep.
func (pl *Planner) sweepLocks(out *Sweep) {
	if pl.locks == nil || pl.excludes(Hold) {
		return
	}
	for _, at := range pl.locks.all {
		meetings := at.meetings[max(len(at.meetings)-lastMeetings, 0):]
		later := slices.Compact(append(slices.Clone(meetings), at.latest))
		later = slices.DeleteFunc(later, func(v lockVisit) bool { return slices.Contains(at.first, v) })
		first := slices.Concat(at.holds(at.first, kernel.LongestHold), at.holds(at.first[:1], briefHold))
		out.Sites = append(out.Sites, SweptSite{at.site(), first, at.holds(later, kernel.LongestHold)})
	}
	if pl.locks.all != nil {
		out.Gaps = append(out.Gaps, fmt.Sprintf("the races of goroutines that its seed keeps more than %v apart", kernel.LongestHold))
	}
	if pl.locks.truncated {
		out.Gaps = append(out.Gaps, fmt.Sprintf("the uses of locks and channels beyond the first %d", maxLockSites))
	}
}

// excludes reports whether a storm of the test has a kind of fault in its Without.
func (pl *Planner) excludes(kind string) bool {
	return slices.ContainsFunc(pl.in.feeds, func(fd *feed) bool {
		return slices.ContainsFunc(fd.storms, func(s Storm) bool { return slices.Contains(s.Without, kind) })
	})
}

func (s *lockSite) site() Site {
	places := s.stack.Places
	return Site{
		ID:      prng.Seed(0).Name(Hold).Name(strings.Join(places, " ")).Num(uint64(s.operation)).Uint64(),
		Name:    "scheduling point in " + pointName(s.stack),
		Callers: places[min(len(places), 2):],
		Purpose: "for locks and channels",
		File:    s.stack.File,
		Line:    s.stack.Line,
	}
}

// holds returns a fault for each of some visits. They have no Effect, since a moment's delay is no stall.
func (s *lockSite) holds(visits []lockVisit, longest time.Duration) (list []SweptFault) {
	for _, v := range visits {
		f := Fault{Kind: Hold, Groups: [][]string{{s.stack.Funcs[0]}}, Amount: int64(longest)}
		f.When = When{Nth: v.nth, Event: Visit}
		list = append(list, SweptFault{Fault: f, At: v.at})
	}
	return list
}
