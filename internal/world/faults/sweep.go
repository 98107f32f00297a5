package faults

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/footprint"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// A Sweep has the faults that can happen at the calls of one world.
type Sweep struct {
	// Scripted are the faults that the test names itself.
	Scripted []Fault     `json:",omitempty"`
	Sites    []SweptSite `json:",omitempty"`
	// OfRequest and Writes are set for a world of workload.Serial without faults, and OfRecovery for one with faults.
	OfRequest, OfRecovery []RequestFault `json:",omitempty"`
	Writes                []Write        `json:",omitempty"`
	// ShorterOutage is for such a world with an outage. Unless it is 0, an outage of that length is worth a try too.
	ShorterOutage time.Duration `json:",omitempty"`
	// Functions are the user's functions that work for the scenario of such a world; see site.Path.
	Functions []string `json:",omitempty"`
	// Footprint is what that work touches.
	Footprint footprint.Set `json:",omitzero"`
	// Routine has the lines that make calls even while the system is idle; see [Planner.Likeness].
	Routine []string `json:",omitempty"`
	// Struck is the last fault of the world's own plan, or nil if that has not begun.
	Struck *Hit `json:",omitempty"`
	// Truncated says that the world has made more calls than a survey notes.
	Truncated bool `json:",omitempty"`
	// Gaps are noun phrases for what the world has left untried. They name the first LongTimers, too.
	Gaps       []string    `json:",omitempty"`
	LongTimers []LongTimer `json:",omitempty"`
}

// A SweptSite is a call site with its faults.
type SweptSite struct {
	Site
	// First has the faults at the site's first calls, and Later those at the later calls that are chosen.
	First, Later []SweptFault `json:",omitempty"`
}

// A SweptFault can be added to the plan of the world that was surveyed. That world is the same
// until the fault begins.
type SweptFault struct {
	Fault
	Effect Effect
	// At is when its call comes.
	At time.Duration
}

// A sweepStrike is a fault that a sweep tries at some kinds of calls.
type sweepStrike struct {
	effect Effect
	kinds  string // the first that the storm allows is used
	edge   Edge
	calls  string
	disk   bool // it is only for nodes that change their disks, since it is otherwise like another row
}

// changingCalls are those by which a process changes anything outside of it.
const changingCalls = "write sync rename remove request answer send"

var messageCalls = []string{site.Request, site.Answer, site.Send}

// sweepStrikes are in the order in which a site gets them. A request loses its answer at the call
// that sends that answer.
var sweepStrikes = []sweepStrike{
	{ProcessKilled, "kill crash", AtEnd, "open write truncate rename remove request answer send", false},
	{ProcessKilled, "crash kill", AtEnd, "write sync truncate rename remove request answer send", true},
	{ResponseLost, "reset-conns", AtStart, "request answer", false},
	{Fails, "reset-conns", AtStart, "request", false},
	{Fails, "short-write disk-full", AtStart, "write", false},
	{Fails, "fsync-error", AtStart, "sync", false},
	{Fails, "io-error", AtStart, "open read", false},
	{Stalled, stall, AtStart, changingCalls, false},
	{ProcessKilled, "kill crash", AtStart, "write truncate rename remove request answer send", false},
	{ProcessKilled, "crash kill", AtStart, "sync", false},
	{ResponseLost, "forget-conns", AtStart, "request answer", false},
	{Stalled, "pause", AtStart, changingCalls, false},
}

const (
	// sweepDown is how long a process is gone, and sweepStill how long it stands still. Healing
	// ends both sooner.
	sweepDown, sweepStill = time.Second, time.Minute
	// sweepError is how long a disk waits for the call that is to fail, which is longer than a
	// goroutine is late.
	sweepError = 200 * time.Millisecond
)

// Sweep returns the faults for the sites of a world that has ended after some time, except for the
// sites with the known IDs. It returns nil unless SurveyForSweep was called.
func (pl *Planner) Sweep(known []uint64, elapsed time.Duration) *Sweep {
	s := pl.survey
	if pl.clocks == nil {
		return nil
	}
	out := pl.SweepRequest()
	for _, at := range s.all {
		swept := SweptSite{Site: at.site(at.path)}
		if !at.swept || slices.Contains(known, swept.ID) {
			continue
		}
		first, later := at.chosen(cmp.Or(pl.in.calm, elapsed))
		swept.First, swept.Later = pl.sweptFaults(first), pl.sweptFaults(later)
		out.Sites = append(out.Sites, swept)
	}
	long := pl.sweepTimers(out, elapsed)
	if len(known) == 0 { // otherwise a stall at a known site may outlast these timers
		out.LongTimers, out.Gaps = long, NameTimers(long)
	}
	pl.sweepClocks(out)
	pl.sweepLocks(out)
	out.Sites = slices.DeleteFunc(out.Sites, func(at SweptSite) bool { return slices.Contains(known, at.ID) })
	return out
}

// SweepRequest is Sweep without the sites, whose faults take long to work out.
func (pl *Planner) SweepRequest() *Sweep {
	s := pl.survey
	out := &Sweep{Scripted: s.scripted, Truncated: s.truncated}
	pl.sweepRequest(out)
	for _, f := range s.struck {
		if n := len(pl.in.Plan); n > 0 && f.String() == pl.in.Plan[n-1].String() && !pl.clocks.missed(&f) {
			hit := f.hit(s.exposed(&f))
			out.Struck = &hit
		}
	}
	return out
}

// Sweepable reports whether a sweep could have planned the fault.
func (f *Fault) Sweepable() bool { return f.When.Edge != 0 || f.Kind == jump || f.Kind == Hold }

// Hangs reports whether a fault of a sweep leaves a call without any result, until a timeout ends it.
func (f *Fault) Hangs() bool { return f.Kind == stall || f.Kind == "pause" || f.Kind == "forget-conns" }

// OnlyOrders reports whether a fault is a hold, or a stall that is shorter than some time. All that it does is to let
// other work go first.
func (f *Fault) OnlyOrders(limit time.Duration) bool {
	return f.Kind == Hold || f.Kind == stall && f.For < limit || f.Spec().Setting
}

// outage is the kind by which a sweep has all requests to a peer fail at once, and for some time. Many libraries
// retry after a single reset, so that the program never sees that error.
const outage = "resets"

// IsOutage reports whether a fault of a sweep is such a one.
func (f *Fault) IsOutage() bool { return f.Kind == outage }

// sweptFaults returns the faults that can happen at some calls, as far as their storms allow them.
func (pl *Planner) sweptFaults(calls []*surveyedCall) (list []SweptFault) {
	for _, c := range calls {
		for _, st := range sweepStrikes {
			if f, ok := pl.strikeAt(c, &st); ok {
				list = append(list, f)
			}
		}
		list = append(list, pl.apiFaults(c)...)
	}
	return list
}

// strikeAt is sweptFault if the strike is meant for such a call.
func (pl *Planner) strikeAt(c *surveyedCall, st *sweepStrike) (f SweptFault, ok bool) {
	if !slices.Contains(strings.Fields(st.calls), c.Kind) || st.disk && !pl.survey.writers[c.Node] {
		return f, false
	}
	return pl.sweptFault(c, st)
}

// sweptFault returns the fault that has the effect of a strike on a call, if there is one.
func (pl *Planner) sweptFault(c *surveyedCall, st *sweepStrike) (f SweptFault, ok bool) {
	g, kinds := c.storm, strings.Fields(st.kinds)
	i := slices.IndexFunc(kinds, g.storm.aims)
	if i < 0 || st.effect == Fails && c.Kind == site.Write && !c.Grows { // a disk has room for what it overwrites
		return f, false
	}
	f.Fault = Fault{Kind: kinds[i], Inject: g.call, Groups: [][]string{{c.Node}}}
	// Others may rely on what a message tells them, so by then all of it has to be synced. A sweep tries each call
	// once, and can't leave it to chance whether that shows.
	if f.Kind == "crash" && slices.Contains(messageCalls, c.Kind) {
		f.Params = []Param{losesAll}
	}
	if f.Kind == outage {
		f.Amount = ratio.Most
	}
	if f.Spec().Victims == Pair || f.Kind == outage {
		if c.peer == c.Node || !slices.Contains(pl.in.cluster.Machines(), c.peer) {
			return f, false
		}
		f.Groups[0] = slices.Sorted(slices.Values([]string{c.Node, c.peer}))
	}
	if st.effect == ResponseLost && c.Kind == site.Request {
		if c = c.answer; c == nil || g.end > 0 && c.at >= g.end {
			return f, false
		}
	}
	f.Effect, f.At, f.When.At = st.effect, c.at, c.at
	if g.lengthenSwept(&f.Fault, st.effect); !g.affords(pl.in.sites.struck, f.Fault) {
		return f, false
	}
	f.When, ok = pl.survey.moment(c, g)
	f.When.Edge = st.edge
	return f, ok
}

// lengthenSwept sets how long a fault lasts. If the test gives a length, it is no longer than a
// storm's may be.
func (g *generator) lengthenSwept(f *Fault, effect Effect) {
	switch k := f.Spec(); {
	case k.Instant:
		return
	case k.Layer == Disk:
		f.failBriefly()
	case effect == ProcessKilled:
		f.For = cmp.Or(g.storm.Length, sweepDown)
	default:
		f.For = cmp.Or(4*g.storm.Length, sweepStill)
	}
	if g.end > 0 {
		f.For = min(f.For, g.end-f.When.At)
	}
}

// failBriefly has a fault of a disk fail the call at which it begins. A single write that is cut
// short is no error, since a program then writes the rest. So that fault has to last.
func (f *Fault) failBriefly() {
	if f.Params, f.For = nil, sweepError; f.Kind != "short-write" {
		f.Params = []Param{{"times", "1"}}
	}
}

// affords reports whether the storm's limits allow a fault after some others. All of them begin at
// times.
func (g *generator) affords(before []Fault, f Fault) bool {
	b := g.newBudget()
	for _, earlier := range before {
		b.admit(&earlier)
	}
	return b.admit(&f)
}
