package faults

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// It often takes several faults of a storm, or one that touches many nodes, to hold up or interrupt a single call. One
// fault at that call does the same. This file notes the calls of a run, so that minimizing can try such faults.

// Calls are those that a node has made at one site during one storm.
type Calls struct {
	// Name is how a plan names these calls. It has no lines, so it may fit other sites too.
	Name When
	// Peer is the node at the other end of their connections, or "".
	Peer string
	// At has their times, in order. There is at least one.
	At []time.Duration
	// Faults are those that the storm allows at such a call. FaultsAt gives them their times.
	Faults []Fault
	// From is when the storm began. Until is when its faults have to be over, or 0.
	From, Until time.Duration
}

// FaultsAt returns the faults for the call at one of the site's times. It is given all calls of the run.
func (c *Calls) FaultsAt(at time.Duration, all []Calls) (list []Fault) {
	nth, after := c.count(at, all)
	for _, f := range c.Faults {
		f.When.Nth, f.When.At = nth, after
		if c.Until > 0 { // the call may come a little later in another run, and the fault still has to end in time
			f.For = min(f.For, max(((c.Until-at)*9/10).Truncate(time.Millisecond), 1))
		}
		if f.Validate() == nil {
			list = append(list, f)
		}
	}
	return list
}

// count says that a call is the nth with its name after some time. As in momentOf, counting begins in the longest pause
// since the site's previous call.
func (c *Calls) count(at time.Duration, all []Calls) (nth int, after time.Duration) {
	from := c.From
	if i, _ := slices.BinarySearch(c.At, at); i > 0 {
		from = c.At[i-1] + 1
	}
	times := []time.Duration{at}
	for _, other := range all {
		if other.Name == c.Name {
			times = append(times, timesBetween(other.At, from, at)...)
		}
	}
	slices.Sort(times)
	times = slices.Compact(times) // two storms may list the same call
	longest := time.Duration(-1)
	for i, next := range times {
		if next-from > longest {
			nth, after, longest = len(times)-i, roundest(from, next), next-from
		}
		from = next + 1
	}
	return nth, after
}

// timesBetween returns the part of some sorted times that begins at from, and ends before until.
func timesBetween(times []time.Duration, from, until time.Duration) []time.Duration {
	first, _ := slices.BinarySearch(times, from)
	n, _ := slices.BinarySearch(times[first:], until)
	return times[first : first+n]
}

type callSite struct {
	node, peer, kind, subject string
	stack                     *site.Stack
}

// A callLog has the calls of a run.
type callLog struct {
	sites []callSite // in the order of their first calls
	times map[callSite][]time.Duration
	count int
}

// maxCalls limits those that are noted.
const maxCalls = 1 << 20

// add notes a call, unless it only receives. Real programs have no stacks, so only their responses are of use.
func (l *callLog) add(c *reached) {
	if l == nil || l.count == maxCalls || c.Kind == site.Receive || len(c.stack.Funcs) == 0 && c.Kind != site.Answer {
		return
	}
	s := callSite{node: c.Node, kind: c.Kind, subject: c.Subject(c.stack), stack: c.stack}
	if c.Conn != nil {
		s.peer = c.Conn.PeerHost()
	}
	if l.times[s] == nil {
		l.sites = append(l.sites, s)
	}
	l.times[s] = append(l.times[s], c.at)
	l.count++
}

// NoteCalls has the injector keep what NotedCalls returns. It is called before the world begins.
func (sv *Surveyor) NoteCalls() { sv.calls = &callLog{times: make(map[callSite][]time.Duration)} }

// NotedCalls returns the calls at which a storm could have injected a fault, if NoteCalls was called. The world has
// ended.
func (sv *Surveyor) NotedCalls() (all []Calls) {
	if sv.calls == nil {
		return nil
	}
	for _, fd := range sv.in.feeds {
		for i := range fd.storms {
			all = append(all, sv.callsDuring(fd, &fd.storms[i])...)
		}
	}
	return all
}

// callsDuring returns the calls at which one storm of a feed could have injected a fault.
func (sv *Surveyor) callsDuring(fd *feed, storm *Storm) (all []Calls) {
	g := &generator{in: sv.in, storm: *storm, call: fd.call}
	var until time.Duration
	if storm.Duration > 0 {
		until = fd.began + storm.Duration
	}
	end := min(cmp.Or(until, math.MaxInt64), cmp.Or(fd.calledOff, math.MaxInt64))
	for _, s := range sv.calls.sites {
		times := timesBetween(sv.calls.times[s], fd.began, end)
		if len(times) == 0 || !slices.Contains(storm.Nodes, s.node) {
			continue
		}
		c := Calls{Name: sv.calls.name(s), Peer: s.peer, At: times, From: fd.began, Until: until}
		for _, st := range narrowStrikes {
			if f, ok := g.narrowFault(s, &st); ok {
				f.When = c.Name
				f.When.Edge = st.edge
				c.Faults = append(c.Faults, f)
			}
		}
		if c.Faults != nil {
			all = append(all, c)
		}
	}
	return all
}

// narrowStrikes are the faults that minimizing tries at a call, the mildest first.
var narrowStrikes = []sweepStrike{
	{effect: Stalled, kinds: "stall pause", edge: AtStart, calls: "open " + changingCalls},
	{effect: ResponseLost, kinds: "reset-conns", edge: AtStart, calls: "answer"},
	{effect: Fails, kinds: "reset-conns", edge: AtEnd, calls: "request"},
	{effect: ProcessKilled, kinds: "kill crash", edge: AtEnd, calls: "open truncate " + changingCalls},
}

// narrowFault returns the fault of a strike at a site, if the storm allows one. It has no time yet.
func (g *generator) narrowFault(s callSite, st *sweepStrike) (f Fault, ok bool) {
	kinds := strings.Fields(st.kinds)
	i := slices.IndexFunc(kinds, g.storm.aims)
	if i < 0 || !slices.Contains(strings.Fields(st.calls), s.kind) {
		return f, false
	}
	f = Fault{Kind: kinds[i], Inject: g.call, Groups: [][]string{{s.node}}}
	if f.Spec().Victims == Pair {
		f.Groups[0] = append(f.Groups[0], s.peer)
		return f, s.peer != s.node && slices.Contains(g.in.cluster.Machines(), s.peer)
	}
	g.lengthenSwept(&f, st.effect)
	return f, len(s.stack.Funcs) > 0 && g.affords(nil, f)
}

// name returns the calls of a site as a plan names them.
func (l *callLog) name(s callSite) When {
	w := When{Nth: 1, Event: s.kind, Of: s.node, Named: s.subject}
	if s.stack.Standard && s.subject != "" { // the request says more than the functions
		return w
	}
	var others []*site.Stack
	for _, o := range l.sites {
		if o.stack != s.stack && o.node == s.node && o.kind == s.kind && o.subject == s.subject {
			others = append(others, o.stack)
		}
	}
	copy(w.In[:], s.stack.Name(others, len(w.In)))
	return w
}
