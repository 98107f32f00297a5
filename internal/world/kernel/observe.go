package kernel

import (
	"math"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

var (
	simObserve     = patched.Func("runtime.simObserve", func(observer) { noWorld[int]() })
	simLimitHold   = patched.Func("runtime.simLimitHold", func(until int64) {})
	simProgramCall = patched.Func("runtime.simProgramCall", func() uintptr { return 0 })
	simDeadline    = patched.Func("runtime.simDeadline", func(previous *timeout, after int64) *timeout { return nil })
)

// These types are declared again in package runtime, where sim_observe.go explains their fields.
type (
	observer struct {
		point func(visit) delay
		timer func(visit, int64) *timeout
		clock func(visit)
		sleep func(visit, int64)
		ticks func(visit, int64) *timeout
	}
	visit struct {
		now       int64
		lost      int64
		rand      uint64
		goroutine uint64
		group     uint32
		how       uint32
		holding   bool
	}
	delay struct {
		until   int64
		wakeups int32
		drawn   bool
	}
	timeout struct {
		ended int64
		fired bool
		last  int64
	}
)

// An Observer follows the program of one world, and holds its goroutines at scheduling points.
//
// All goroutines of the world use it in their turns. It has no lock, because the race detector would
// take that for an order between them, and miss their races. Its methods are marked go:norace instead,
// and use neither maps nor append, which tell the detector of themselves.
type Observer struct {
	hooks     Hooks
	holds     bool // goroutines may be held, so the allowance is kept up to date
	allowance allowance
	readings  readings
	random    *randomHolds // nil unless the seed asks for them
	busy      int          // scheduling points during the current hold, since time last moved
}

// Hooks are called by the goroutines of a program, as if inside [Unmarked]. Each may be nil. The
// race detector sees nothing of what they do, so their locks hide no race of the program.
type Hooks struct {
	// Point is called at each scheduling point that the program's own code has led to. It returns for
	// how long the goroutine may be held there, or 0. That needs [Observer.AllowHolds]. If it asks
	// for more than LongestHold, only pending timeouts limit the hold.
	Point func(Visit) time.Duration
	// Timeout is called when one is set.
	Timeout func(Group, *Timeout)
	// Clock is called when the program's own code has led to a reading of the wall clock.
	Clock func(Visit)
	// Wait is called when the program's own code sets a timeout, starts a ticker or sleeps. A sleep is given as
	// a timeout that has fired already, and a ticker as one that fires many times.
	Wait func(Visit, *Timeout)
}

// A Visit says who calls a hook.
type Visit struct {
	Goroutine uint64
	Group     Group
	// Operation tells apart the scheduling points of one call, such as those before and after a close.
	Operation uint32
	// DuringHold says at a scheduling point that another goroutine is being held.
	DuringHold bool
}

// A Timeout is the deadline of a socket, or a timer that fires once and is not a sleep.
type Timeout struct {
	// Length is after how long it is due, by the world's clock.
	Length time.Duration
	// LimitsHolds says that holds may take only half of it. That is so for timers, and not for sleeps, unless
	// Hooks.Wait changes it. A ticker never limits holds.
	LimitsHolds bool

	state timeout
	due   int64
	lost  int64    // visit.lost when it was set
	next  *Timeout // in the list of an allowance
}

// Lasted returns after how long the timeout has fired, or was stopped or reset. If none of that has
// happened, it returns the whole length. A timer whose channel nobody reads does not fire.
//
//go:norace
func (t *Timeout) Lasted() (d time.Duration, fired bool) {
	if t.state.ended == 0 {
		return t.Length, false
	}
	return t.Length - time.Duration(max(t.due-t.state.ended, 0)), t.state.fired
}

// Span returns when a timeout that has fired was set, and when it fired last, as [Nano] counts.
//
//go:norace
func (t *Timeout) Span() (from, to int64) { return t.due - int64(t.Length), t.state.last }

// A Deadline makes a deadline that the simulator keeps known to the observer of the current world.
type Deadline struct{ current *timeout }

// Set says after how much of the world's time the deadline is due now. 0 means never.
func (d *Deadline) Set(after time.Duration) { d.current = simDeadline(d.current, int64(after)) }

// SetHooks replaces the hooks. That alone does not change the world, in which it is called.
//
//go:norace
func (o *Observer) SetHooks(hooks Hooks) {
	o.hooks = hooks
	simObserve(o.forRuntime())
}

// AllowHolds lets Hooks.Point hold goroutines. Holds respect the timeouts that are set from now on.
//
//go:norace
func (o *Observer) AllowHolds() {
	o.holds = true
	simObserve(o.forRuntime())
}

// holdAtRandom prepares the observer for the world of a holding seed.
func (o *Observer) holdAtRandom(seed uint64) observer {
	o.holds, o.random = true, newRandomHolds(seed)
	return o.forRuntime()
}

//go:norace
func (o *Observer) forRuntime() (calls observer) {
	if o.holds || o.hooks.Point != nil {
		calls.point = o.atPoint
	}
	if o.holds || o.hooks.Timeout != nil || o.hooks.Wait != nil {
		calls.timer = o.atTimer
	}
	if o.holds || o.hooks.Clock != nil {
		calls.clock = o.atClock
	}
	if o.hooks.Wait != nil {
		calls.sleep, calls.ticks = o.atSleep, o.atTicker
	}
	return calls
}

// maxBusy is after how many scheduling points without a pause a hold ends. The other goroutines may
// be waiting for the held one in a loop.
const maxBusy = 2000

//go:norace
func (o *Observer) atPoint(v visit) delay {
	if o.holds {
		o.account(v)
	}
	if o.hooks.Point != nil && simProgramCall() != 0 {
		longest := o.hooks.Point(Visit{v.goroutine, Group(v.group), v.how, v.holding})
		if longest > 0 {
			o.random = nil // a random hold would end this one
			return o.hold(v, longest, math.MaxInt32, harmlessToPlans)
		}
	}
	if o.random != nil {
		held := o.random.visit(v)
		if held {
			d := o.hold(v, o.random.longest, o.random.wakeups, primitivePackages)
			d.drawn = true
			return d
		}
	}
	return delay{}
}

// account notes the time that was lost, and ends a hold that others seem to wait for.
//
//go:norace
func (o *Observer) account(v visit) {
	o.busy++
	if v.lost != o.allowance.lost {
		o.busy = 0
	}
	if v.holding && o.busy > maxBusy {
		simLimitHold(v.now)
	}
	o.allowance.update(v)
}

// hold is given the packages that make no deadline of a time.
//
//go:norace
func (o *Observer) hold(v visit, longest time.Duration, wakeups int32, harmless []string) delay {
	o.busy = 0
	longest = o.allowance.grant(v, longest)
	if longest > 0 && o.readings.mayBeSettingDeadline(v, harmless) {
		longest = 0
	}
	return delay{until: v.now + max(int64(longest), 1), wakeups: wakeups}
}

//go:norace
func (o *Observer) atTimer(v visit, due int64) *timeout {
	if due <= v.now {
		return nil
	}
	t := &Timeout{Length: time.Duration(due - v.now), LimitsHolds: true, due: due, lost: v.lost}
	if o.hooks.Timeout != nil {
		o.hooks.Timeout(Group(v.group), t)
	}
	if o.hooks.Wait != nil && simProgramCall() != 0 {
		o.tellWait(v, t)
	}
	if o.holds {
		o.readings.remove(v)
	}
	if o.holds && t.LimitsHolds {
		o.limitHolds(v, t)
	}
	return &t.state
}

//go:norace
func (o *Observer) limitHolds(v visit, t *Timeout) {
	o.allowance.add(t, v.now)
	simLimitHold(v.now + int64(t.slack(v)))
}

//go:norace
func (o *Observer) tellWait(v visit, t *Timeout) {
	o.hooks.Wait(Visit{Goroutine: v.goroutine, Group: Group(v.group)}, t)
}

//go:norace
func (o *Observer) atSleep(v visit, until int64) {
	if simProgramCall() == 0 {
		return
	}
	over := timeout{ended: until, fired: true, last: until}
	t := &Timeout{Length: time.Duration(until - v.now), due: until, state: over}
	o.tellWait(v, t)
	if o.holds && t.LimitsHolds {
		o.limitHolds(v, &Timeout{Length: t.Length, due: until, lost: v.lost})
	}
}

//go:norace
func (o *Observer) atTicker(v visit, first int64) *timeout {
	if simProgramCall() == 0 {
		return nil
	}
	t := &Timeout{Length: time.Duration(first - v.now), due: first}
	o.tellWait(v, t)
	return &t.state
}

//go:norace
func (o *Observer) atClock(v visit) {
	if simProgramCall() == 0 {
		return
	}
	if o.holds {
		o.readings.add(v)
	}
	if o.hooks.Clock != nil {
		o.hooks.Clock(Visit{Goroutine: v.goroutine, Group: Group(v.group)})
	}
}
