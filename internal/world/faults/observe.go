package faults

import (
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// An observation has what an injector learns from the runtime, beyond the calls of a program. The lock
// of Injector.sites guards it.
type observation struct {
	holds  []*ambush    // that wait for their visits
	clocks *clockSurvey // nil unless SurveyForSweep was called
	timers *timerSurvey // likewise
	locks  *lockSurvey  // likewise, and once a node has used its disk or the network
	sleeps *sleepSurvey // nil unless SurveySleeps was called
	long   *longHolder  // nil unless HoldLong was called

	surveysLocks bool
	onlyCalls    bool          // see SurveyCalls
	requestLocks *requestLocks // nil until a storm of workload.Serial begins
}

// SurveyForSweep is Survey, and also notes the program's clocks and timeouts, and on request its locks
// and channels. It is called before Start.
func (in *Injector) SurveyForSweep(locks bool) {
	in.Survey()
	in.clocks, in.timers = new(clockSurvey), new(timerSurvey)
	if locks {
		in.locks = newLockSurvey()
	}
	in.surveysLocks = locks
}

// SurveyCalls is a cheaper [Injector.SurveyForSweep] for a world whose sweep has only stalls.
func (in *Injector) SurveyCalls() {
	in.SurveyForSweep(false)
	in.onlyCalls = true
}

// SurveyRequestLocks lets such a sweep have holds too. It is called before the phase Storming.
func (in *Injector) SurveyRequestLocks() { in.surveysLocks = in.onlyCalls }

// startObserving is called inside kernel.Unmarked when the world begins.
func (in *Injector) startObserving() {
	if in.clocks != nil || in.sleeps != nil || in.long != nil {
		in.setHooks()
	}
	if in.long != nil {
		in.Observer.AllowHolds()
	}
	if in.Given {
		in.giveHolds(in.Plan, 0)
	}
}

// setHooks asks the runtime for no more than is needed now, since each hook slows the world down.
func (in *Injector) setHooks() {
	var hooks kernel.Hooks
	if in.locks != nil || len(in.holds) > 0 || in.notesRequestLocks() {
		hooks.Point = in.atPoint
	}
	if in.clocks != nil && !in.onlyCalls {
		hooks.Clock, hooks.Timeout = in.atClock, in.atTimeout
	}
	if in.sleeps != nil {
		hooks.Wait = in.atWait
	}
	if in.long != nil {
		hooks.Point, hooks.Wait = in.atLongHoldPoint, in.atLongHoldWait
	}
	in.Observer.SetHooks(hooks)
}

// observeCall notes that a node uses its disk or the network.
func (in *Injector) observeCall(c *reached) {
	if in.locks != nil {
		in.locks = nil
		in.setHooks()
	}
	// A real program has no stack, and reads its clock without the runtime. It may do so at any call.
	if in.clocks != nil && c.stack.Funcs == nil {
		in.noteReading(c.Node, c.stack)
	}
}

// stormOf returns the storm that may give a node the faults of a sweep at some time, or nil.
func (s *survey) stormOf(node string, at time.Duration) *generator {
	for _, g := range s.storms {
		if g.storm.sweeps(node) && (g.end == 0 || at < g.end) {
			return g.generator
		}
	}
	return nil
}
