package faults

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A timerSurvey notes the timeouts that nodes set. The code behind a timeout runs only if a call hangs
// for long enough, so a sweep has to stall one for that long, or admit that it has not.
type timerSurvey struct {
	byStack map[*site.Stack]*timerSite
	all     []*timerSite // in the order of their first timers
	count   int
}

type timerSite struct {
	stack  *site.Stack
	timers []surveyedTimer
}

type surveyedTimer struct {
	*kernel.Timeout
	node  string
	set   time.Duration
	calls int // how many were surveyed by then
}

// A guardedCall was made while a timer of its node or of its peer was pending.
type guardedCall struct {
	*surveyedCall
	timer surveyedTimer
}

const (
	// mostGuarded is how many call sites get a further stall for the sake of one timer.
	mostGuarded = 4
	// timerMargin is how long such a stall goes on after the timer has fired.
	timerMargin = time.Second
	// namedTimers is how many of the timers that never fire are named.
	namedTimers = 4
)

// atTimeout is kernel.Hooks.Timeout.
func (sv *Surveyor) atTimeout(group kernel.Group, t *kernel.Timeout) {
	node := sv.in.cluster.Owner(group)
	stack, _ := site.Here("")
	sv.in.sites.mu.Lock()
	defer sv.in.sites.mu.Unlock()
	s := sv.timers
	if node == "" || stack.Funcs == nil || stack.Standard || s.count == maxSurveyed {
		return
	}
	if s.byStack == nil {
		s.byStack = make(map[*site.Stack]*timerSite)
	}
	at := s.byStack[stack]
	if at == nil {
		at = &timerSite{stack: stack}
		s.byStack[stack], s.all = at, append(s.all, at)
	}
	at.timers = append(at.timers, surveyedTimer{t, node, sv.in.now(), len(sv.survey.calls)})
	s.count++
}

// guarded returns the first call of each site that the timers may have waited for. It returns none if
// one of them has fired anyway.
func (s *timerSite) guarded(calls []*surveyedCall) (list []guardedCall) {
	seen := make(map[*surveyedSite]bool)
	next := make(map[string]int) // by node: the first call that no earlier timer has covered
	for _, t := range s.timers {
		lasted, fired := t.Lasted()
		if fired {
			return nil
		}
		i := max(next[t.node], t.calls)
		for ; i < len(calls) && calls[i].at <= t.set+lasted; i++ {
			c := calls[i]
			if c.site.swept && !seen[c.site] && (c.Node == t.node || c.peer == t.node) {
				seen[c.site] = true
				list = append(list, guardedCall{c, t})
			}
		}
		next[t.node] = i
	}
	return list
}

// A LongTimer is one that no stall of a sweep can outlast.
type LongTimer struct {
	Length time.Duration
	// Place is where it is set, and Obstacle says what ends a stall too soon.
	Place, Obstacle string
}

// NameTimers returns noun phrases for some timers.
func NameTimers(timers []LongTimer) (phrases []string) {
	for _, t := range timers[:min(len(timers), namedTimers)] {
		phrases = append(phrases, fmt.Sprintf("the timer of %v at %s, which no stall outlasts because %s",
			t.Length, t.Place, t.Obstacle))
	}
	if more := len(timers) - namedTimers; more > 0 {
		phrases = append(phrases, source.Count(more, "more such timer"))
	}
	return phrases
}

// sweepTimers adds the stalls that the timers need to the sites of a sweep. It returns the timers
// that no stall can outlast, those of the user's own code first.
func (pl *Planner) sweepTimers(out *Sweep, elapsed time.Duration) []LongTimer {
	var own, ofLibraries []LongTimer
	for _, s := range pl.timers.all {
		long := pl.outlast(s, out, elapsed)
		switch {
		case long == LongTimer{} || slices.Contains(own, long) || slices.Contains(ofLibraries, long):
		case s.stack.Within == "":
			own = append(own, long)
		default:
			ofLibraries = append(ofLibraries, long)
		}
	}
	return append(own, ofLibraries...)
}

// outlast is sweepTimers for the timers of one site.
func (pl *Planner) outlast(s *timerSite, out *Sweep, elapsed time.Duration) (long LongTimer) {
	outlasted, added := false, 0
	for _, c := range s.guarded(pl.survey.calls) {
		id := c.site.site(c.site.path).ID
		i := slices.IndexFunc(out.Sites, func(at SweptSite) bool { return at.ID == id })
		if i < 0 || added == mostGuarded {
			continue
		}
		f, obstacle := pl.stallBeyond(c, elapsed)
		if obstacle != "" {
			long = cmp.Or(long, LongTimer{c.timer.Length.Round(time.Millisecond), s.stack.Places[0], obstacle})
		}
		if f == nil {
			continue
		}
		outlasted = true
		at := &out.Sites[i]
		suffices := func(o SweptFault) bool { return o.Kind == f.Kind && o.When == f.When && o.For >= f.For }
		if !slices.ContainsFunc(at.First, suffices) && !slices.ContainsFunc(at.Later, suffices) {
			at.First = append(at.First, *f)
			added++
		}
	}
	if outlasted {
		return LongTimer{}
	}
	return long
}

// stallBeyond returns a stall of a call that lasts until its timer has fired, or else says what is in
// the way. It returns neither if the storm allows no stall there. No stall goes on after healing,
// since a test may count on that.
func (pl *Planner) stallBeyond(c guardedCall, elapsed time.Duration) (_ *SweptFault, obstacle string) {
	f, ok := pl.sweptFault(c.surveyedCall, &sweepStrike{effect: Stalled, kinds: stall, edge: AtStart})
	if !ok {
		return nil, ""
	}
	g, length := c.storm, c.timer.Length
	healed := pl.in.feeds[g.call].calledOff
	switch {
	case g.end > 0 && length >= g.end-c.at:
		return nil, "the storm ends first"
	case healed > 0 && length >= healed-c.at:
		return nil, "the test heals it first"
	case length >= elapsed-c.at:
		return nil, "the test ends first"
	case length < f.For:
		return &f, ""
	case g.storm.Length > 0:
		return nil, "the storm's Length is too short"
	case !g.storm.sweeps(c.timer.node):
		return nil, "it may be the test's own limit"
	}
	f.For = length + timerMargin
	if g.end > 0 {
		f.For = min(f.For, g.end-c.at)
	}
	timed := f.Fault
	timed.When = When{At: c.at}
	if !g.affords(pl.in.sites.struck, timed) {
		return nil, "the storm tolerates no longer one"
	}
	return &f, ""
}
