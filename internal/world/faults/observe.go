package faults

import (
	"time"

	"github.com/terrella-go/terrella/internal/world/footprint"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A Surveyor notes what the program of a world does while storms last, such as its calls, its timers and its locks. It
// changes no run, and notes only what it has been asked for. The lock of Injector.sites guards it.
type Surveyor struct {
	// These name nodes for a sweep of workload.Serial; see control.Storage for the first two.
	Transactional, Outsiders, Clients []string
	// Catalogs has those of the databases, by their nodes. It is nil unless footprints can be believed.
	Catalogs map[string]footprint.Catalog

	in     *Injector
	calls  *callLog     // nil unless NoteCalls was called
	survey *survey      // nil unless Survey was called
	clocks *clockSurvey // nil unless SurveyForSweep was called
	timers *timerSurvey // nil unless SurveyForSweep was called
	locks  *lockSurvey  // nil unless SurveyForSweep has asked, and once a node has used its disk or the network
	sleeps *sleepSurvey // nil unless SurveySleeps was called

	traffic *traffic // nil unless LearnFootprints was called

	surveysLocks bool
	onlyCalls    bool          // see SurveyCalls
	requestLocks *requestLocks // nil until a storm of workload.Serial begins
}

// A Planner turns the notes on a world that has ended into the faults of a sweep.
type Planner struct {
	*Surveyor
	modules map[string]bool    // see transports
	queries map[[2]string]bool // see onlyQueries; by server and SQL
}

// Planner returns the planner for the notes so far.
func (sv *Surveyor) Planner() *Planner {
	return &Planner{Surveyor: sv, queries: make(map[[2]string]bool)}
}

// SurveyForSweep is Survey, and also notes the program's clocks and timeouts, and on request its locks
// and channels. It is called before Start.
func (sv *Surveyor) SurveyForSweep(locks bool) {
	sv.Survey()
	sv.clocks, sv.timers = new(clockSurvey), new(timerSurvey)
	if locks {
		sv.locks = newLockSurvey()
	}
	sv.surveysLocks = locks
}

// SurveyCalls is a cheaper [Surveyor.SurveyForSweep] for a world whose sweep has only stalls.
func (sv *Surveyor) SurveyCalls() {
	sv.SurveyForSweep(false)
	sv.onlyCalls = true
}

// SurveyRequestLocks lets such a sweep have holds too. It is called before the phase Storming.
func (sv *Surveyor) SurveyRequestLocks() { sv.surveysLocks = sv.onlyCalls }

// startObserving is called inside kernel.Unmarked when the world begins.
func (in *Injector) startObserving() {
	if in.Surveyor.clocks != nil || in.Surveyor.sleeps != nil || in.long != nil {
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
	if in.Surveyor.locks != nil || len(in.holds) > 0 || in.Surveyor.notesRequestLocks() {
		hooks.Point = in.atPoint
	}
	if in.Surveyor.clocks != nil && !in.Surveyor.onlyCalls {
		hooks.Clock, hooks.Timeout = in.Surveyor.atClock, in.Surveyor.atTimeout
	}
	if in.Surveyor.sleeps != nil {
		hooks.Wait = in.Surveyor.atWait
	}
	if in.long != nil {
		hooks.Point, hooks.Wait = in.atLongHoldPoint, in.atLongHoldWait
	}
	in.Observer.SetHooks(hooks)
}

// observeCall notes that a node uses its disk or the network.
func (sv *Surveyor) observeCall(c *reached) {
	if sv.locks != nil {
		sv.locks = nil
		sv.in.setHooks()
	}
	// A real program has no stack, and reads its clock without the runtime. It may do so at any call.
	if sv.clocks != nil && c.stack.Funcs == nil {
		sv.noteReading(c.Node, c.stack)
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
