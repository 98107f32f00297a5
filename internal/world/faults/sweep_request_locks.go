package faults

import (
	"slices"

	"github.com/terrella-go/terrella/internal/world/footprint"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A request for a store in its own process holds that store's lock at each of its calls, so no stall lets another
// request in between. A hold before it takes the lock does.

// requestLocks notes where the first request of a scenario uses locks, channels and atomic values.
type requestLocks struct {
	visits map[string]int // by function, as holds count them
	all    []requestLock
	// taken has the locks until the request's work is done. It is true for those that the idle system takes too.
	taken map[takenLock]bool
}

type takenLock struct {
	lock *site.Lock
	path *site.Path
}

// A requestLock is the first scheduling point that one line of the program has reached.
type requestLock struct {
	lockSite
	path  *site.Path
	node  string
	visit lockVisit
}

// notesRequestLocks is called with the lock of the sites held.
func (sv *Surveyor) notesRequestLocks() bool {
	last := Requesting
	if sv.traffic != nil && len(sv.in.sites.struck) == 0 {
		last = Idling
	}
	return sv.requestLocks != nil && sv.survey.phase <= last
}

func (sv *Surveyor) noteRequestLock(node string, v kernel.Visit, stack *site.Stack, path *site.Path) {
	s, now := sv.requestLocks, sv.in.now()
	s.visits[stack.Funcs[0]]++
	isKnown := func(other requestLock) bool { return other.path.Key == path.Key }
	isSwept := sv.survey.stormOf(node, now) != nil && !slices.Contains(sv.Outsiders, node)
	if isSwept && sv.traffic != nil && sv.survey.phase >= Requesting {
		at := takenLock{site.LockHere(), path}
		s.taken[at] = s.taken[at] || sv.survey.phase == Idling
	}
	isOfRequest := sv.survey.phase == Requesting && path.Key != "" && isSwept
	if !isOfRequest || len(s.all) == maxLockSites || slices.ContainsFunc(s.all, isKnown) {
		return
	}
	s.all = append(s.all, requestLock{
		lockSite: lockSite{lockSiteID: lockSiteID{stack, v.Operation}}, path: path, node: node,
		visit: lockVisit{s.visits[stack.Funcs[0]], v.Goroutine, now},
	})
}

// requestHolds returns a hold for each line of the nodes that make some calls, unless a stall of one of those covers it.
func (pl *Planner) requestHolds(calls []*surveyedCall) (list []RequestFault) {
	if pl.requestLocks == nil || pl.survey.hasJob || !pl.in.feeds[0].storms[0].uses(Hold) {
		return nil
	}
	for _, at := range pl.requestLocks.all {
		onNode := func(c *surveyedCall) bool { return c.Node == at.node }
		onLine := func(c *surveyedCall) bool { return onNode(c) && c.Kind == site.Request && c.path.Key == at.path.Key }
		if !slices.ContainsFunc(calls, onNode) || slices.ContainsFunc(calls, onLine) {
			continue
		}
		usesServer := func(c *surveyedCall) bool { return onNode(c) && c.site.swept && c.storm.storm.isServer(c.peer) }
		f := at.holds([]lockVisit{at.visit}, kernel.LongestHold)[0]
		f.Inject, f.Effect = 1, Stalled
		hold := RequestFault{
			SweptFault: f, Site: at.site(), Node: at.node, Key: hash(Hold + at.path.Key), Awaited: true,
			Embedded: pl.survey.writers[at.node] || !slices.ContainsFunc(pl.survey.calls, usesServer),
		}
		if hold.Embedded || pl.mayGuardData(at.path) {
			hold.Touches = footprint.Anything()
		}
		list = append(list, hold)
	}
	return list
}

// mayGuardData reports whether a line of the program takes a lock through which another request can affect it. A hold
// at any other line does the same as a stall at the next call.
func (pl *Planner) mayGuardData(line *site.Path) bool {
	if pl.traffic == nil {
		return true
	}
	for at := range pl.requestLocks.taken {
		if at.path.Key == line.Key && pl.guardsData(at.lock) {
			return true
		}
	}
	return false
}
