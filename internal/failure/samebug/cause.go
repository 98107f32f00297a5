package samebug

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// coversCause reports whether b needs no other faults than a known cause, and does harm at no other
// lines.
func coversCause(known, b *plan.Cause) bool {
	switch {
	case known.Class != b.Class, !overlap(known, b):
		return false
	case known.Stray && !b.Stray: // the new failure is really about that site
		return false
	case !known.Admits(cmp.Or(b.Kind, b.Class)):
		return false
	case slices.ContainsFunc(b.With, func(class string) bool { return !known.Needs(class) }):
		return false
	case !known.HasPaths(), !b.HasPaths():
		return true
	}
	if !has(b, known.Sites[0]) && opensByItself(known, b) {
		return false
	}
	// The window of a second bug may touch the known one, and the two then look like one wider window.
	for _, at := range b.Sites {
		if !at.Concurrent && !slices.ContainsFunc(known.Sites, func(p faults.Place) bool { return p.Path == at.Path }) {
			return false
		}
	}
	return true
}

// opensByItself reports whether a window that begins in the middle of a known one belongs to other work. That work may
// only have happened to run within the known window, and may have a bug of its own.
func opensByItself(known, b *plan.Cause) bool {
	isOfOtherTask := func(at faults.Place) bool { return at.Concurrent && at.Is(b.Sites[0]) }
	return b.Exact || slices.ContainsFunc(known.Sites, isOfOtherTask)
}

func has(c *plan.Cause, at faults.Place) bool { return slices.ContainsFunc(c.Sites, at.Is) }

// overlap reports whether one of two windows opens within the other, whatever their faults. It is not
// enough that they share a site, since that may be a poller's.
func overlap(a, b *plan.Cause) bool {
	return len(a.Sites) > 0 && len(b.Sites) > 0 && (has(a, b.Sites[0]) || has(b, a.Sites[0]))
}

func bothExact(a, b *plan.Cause) bool { return a != nil && b != nil && a.Exact && b.Exact }

// disjoint reports whether two windows have no line of the user's code in common, pollers aside.
func disjoint(a, b *plan.Cause) bool {
	if a == nil || b == nil || !a.HasPaths() || !b.HasPaths() || overlap(a, b) {
		return false
	}
	for _, p := range a.Sites {
		samePath := func(q faults.Place) bool { return !q.Concurrent && q.Path == p.Path }
		if !p.Concurrent && slices.ContainsFunc(b.Sites, samePath) {
			return false
		}
	}
	return true
}

// openTogether reports whether the same fault begins to do harm at the same site.
func openTogether(a, b *plan.Cause) bool {
	return bothExact(a, b) && a.Class == b.Class && overlap(a, b) && a.Sites[0].Is(b.Sites[0])
}

// InWindow reports whether a fault was injected while the window of a cause was open. A site of the
// window may be called at other times too, so the calls before it have to lead back to the first site.
func InWindow(c *plan.Cause, hit faults.Hit) bool {
	if c.Stray {
		return false
	}
	if !c.HasPaths() {
		return has(c, hit.Place)
	}
	// A connection that breaks harms a whole exchange, whichever of its calls comes next.
	if hit.Fault.Spec().Victims == faults.Pair && hit.Place.Path != "" && hit.Place.Path == c.Sites[0].Path {
		return true
	}
	for _, at := range append([]faults.Place{hit.Place}, hit.Before...) {
		if at.Is(c.Sites[0]) {
			return true
		}
		if !has(c, at) {
			break
		}
	}
	return false
}

// Moved returns the cause of a saved failure as it is after an edit, or nil if that is not certain. It is
// given the sites around the triggering fault in today's program, and a function that replays the plan
// with that fault at one of them. Each saved site becomes the nearest one with its coarse key at which
// the plan fails with the very same message, and so is still about the same values.
func Moved(saved *results.Failure, around *faults.Window, replay func(faults.Fault) *results.Failure) *plan.Cause {
	if around == nil {
		return nil
	}
	var nearest []faults.Hit
	for i := range faults.WindowSites {
		for _, side := range [][]faults.Hit{around.Earlier, around.Later} {
			if i < len(side) {
				nearest = append(nearest, side[i])
			}
		}
	}
	if !saved.Cause.HasWindow() { // its only site is where the fault happened to be
		nearest = []faults.Hit{around.Struck}
	}
	failsAsSaved := func(hit faults.Hit) bool {
		f := replay(hit.Fault)
		return CoversSymptom(saved, f) && f.Message == saved.Message
	}
	if !failsAsSaved(around.Struck) {
		return nil
	}
	moved := *saved.Cause
	moved.Sites = nil
	for _, was := range saved.Cause.Sites {
		i := slices.IndexFunc(nearest, func(hit faults.Hit) bool { return hit.Place.Is(was) })
		if i < 0 {
			i = slices.IndexFunc(nearest, func(hit faults.Hit) bool {
				isFree := !has(&moved, hit.Place) && !has(saved.Cause, hit.Place)
				return hit.Place.Key == was.Key && isFree && failsAsSaved(hit)
			})
		}
		if i >= 0 {
			was = nearest[i].Place
		}
		moved.Sites = append(moved.Sites, was)
	}
	return &moved
}
