package faults

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Hold is the kind of fault that makes a goroutine late at one scheduling point. It counts the points
// of a whole function, because the line of a deferred call depends on the compiler's flags.
//
// Any goroutine may be late, so a hold needs no storm, and healing does not call it off. It does not
// even need a call of Inject: Fault.Inject says how many calls come before its visits are counted.
const Hold = "hold"

var holdKind = Kind{
	Name: Hold, Victims: Name, Instant: true, Storm: Usage{AtCalls: true},
	Amount:  Amount{Unit: Span, Least: 1, Most: int64(kernel.LongestHold)},
	Example: "hold queue.Pool.Submit 20ms at 2nd visit",
	Does: "a goroutine is [held](#locks-and-channels) for up to 20 ms while the others run, " +
		"at the second scheduling point that is reached in that function",
	Begins: "a goroutine is held for up to %a in %s",
}

// giveHolds has those holds of a list wait for their visits that follow so many calls of Inject. The
// caller is inside kernel.Unmarked.
func (in *Injector) giveHolds(list []Fault, calls int) {
	for _, f := range list {
		if f.Kind != Hold || f.Inject != calls || f.Validate() != nil || in.withholds(f) {
			continue
		}
		in.points.know(f.Groups[0][0]) // a fix may well remove the place, and the plan still fits then
		in.mu.Lock()
		in.planned = append(in.planned, f)
		in.mu.Unlock()
		in.sites.mu.Lock()
		in.holds = append(in.holds, &ambush{f, f.When.Nth})
		in.setHooks()
		in.sites.mu.Unlock()
		in.Observer.AllowHolds()
	}
}

// atPoint is kernel.Hooks.Point.
func (in *Injector) atPoint(v kernel.Visit) time.Duration {
	stack, path := site.Here("")
	if stack.Funcs == nil || stack.Standard {
		return 0
	}
	f := in.dueHold(v, stack, path)
	if f == nil {
		return 0
	}
	// The path alone is the same for all locks that a library takes for one line of the user's code.
	key := fmt.Sprintf("%s+%d %s", stack.Funcs[0], stack.Offsets[0], path.Key)
	place := &site.Path{Key: key, Text: pointName(stack), Callers: path.Callers}
	in.Surveyor.noteStruckAt(*f, f.Groups, place)
	if in.idles(*f) {
		return 0
	}
	a := in.note(*f, false)
	a.Groups = [][]string{{place.Text}}
	in.explain(a.event, a.Begins)
	return time.Duration(f.Amount)
}

// dueHold counts a visit, and returns the hold that has waited for it, or nil.
func (in *Injector) dueHold(v kernel.Visit, stack *site.Stack, path *site.Path) (due *Fault) {
	node := in.cluster.Owner(v.Group)
	in.sites.mu.Lock()
	defer in.sites.mu.Unlock()
	if in.Surveyor.locks != nil {
		in.Surveyor.locks.add(v, stack, in.now())
	}
	if in.Surveyor.notesRequestLocks() {
		in.Surveyor.noteRequestLock(node, v, stack, path)
	}
	for _, h := range in.holds {
		if h.Groups[0][0] != stack.Funcs[0] || h.When.Of != "" && h.When.Of != node {
			continue
		}
		h.left--
		if h.left == 0 {
			due = &h.Fault
		}
	}
	if due != nil {
		in.holds = slices.DeleteFunc(in.holds, func(h *ambush) bool { return h.left == 0 })
		in.setHooks()
	}
	return due
}

// pointName names a scheduling point by its own line, which may be a library's.
func pointName(stack *site.Stack) string {
	name := stack.Funcs[0] + " (" + stack.Places[0]
	if len(stack.Places) > 1 {
		name += ", called from " + stack.Places[1]
	}
	return name + ")"
}
