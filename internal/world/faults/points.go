package faults

import (
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// fire is the kind of fault that a fault point's is.
const fire = "fire"

type points struct {
	mu     turn.Lock
	storms []*generator           // in which they fire by themselves
	known  map[string]bool        // those that the program has come to, or that the test names
	visits map[visit]int          // so far; those of no node are all visits
	given  map[visit]map[int]bool // which fire, by lines of a plan
}

// A visit is a place where a fault point may fire.
type visit struct{ point, node string }

// oneIn is the chance that a point is switched on in a world, and that it then fires:
// FoundationDB's.
const oneIn = 4

// Fires is called when a node comes to a fault point. It reports whether the point fires.
func (in *Injector) Fires(point, node string) (fires bool) {
	kernel.Unmarked(0, func() { fires = in.visit(point, node) })
	return fires
}

func (in *Injector) visit(point, node string) (fires bool) {
	f := Fault{Kind: fire, Groups: [][]string{{point}}, When: When{Event: Visit}}
	in.points.know(point)
	p := &in.points
	p.mu.Lock()
	if p.visits == nil {
		p.visits = make(map[visit]int)
	}
	for _, of := range slices.Compact([]string{node, ""}) {
		at := visit{point, of}
		p.visits[at]++
		n := p.visits[at]
		if f.When.Nth == 0 || p.given[at][n] {
			f.When.Nth, f.When.Of = n, of
		}
		fires = fires || p.given[at][n]
	}
	storm, now := -1, in.now()
	for _, g := range p.storms {
		if g.end == 0 || now < g.end {
			storm = g.call
		}
	}
	p.mu.Unlock()
	drawn := false
	if !fires && storm >= 0 {
		key := in.key.Name("point").Name(point)
		drawn = key.Name("on").Stream().Chance(1, oneIn) &&
			key.Name(node).Num(uint64(f.When.Nth)).Stream().Chance(1, oneIn)
		f.Inject = storm // a replay gives it with that call, after the healing of earlier ones
	}
	if !fires && !drawn || in.withholds(f) {
		return false
	}
	in.Surveyor.noteStruck(f, f.Groups)
	in.note(f, drawn)
	return true
}

// note records a fault that is over at once. One that was drawn is added to the plan.
func (in *Injector) note(f Fault, drawn bool) *Active {
	event := in.record(trace.FaultBegin, trace.None, &f)
	if !f.Spec().Setting { // a report takes a fault without a text for a part of the one before
		in.explain(event, f.What)
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	a := &Active{Fault: f, Groups: f.Groups, Began: max(in.now(), 1), event: event}
	a.Ended = a.Began
	if drawn {
		in.planned = append(in.planned, f)
	}
	in.begun = append(in.begun, a)
	return a
}

// know notes that a fault point exists.
func (p *points) know(point string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.known == nil {
		p.known = make(map[string]bool)
	}
	p.known[point] = true
}

// Points returns the fault points that a world has come to, or that its test names. The world has
// ended.
func (in *Injector) Points() []string { return slices.Sorted(maps.Keys(in.points.known)) }

// give notes that a fault point fires at a visit.
func (p *points) give(f *Fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.given == nil {
		p.given = make(map[visit]map[int]bool)
	}
	at := visit{f.Groups[0][0], f.When.Of}
	if p.given[at] == nil {
		p.given[at] = make(map[int]bool)
	}
	p.given[at][f.When.Nth] = true
}

// begin has the points fire by themselves while a storm lasts.
func (p *points) begin(g *generator) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.storms = append(p.storms, g)
}

// stop has no point fire any more.
func (p *points) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.storms, p.given = nil, nil
}
