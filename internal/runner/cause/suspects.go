package cause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/pool"
)

const (
	maxSuspects = 3
	mostStuck   = 0.2 // the part of the passing worlds that may end in the middle of a statement, too
)

// hangs are the properties of failures in which goroutines wait for ever. Other failures stop them anywhere.
var hangs = []string{"deadlock", "goroutine leak"}

// suspects returns the lines that the report names. Mutants come first. But a mutant may only avoid the bug, so each
// other kind of evidence gets a line before any kind gets one more.
func (e *comparison) suspects() (parts []plan.Part) {
	if len(e.failing) < mendFewest {
		return nil
	}
	var mended []plan.Part
	for _, m := range e.mended {
		p := e.part(m.place)
		p.Mended = e.says(m)
		mended = append(mended, p)
	}
	first, more := e.decisions(e.failing[0])
	kinds := [][]plan.Part{mended, e.parts(first), e.stuck()}
	for range maxSuspects {
		for _, kind := range kinds {
			parts = withOneOf(parts, kind)
		}
	}
	for range maxSuspects {
		parts = withOneOf(parts, e.parts(more))
	}
	mends := func(p plan.Part) int { return min(len(p.Mended), 1) }
	slices.SortStableFunc(parts, func(a, b plan.Part) int { return mends(b) - mends(a) })
	return parts
}

// withOneOf adds the first of some lines that is not named yet, if there is room.
func withOneOf(named, lines []plan.Part) []plan.Part {
	for _, p := range lines {
		// What leads to a line is quoted with it.
		known := func(o plan.Part) bool {
			return o.Where == p.Where || p.Mended == "" && strings.HasPrefix(o.Code, p.Code+"\n")
		}
		if len(named) < maxSuspects && p.Code != "" && !slices.ContainsFunc(named, known) {
			return append(named, p)
		}
	}
	return named
}

// parts quotes the first few of some places.
func (e *comparison) parts(places []*place) (parts []plan.Part) {
	for _, p := range places[:min(len(places), 2*maxSuspects)] {
		parts = append(parts, e.part(p))
	}
	return parts
}

// part returns a place as a file holds it.
func (e *comparison) part(p *place) plan.Part {
	part := plan.Part{
		Where: p.where, Code: p.text,
		Fail: [2]int{p.fails, len(e.failing) + len(e.alike)},
		Pass: [2]int{p.near + p.others, len(e.near) + len(e.passing)},
	}
	if p.where == "" {
		part.Where, part.Code = e.program.Quote(p.point)
	}
	return part
}

// stuck returns the statements that never end in failing worlds, and do in passing ones. Those that run seldom come
// first: the goroutines at the others more often wait for the one that has made the mistake.
func (e *comparison) stuck() []plan.Part {
	if !slices.Contains(hangs, e.failing[0].Failure.Property) {
		return nil
	}
	var places []*place
	for _, point := range slices.Backward(e.failing[0].Open) { // a function's statements before its call
		in := func(worlds []*pool.Outcome) (n int) {
			for _, o := range worlds {
				if slices.Contains(o.Open, point) {
					n++
				}
			}
			return n
		}
		p := e.points[point]
		p.fails, p.near, p.others = in(e.failing)+in(e.alike), in(e.near), in(e.passing)
		// Near worlds are cut off while their goroutines work, so only the others count.
		if float64(in(e.failing)) >= needFailing*float64(len(e.failing)) &&
			float64(p.others) <= mostStuck*float64(len(e.passing)) && e.chance(&p) <= mostChance {
			places = append(places, &p)
		}
	}
	slices.SortStableFunc(places, func(a, b *place) int { return cmp.Compare(a.count, b.count) })
	parts := e.parts(places)
	for i := range parts {
		parts[i].Stuck = true
	}
	return parts
}
