package faults

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A LongHold delays one goroutine until others have finished their sleeps, to find out whether those sleeps hide a race.
// No test has promised to survive that, so it is not a fault, and no plan can have it.
//
// By default it takes at most half of each timeout, and of the time that the test gives the program.
type LongHold struct {
	// Nth chooses the moment. It counts the first few visits of all scheduling points, from 1.
	Nth    int
	Length time.Duration
	// EndsAt, unless it is 0, is a later moment, at which another goroutine gives way to the held one.
	EndsAt int
	// Sleeps tell the timers that only let time pass from those that are timeouts.
	Sleeps []Sleep
	// OutlastedWaits is how many waits of the test, from its first on, don't limit the hold.
	OutlastedWaits int
}

// Held says what has become of a long hold.
type Held struct {
	Place string
	// Previous is the last moment of the same goroutine before the hold, or 0, and Since is the time between the two.
	Previous int
	Since    time.Duration
	// Moments is how many others came during the hold.
	Moments int
	// LimitingWait is the number of the test's wait that has limited the hold, if a full hold would outlast it. Otherwise it is 0.
	LimitingWait int
}

type longHolder struct {
	LongHold
	visits   map[lockSiteID]int
	moments  []holdMoment
	waitEnds []time.Duration // of the test
	held     *Held
}

type holdMoment struct {
	goroutine uint64
	at        time.Duration
}

// HoldLong gives the world a long hold in place of any other holds and surveys. It is called before Start.
func (in *Injector) HoldLong(h LongHold) {
	in.long = &longHolder{LongHold: h, visits: make(map[lockSiteID]int)}
}

// Held describes the long hold of a world that has ended. It returns nil if its moment never came.
func (in *Injector) Held() *Held {
	h := in.long
	if h.held == nil {
		return nil
	}
	start := h.moments[h.Nth-1]
	for i, m := range h.moments[:h.Nth-1] {
		if m.goroutine == start.goroutine {
			h.held.Previous, h.held.Since = i+1, start.at-m.at
		}
	}
	for i, end := range h.waitEnds {
		if i >= h.OutlastedWaits && start.at < end && end < start.at+h.Length {
			h.held.LimitingWait = i + 1
			break
		}
	}
	return h.held
}

// TestWaits is called when the test gives the program some time through the simulator, whose timers no hook sees.
func (in *Injector) TestWaits(d time.Duration) {
	if in.long == nil {
		return
	}
	var limitsHold bool
	kernel.Unmarked(0, func() { limitsHold = in.countTestWait(d) })
	if limitsHold {
		new(kernel.Deadline).Set(d)
	}
}

// TestTimeout is like TestWaits for a wait that ends as soon as the program is ready. That always limits the hold.
func (in *Injector) TestTimeout(d time.Duration) (end func()) {
	if in.long == nil {
		return func() {}
	}
	var deadline kernel.Deadline
	deadline.Set(d)
	return func() { deadline.Set(0) }
}

func (in *Injector) countTestWait(d time.Duration) (limitsHold bool) {
	in.sites.mu.Lock()
	defer in.sites.mu.Unlock()
	h := in.long
	h.waitEnds = append(h.waitEnds, in.now()+d)
	return len(h.waitEnds) > h.OutlastedWaits
}

// atLongHoldWait is kernel.Hooks.Wait.
func (in *Injector) atLongHoldWait(v kernel.Visit, t *kernel.Timeout) {
	switch s, _ := sleepHere(v, t.Length); {
	case slices.ContainsFunc(in.long.Sleeps, s.SamePlace):
		t.LimitsHolds = s.OfTest && in.countTestWait(t.Length)
	case s.OfTest:
		t.LimitsHolds = true
	}
}

// atLongHoldPoint is kernel.Hooks.Point.
func (in *Injector) atLongHoldPoint(v kernel.Visit) time.Duration {
	// To give way is to be held in turn. That has to ask for more than an ordinary hold, whose allowance is spent by then.
	const givingWay = kernel.LongestHold + 1
	in.sites.mu.Lock()
	defer in.sites.mu.Unlock()
	h := in.long
	if h.held != nil && !v.DuringHold {
		return 0
	}
	stack, _ := site.Here("")
	id := lockSiteID{stack, v.Operation}
	if stack.Funcs == nil || stack.Standard || h.visits[id] == firstVisits {
		return 0
	}
	h.visits[id]++
	h.moments = append(h.moments, holdMoment{v.Goroutine, in.now()})
	switch len(h.moments) {
	case h.Nth:
		h.held = &Held{Place: pointName(stack)}
		return h.Length
	case h.EndsAt:
		return givingWay
	}
	if h.held != nil {
		h.held.Moments++
	}
	return 0
}
