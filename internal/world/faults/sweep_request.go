package faults

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/footprint"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// Most faults of a full sweep leave the same data as some other. It does not matter where in a
// transaction a process dies, and an empty poll has nothing to lose. So for one request of
// workload.Serial, this file picks the calls that work for it, and the faults that can differ there.

// A RequestFault is a fault at a call that works for the first requests of a scenario, for its job, or for the recovery
// from a fault.
type RequestFault struct {
	SweptFault
	Site Site
	// Node makes the call.
	Node string `json:",omitempty"`
	// Key is the same for this fault at this call in each request that runs the same code.
	Key string
	// Line is the same for the calls that one line of the program makes; see [Write].
	Line string `json:",omitempty"`
	// Writes says that the call changes something, and Later that an earlier call has done so.
	Writes, Later bool
	// HasSequel says that its node makes a later call to the same peer before the client has its response.
	HasSequel bool `json:",omitempty"`
	// Awaited says that the client has no response yet.
	Awaited bool
	// Volatile says that it crashes a server which need not keep what it has confirmed, such as a cache.
	Volatile bool
	// Replicated says that its program has another replica.
	Replicated bool `json:",omitempty"`
	// Embedded says of a hold that its process may have a store of its own.
	Embedded bool `json:",omitempty"`
	// Touches is for a stall or a hold. Unless another request conflicts with it, that request may as well come later.
	Touches footprint.Set `json:",omitzero"`
}

// A Write is a line of a program that may change something outside of its process.
type Write struct {
	Line string
	Name string // of its site
	// Routine says that it does no work for the scenario, as the commit of an empty poll does not.
	Routine bool `json:",omitempty"`
}

// These are the faults for the calls that write, and for all others. A process that dies before a
// write leaves the same as one that dies right after the write before. But each call has its own code for
// errors, and a stall before any of them may let another request in.
var (
	strikesAtWrites = []sweepStrike{
		{ProcessKilled, "kill crash", AtStart, "open " + changingCalls, false},
		{ProcessKilled, "kill crash", AtEnd, "answer", false},
		{ProcessKilled, "crash kill", AtEnd, "answer", true},
		{ResponseLost, "reset-conns", AtStart, "request answer", false},
		{ResponseLost, "forget-conns", AtStart, "request", false},
		{Fails, "io-error", AtStart, "open", false},
	}
	strikesAtAll = []sweepStrike{
		{Fails, "reset-conns", AtStart, "request", false},
		{Fails, outage, AtStart, "request", false},
		{Fails, "short-write disk-full", AtStart, "write", false},
		{Fails, "fsync-error", AtStart, "sync", false},
		{Stalled, stall, AtStart, "write sync rename remove request send", false},
	}
)

// strikesAtRecovery are the second faults for the writes that follow a first one. A process also dies right after such
// a write, because its next one may be an ordinary write, which gets no second fault.
var strikesAtRecovery = []sweepStrike{
	{ProcessKilled, "kill crash", AtEnd, changingCalls, false},
	{ProcessKilled, "kill crash", AtStart, changingCalls, false},
	{ResponseLost, "reset-conns", AtStart, "request", false},
	{Fails, "reset-conns", AtStart, "request", false},
}

// sweepRequest adds the faults of a world of workload.Serial to a sweep, in the order of their calls.
func (pl *Planner) sweepRequest(out *Sweep) {
	if pl.survey.phase == 0 {
		return
	}
	writes := pl.writeDetector()
	if len(pl.in.begun) > 0 {
		out.OfRecovery, out.ShorterOutage = pl.recoveryFaults(writes), pl.shorterOutage()
		return
	}
	working := pl.workingCalls(writes)
	calls, later := representatives(working, writes), false
	whole, atStalls := pl.footprints(working, calls, writes)
	out.Footprint = whole
	seen := make(map[string]int)
	for _, c := range calls {
		step := stepOf(c, writes(c))
		seen[step]++
		strikes := strikesAtAll
		if writes(c) {
			strikes = slices.Concat(strikesAtWrites, strikesAtAll)
		}
		isReplica := func(node string) bool { return node != c.Node && len(services([]string{node, c.Node})) == 1 }
		atCall := RequestFault{
			Site: c.site.site(c.site.path), Node: c.Node, Line: hash(step), Writes: writes(c), Later: later,
			Awaited: c.phase == Requesting, Replicated: slices.ContainsFunc(c.storm.names, isReplica),
		}
		atCall.HasSequel = slices.ContainsFunc(calls, func(next *surveyedCall) bool {
			return next.number > c.number && next.phase == Requesting && next.Node == c.Node && next.peer == c.peer
		})
		for i, st := range strikes {
			if f, ok := pl.strikeAt(c, &st); ok && (st.effect != Stalled || c.Command() != "begin") {
				atCall.SweptFault, atCall.Key = f, hash(fmt.Sprint(step, seen[step], i))
				out.OfRequest = append(out.OfRequest, atCall)
				if st.effect == Stalled {
					out.OfRequest[len(out.OfRequest)-1].Touches = atStalls[c]
				}
			}
		}
		for _, f := range pl.apiFaults(c) {
			atCall.SweptFault, atCall.Key = f, hash(fmt.Sprint(step, seen[step], f.Kind, f.Params))
			out.OfRequest = append(out.OfRequest, atCall)
		}
		later = later || writes(c)
	}
	out.OfRequest = append(out.OfRequest, pl.requestHolds(calls)...)
	onlyReads := func(c *surveyedCall) bool { return !writes(c) }
	out.OfRequest = append(out.OfRequest, pl.serverCrashes(slices.DeleteFunc(calls, onlyReads))...)
	out.Writes, out.Routine = pl.writtenLines(working, writes), pl.routineLines()
	for _, c := range working {
		out.Functions = append(out.Functions, c.path.Functions...)
	}
	out.Functions = slices.Compact(slices.Sorted(slices.Values(out.Functions)))
}

// writtenLines returns all writes of a fault-free world, given the calls that work for its scenario.
func (pl *Planner) writtenLines(working []*surveyedCall, writes func(*surveyedCall) bool) (list []Write) {
	seen := make(map[string]bool)
	for i, c := range slices.Concat(working, pl.survey.calls) {
		if !pl.isSwept(c) || !writes(c) {
			continue
		}
		if line := hash(stepOf(c, true)); !seen[line] {
			seen[line] = true
			isRoutine := i >= len(working) || c.Kind == site.Answer // a response stores nothing
			list = append(list, Write{Line: line, Name: c.site.site(c.site.path).Name, Routine: isRoutine})
		}
	}
	return list
}

func (pl *Planner) isSwept(c *surveyedCall) bool {
	return c.site.swept && !slices.Contains(pl.Outsiders, c.Node)
}

// recoveryFaults returns faults at the first write of each line after the last fault has ended.
func (pl *Planner) recoveryFaults(writes func(*surveyedCall) bool) (list []RequestFault) {
	last := pl.in.begun[len(pl.in.begun)-1]
	seen := make(map[string]bool)
	for _, c := range pl.survey.calls {
		isAfterFault := last.Ended > 0 && c.at >= last.Ended
		// A world that has failed early may have no commit from which to learn that its database syncs them.
		onlyQueries := slices.Contains(pl.Transactional, c.peer) && !c.synced && !c.Commits()
		if !isAfterFault || !pl.isSwept(c) || c.Kind == site.Answer || c.path.Key == "" || !writes(c) || onlyQueries {
			continue
		}
		line := hash(stepOf(c, true))
		if seen[line] {
			continue
		}
		seen[line] = true
		for i, st := range strikesAtRecovery {
			if c.Incarnation > 0 && st.effect != ProcessKilled { // many programs give up if a server fails while they start
				continue
			}
			if f, ok := pl.strikeAt(c, &st); ok {
				list = append(list, RequestFault{
					SweptFault: f, Site: c.site.site(c.site.path), Key: hash(fmt.Sprint(line, i)), Line: line,
					Writes: true, Later: true,
				})
			}
		}
	}
	return list
}

// shorterOutage returns the length of an outage that fails a call in spite of a library's retries, but not the call
// after it. Only that shows an error which the program drops. If it has dropped one, at least two calls have failed
// before its response. It returns 0 if the world has had no outage, or if no library has waited for its end.
func (pl *Planner) shorterOutage() time.Duration {
	const shortestWait = 20 * time.Millisecond // a refused connection takes up to 4 ms
	f := pl.in.begun[0]
	i := slices.IndexFunc(pl.survey.calls, func(c *surveyedCall) bool {
		return c.Kind == site.Answer && c.at >= f.Began && slices.Contains(pl.Clients, c.peer)
	})
	if !f.Fault.IsOutage() || i < 0 {
		return 0
	}
	waited := pl.survey.calls[i].at - f.Began
	if waited < shortestWait || waited >= f.Fault.For {
		return 0
	}
	return (waited * 3 / 4).Truncate(time.Millisecond)
}

// serverCrashes returns a power failure for each server that has confirmed a write without syncing it. That comes
// when the program has relied on the write, by responding to its client or by writing elsewhere.
func (pl *Planner) serverCrashes(writes []*surveyedCall) (list []RequestFault) {
	latest := make(map[string]*surveyedCall) // by node
	for _, c := range writes {
		before := latest[c.Node]
		latest[c.Node] = c
		if before == nil || before.Kind != site.Request || before.synced || before.peer == c.peer {
			continue
		}
		server := before.peer
		f, ok := pl.sweptFault(c, &sweepStrike{effect: ProcessKilled, kinds: "crash", edge: AtEnd})
		f.Groups = [][]string{{server}}
		isProgram := slices.ContainsFunc(writes, func(other *surveyedCall) bool { return other.Node == server })
		if ok && !isProgram && slices.Contains(c.storm.names, server) && c.storm.affords(pl.in.sites.struck, f.Fault) {
			list = append(list, RequestFault{
				SweptFault: f, Site: c.site.site(c.site.path), Key: hash(stepOf(c, true) + server),
				Writes: true, Later: true, Volatile: !slices.Contains(pl.Transactional, server),
			})
		}
	}
	return list
}

// writeDetector returns a function that reports whether a call may change anything that outlasts its
// process. In doubt it says yes.
func (pl *Planner) writeDetector() func(*surveyedCall) bool {
	syncsCommits := make(map[string]bool) // by node
	for _, c := range pl.survey.calls {
		if c.synced && slices.Contains(pl.Transactional, c.peer) {
			syncsCommits[c.peer] = true
		}
	}
	return func(c *surveyedCall) bool {
		switch {
		case c.besideDelivery:
			return c.delivery == deliveredWrite
		case c.Kind == site.Request && syncsCommits[c.peer]:
			return c.synced && !pl.onlyQueries(c) || c.Commits() // another session may have caused the sync
		case c.Kind == site.Write, c.Creates:
			return pl.survey.syncs[c.Node] == 0
		}
		return slices.Contains(strings.Fields(changingCalls), c.Kind) && !c.OnlyReads()
	}
}

// workingCalls returns the calls between a request and the end of its work, or the calls of the scenario's job if it
// has one. It leaves out the calls that the programs also make when they are idle. Such calls go to the same site, get
// as long a response, and have the same call after them.
func (pl *Planner) workingCalls(writes func(*surveyedCall) bool) (calls []*surveyedCall) {
	type shape struct {
		site, next *surveyedSite
		statement  statement
		response   int
		writes     bool
	}
	shapeOf := func(c *surveyedCall) shape {
		return shape{c.site, c.next, c.statement, cmp.Or(c.answer, c).Size, writes(c)}
	}
	routine := make(map[shape]bool)
	for _, c := range pl.survey.calls {
		if c.phase == Idling {
			routine[shapeOf(c)] = true
		}
	}
	first, last := Requesting, Following
	if pl.survey.hasJob {
		first, last = Working, Working
	}
	delivering := pl.survey.deliveringLines()
	for _, c := range pl.survey.calls {
		inTime := c.phase <= last && cmp.Or(c.answer, c).phase >= first           // a long poll begins earlier
		housekeeping := c.path.Key == "" && c.stack.Funcs != nil && c.OnlyReads() // of a library, such as a heartbeat
		if inTime && !housekeeping && pl.isSwept(c) && !routine[shapeOf(c)] && !isOverhead(c, delivering) {
			calls = append(calls, c)
		}
	}
	return calls
}

// stepOf is the same for the calls that a library makes for one line of the program: it may connect,
// prepare a statement, and run it.
func stepOf(c *surveyedCall, writes bool) string {
	line := c.path.Key
	if line == "" {
		line = fmt.Sprint(c.stack.Funcs, c.statement.command)
	}
	return fmt.Sprint(services([]string{c.Node}), c.Kind, c.site.subject, services([]string{c.peer}), line, writes)
}

// maxWrites is how many writes of one line get faults, such as those of a loop.
const maxWrites = 4

// representatives returns the writes, and the last call of each step between two writes. Of a step
// with many, it keeps the first ones and the last ones.
func representatives(calls []*surveyedCall, writes func(*surveyedCall) bool) (chosen []*surveyedCall) {
	before := make(map[*surveyedCall]int) // how many writes its node has made
	counts := make(map[string]int)
	for _, c := range calls {
		before[c] = counts[c.Node]
		if writes(c) {
			counts[c.Node]++
		}
	}
	for _, step := range partition(calls, func(c *surveyedCall) any { return stepOf(c, writes(c)) }) {
		var own []*surveyedCall
		for _, alike := range partition(step, func(c *surveyedCall) any { return before[c] }) {
			own = append(own, alike[len(alike)-1])
		}
		if len(own) > maxWrites {
			own = slices.Delete(own, maxWrites/2, len(own)-maxWrites/2)
		}
		chosen = append(chosen, own...)
	}
	slices.SortFunc(chosen, func(a, b *surveyedCall) int { return a.number - b.number })
	return chosen
}
