package story

// This file shows the point of no return, and what the program did there.

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
)

// A NoReturn is the moment at which the damage was done: far more futures of the run fail after it than before.
type NoReturn struct{ Before, After Futures }

// Futures are runs that are the failing one up to some time, and have other faults after that.
type Futures struct {
	From      time.Duration
	Fails, Of int
}

// A story has room for noReturnRoom steps between the two times, or at most nearNoReturn beyond them.
const noReturnRoom, nearNoReturn = 4, 20 * time.Millisecond

// noReturnEvents returns that point, and the steps around it that the twins lack. Lines of the log fill the rest.
func (d *draft) noReturnEvents() (events []Event) {
	p := d.known.NoReturn
	if p == nil {
		return nil
	}
	at := p.After.From
	isNear := func(t time.Duration) bool { return p.Before.From-nearNoReturn <= t && t <= at+nearNoReturn }
	var steps []step
	for _, l := range d.chain {
		steps = append(steps, flow.Filter(l.steps, func(s step) bool { return isNear(s.At) })...)
	}
	for _, a := range flow.Filter(d.All(action.Log), func(a *action.Action) bool { return isNear(a.At) }) {
		isKnown := func(s step) bool { return s.Kind == Log && s.First == a.Event }
		if !slices.ContainsFunc(steps, isKnown) {
			steps = append(steps, step{d.eventOf(a), math.MaxInt})
		}
	}
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare((a.At - at).Abs(), (b.At - at).Abs()) })
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.passing, b.passing) })
	for _, s := range steps[:min(len(steps), noReturnRoom)] {
		events = append(events, s.Event)
	}
	const text = "the damage is done: with other faults from here on, %d of %d runs still fail; from %s, %d of %d"
	next := d.EventAt(at + 1)
	return append(events, Event{
		Kind: PointOfNoReturn, At: at, First: next, Last: next,
		Text: fmt.Sprintf(text, p.After.Fails, p.After.Of, d.before(p.Before.From, at), p.Before.Fails, p.Before.Of),
	})
}

// before names a time that may look the same as a later one.
func (t *builder) before(at, later time.Duration) string {
	if t.clock(at) == t.clock(later) {
		return "just before"
	}
	return t.clock(at)
}
