package faults

import (
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A bug needs its fault within a window, such as between an acknowledgement and a commit. This file
// says at which call site a fault has struck, and moves the fault to the sites around that one.

// A Hit is a fault, and the call site at which it strikes.
type Hit struct {
	Fault Fault
	Place Place
	// Node is the victim that has made the call, if the fault strikes several nodes alike.
	Node string `json:",omitempty"`
	// Before has the other sites that its victims have called before, the latest first. It has at
	// most WindowSites.
	Before []Place `json:",omitempty"`
	// Task is that of the call's site.Path, for the Earlier and Later of a Window.
	Task string `json:",omitempty"`
	// At is when it has struck, or when its call has come.
	At time.Duration
	// Repeats has, for the Earlier of a Window, the calls between this one and the next of that list. Their sites are
	// named already. It begins with the latest, and has at most maxRepeats.
	Repeats []Hit `json:",omitempty"`
}

// Line returns the line by which to withhold the fault, or only its part on [Hit.Node].
func (h Hit) Line() string {
	if h.Node == "" {
		return h.Fault.String()
	}
	return h.Fault.lineFor(h.Node)
}

// A Window has one fault at each of the sites around the one where it has struck.
type Window struct {
	// Struck is the fault as it was.
	Struck Hit
	// Earlier begins with the fault at the call that it has struck, and goes back from there. Later
	// goes forward. Each site is named once in each, at its nearest call.
	Earlier, Later []Hit `json:",omitempty"`
}

// A struck fault has come to its moment.
type struck struct {
	Fault
	victims   []string
	calls     int // how many were surveyed by then
	at        time.Duration
	failpoint *site.Path // nil unless it is one, or a hold
}

// Class returns what faults have in common that do much the same to a program. It is the name of
// the first such kind, so a crash is a kill.
func (f *Fault) Class() string {
	if f.Kind == fire {
		return f.Kind + " " + strings.Join(f.Victims(), " ")
	}
	if rows := f.sweepStrikes(); rows != nil {
		return strings.Fields(rows[0].kinds)[0]
	}
	return f.Kind
}

// Includes reports whether a fault is of some class, or is a stronger form of one that is.
func (f *Fault) Includes(class string) bool {
	if f.Class() == class {
		return true
	}
	weaker := Fault{Kind: f.Spec().Weaker}
	return weaker.Kind != "" && weaker.Includes(class)
}

// sweepStrikes returns those that are like the fault.
func (f *Fault) sweepStrikes() (rows []sweepStrike) {
	kind := f.Kind
	if k := f.Spec(); k.Weaker == "crash" && k.Harm == Downs { // it is a crash, and a bit more
		kind = k.Weaker
	}
	for _, st := range sweepStrikes {
		if slices.Contains(strings.Fields(st.kinds), kind) {
			rows = append(rows, st)
		}
	}
	return rows
}

// Kills reports whether a fault ends a process at once. Its site is then the last call that the process
// has made. That of any other fault is the first call that it can affect.
func (f *Fault) Kills() bool {
	return slices.ContainsFunc(f.sweepStrikes(), func(st sweepStrike) bool { return st.effect == ProcessKilled })
}

func (in *Injector) idles(f Fault) (yes bool) {
	if in.Idle != "" {
		kernel.Unmarked(0, func() { yes = f.String() == in.Idle })
	}
	return yes
}

func (sv *Surveyor) noteStruck(f Fault, victims [][]string) {
	var failpoint *site.Path
	if f.Kind == fire && sv.survey != nil {
		_, failpoint = site.Here("")
	}
	sv.noteStruckAt(f, victims, failpoint)
}

func (sv *Surveyor) noteStruckAt(f Fault, victims [][]string, failpoint *site.Path) {
	s := sv.survey
	if s == nil {
		return
	}
	sv.in.sites.mu.Lock()
	defer sv.in.sites.mu.Unlock()
	s.struck = append(s.struck, struck{f, slices.Concat(victims...), len(s.calls), sv.in.now(), failpoint})
}

// AllClasses has Hits return all faults.
const AllClasses = "*"

// Hits returns the faults of one class that have struck in a world that has ended. It returns nil
// unless Survey was called.
//
// A fault that strikes several nodes alike has a hit at the nearest call of any of them, and then one for each node.
func (sv *Surveyor) Hits(class string) (all []Hit) {
	if sv.survey == nil {
		return nil
	}
	for _, f := range sv.survey.struck {
		if class != AllClasses && f.Class() != class {
			continue
		}
		all = append(all, f.hit(sv.survey.exposed(&f)))
		if !f.isDivisible() {
			continue
		}
		for alone := range slices.Chunk(f.victims, 1) {
			f.victims = alone
			hit := f.hit(sv.survey.exposed(&f))
			hit.Node = alone[0]
			all = append(all, hit)
		}
	}
	return all
}

func (f *struck) hit(calls []*surveyedCall, at int) Hit {
	if at < 0 || at >= len(calls) {
		return Hit{Fault: f.Fault, At: f.at, Place: f.withoutCall()}
	}
	h := Hit{Fault: f.Fault, At: f.at, Place: calls[at].place()}
	if f.isDivisible() && slices.Contains(f.victims, calls[at].Node) {
		h.Node = calls[at].Node
	}
	const maxCalls = 256 // a window that has opened before those is left to minimizing
	for i := at - 1; i >= max(at-maxCalls, 0) && len(h.Before) < WindowSites; i-- {
		if p := calls[i].place(); !p.Is(h.Place) && !slices.ContainsFunc(h.Before, p.Is) {
			h.Before = append(h.Before, p)
		}
	}
	return h
}

// exposed returns the calls that a fault like this one could strike, and the index of the one that
// it has struck. That is out of range if there is none.
func (s *survey) exposed(f *struck) (calls []*surveyedCall, at int) {
	if f.isCheckup() { // the system is at rest, and which call it has made last is a matter of chance
		return nil, -1
	}
	kinds := strings.Fields(changingCalls)
	if f.Spec().Ending { // like a kill, SIGTERM can come between the creation of one file and that of the next
		kinds = append(kinds, "open", "truncate")
	}
	if rows := f.sweepStrikes(); rows != nil {
		kinds = nil
		for _, st := range rows {
			kinds = append(kinds, strings.Fields(st.calls)...)
		}
	}
	pair := f.Spec().Victims == Pair
	victim := func(node string) bool { return slices.Contains(f.victims, node) }
	// A server's calls are not surveyed, so its faults are placed by the requests that it gets.
	server := !slices.ContainsFunc(s.calls, func(c *surveyedCall) bool { return c.site.swept && victim(c.Node) })
	for _, c := range s.calls {
		meets := c.site.swept && (victim(c.Node) || server && victim(c.peer))
		if pair {
			meets = victim(c.Node) && victim(c.peer) && (c.site.swept || c.request != nil)
		}
		if f.IsOfAPI() {
			meets = victim(c.peer) && c.delivery != undelivered
		}
		if meets && slices.Contains(kinds, c.Kind) {
			calls = append(calls, c)
		}
	}
	if at = slices.Index(calls, s.aimed[f.String()]); at < 0 || f.When.Plus > 0 {
		at, _ = slices.BinarySearchFunc(calls, f.calls, func(c *surveyedCall, n int) int { return c.number - n })
	} else if f.When.Edge == AtEnd {
		return calls, at
	}
	if f.Kills() {
		at--
	}
	return calls, at
}

// WindowSites is how many sites a Window has on each side.
const WindowSites = 12

// maxRepeats limits [Hit.Repeats].
const maxRepeats = 15

// Window returns the sites around the Idle fault of a world that has ended. That includes the calls
// which the fault would have prevented. It returns nil unless Survey was called and the fault's
// moment has come.
func (sv *Surveyor) Window() *Window {
	s := sv.survey
	if s == nil {
		return nil
	}
	i := slices.IndexFunc(s.struck, func(f struck) bool { return f.String() == sv.in.Idle })
	if i < 0 {
		return nil
	}
	f := &s.struck[i]
	calls, at := s.exposed(f)
	return &Window{
		Struck:  f.hit(calls, at),
		Earlier: s.side(f, calls, min(at, len(calls)-1), -1), Later: s.side(f, calls, at+1, 1),
	}
}

// side returns the fault at each site on one side of a window. Step is the direction in which it goes from a call.
func (s *survey) side(f *struck, calls []*surveyedCall, from, step int) (hits []Hit) {
	seen := make(map[*surveyedSite][]statement)
	for i := from; i >= 0 && i < len(calls) && len(hits) < WindowSites; i += step {
		c, asks := calls[i], calls[i]
		if !c.site.swept {
			asks = c.request
		}
		what := statement{command: c.Kind + asks.statement.command}
		list := &hits
		if len(seen[asks.site]) > maxStatements || slices.Contains(seen[asks.site], what) {
			if step > 0 || hits == nil || len(hits[len(hits)-1].Repeats) == maxRepeats {
				continue
			}
			list = &hits[len(hits)-1].Repeats
		} else {
			seen[asks.site] = append(seen[asks.site], what)
		}
		if moved, ok := s.moved(f, c, asks.storm); ok {
			*list = append(*list, Hit{Fault: moved, Place: c.place(), Task: c.userPath().Task, At: c.at})
		}
	}
	return hits
}

// moved returns a fault as it would be at another call. A disk then fails only briefly.
func (s *survey) moved(f *struck, to *surveyedCall, storm surveyedStorm) (moved Fault, ok bool) {
	moved = f.Clone()
	moved.When, ok = s.moment(to, storm)
	if f.Kills() {
		moved.When.Edge = AtEnd
	} else if f.Spec().Layer == Disk && f.sweepStrikes() != nil {
		moved.failBriefly()
	}
	return moved, ok && moved.Validate() == nil
}
