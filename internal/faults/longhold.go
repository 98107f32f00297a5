package faults

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/hooks/site"
	"github.com/terrella-go/terrella/internal/kernel"
)

// A LongHold delays one goroutine until others have finished their sleeps, to find out whether those sleeps hide a race.
// No test has promised to survive that, so it is not a fault, and no plan can have it.
//
// By default it takes at most half of each timeout, and of the time that the test gives the program.
type LongHold struct {
	// Nth chooses the moment. It counts the first few visits of all scheduling points, from 1.
	Nth    int
	Length time.Duration
	// Outlasts are the waits that don't limit the hold, although they may use a timer.
	Outlasts []Sleep
	// OutlastsTest says that the calls of TestWaits don't limit it either.
	OutlastsTest bool
}

type longHolder struct {
	LongHold
	visits  map[lockSiteID]int
	moments int
	place   string
}

// HoldLong gives the world a long hold in place of any other holds and surveys. It is called before Start.
func (in *Injector) HoldLong(h LongHold) {
	in.long = &longHolder{LongHold: h, visits: make(map[lockSiteID]int)}
}

// HeldAt names the place of the long hold in a world that has ended. It returns "" if its moment never came.
func (in *Injector) HeldAt() string { return in.long.place }

// TestWaits is called when the test gives the program some time through the simulator, whose timers no hook sees.
func (in *Injector) TestWaits(d time.Duration) {
	if in.long != nil && !in.long.OutlastsTest {
		new(kernel.Deadline).Set(d)
	}
}

// atLongHoldPoint is kernel.Hooks.Point.
func (in *Injector) atLongHoldPoint(v kernel.Visit) time.Duration {
	stack, _ := site.Here("")
	if stack.Funcs == nil || stack.Standard {
		return 0
	}
	in.sites.mu.Lock()
	defer in.sites.mu.Unlock()
	h, id := in.long, lockSiteID{stack, v.Operation}
	if h.visits[id] == firstVisits {
		return 0
	}
	h.visits[id]++
	h.moments++
	if h.moments != h.Nth {
		return 0
	}
	h.place = pointName(stack)
	return h.Length
}

// atWait is kernel.Hooks.Wait.
func (h *longHolder) atWait(v kernel.Visit, t *kernel.Timeout) {
	switch s, _ := sleepHere(v, t.Length); {
	case slices.ContainsFunc(h.Outlasts, s.SamePlace):
		t.LimitsHolds = false
	case s.OfTest:
		t.LimitsHolds = true
	}
}
