//go:build ignore

package runtime

import (
	"internal/goarch"
	"unsafe"
)

// A goroutine that waits in a loop has endless schedules. So a steered world can be fair: a
// goroutine that has gone once round its loop while nothing new happened need not run again until
// something does (after Musuvathi and Qadeer, PLDI 2008). It is news when a goroutine comes to a
// place for the first time, makes progress, changes an atomic value, waits or ends, and when time
// passes.

// A simLoop is where a goroutine has been since it last made progress.
type simLoop struct {
	places []simPlaceSeen
	idleAt uint64  // it spins for as long as simWorld.news has this value
	stored uintptr // the atomic value that it may have changed in its latest step
	was    uint64  // the word around that, before
}

// A simPlaceSeen is a scheduling point, with the calls that lead to it.
type simPlaceSeen struct {
	calls uint64
	news  uint64 // when the goroutine last went on from there
	held  int32  // locks
}

// spins reports whether gp would only do again what it has just done.
func (w *simWorld) spins(gp *g) bool { return gp.sim.loop != nil && gp.sim.loop.idleAt == w.news }

// arrive is called when gp comes to a scheduling point. It returns the index of that place.
func (w *simWorld) arrive(gp *g) int {
	if gp.sim.loop == nil {
		gp.sim.loop = new(simLoop)
	}
	w.review(gp)
	l, calls := gp.sim.loop, simCalls()
	at, fewest := -1, gp.sim.nheld
	for i, p := range l.places {
		if p.calls == calls {
			at = i
		}
		if p.news == w.news {
			fewest = min(fewest, p.held)
		}
	}
	if at < 0 {
		l.places = append(l.places, simPlaceSeen{calls: calls, held: gp.sim.nheld})
		return len(l.places) - 1
	}
	// It stops where it keeps no lock from those that it waits for.
	if l.places[at].news == w.news && gp.sim.nheld == fewest {
		l.idleAt = w.news
	}
	return at
}

// depart is called when gp goes on from a place. It is about to change the atomic value at stores,
// unless that is 0.
func (w *simWorld) depart(gp *g, at int, stores uintptr) {
	l := gp.sim.loop
	if l.places[at].news == 0 {
		w.news++
	}
	l.places[at].news, l.idleAt = w.news, 0
	if stores == simAnywhere {
		gp.simWorked = true
	} else if stores != 0 && (stores < gp.stack.lo || stores >= gp.stack.hi) {
		l.stored, l.was = stores, simWordAt(stores)
	}
}

// review looks at what gp has done since its latest scheduling point.
//
//go:nowritebarrierrec
func (w *simWorld) review(gp *g) {
	l := gp.sim.loop
	if l == nil {
		return
	}
	changed := l.stored != 0 && simWordAt(l.stored) != l.was
	if l.stored != 0 && !changed && w.steer.fair {
		w.steer.onlyRead(l.stored) // a compare-and-swap that has failed
	}
	l.stored = 0
	if w.progressed(gp) || changed {
		l.places = l.places[:0]
		w.news++
	}
}

// onlyRead notes that the latest change of an atomic value has left it as it was.
func (s *simSteer) onlyRead(what uintptr) {
	for i := len(s.did) - 1; i >= 0; i-- {
		if t := &s.did[i]; t.what == what {
			t.how = simRead
			return
		}
	}
}

func simWordAt(addr uintptr) uint64 { return *(*uint64)(unsafe.Pointer(addr &^ 7)) }

// simCalls returns a hash of the calls that the current goroutine is in.
//
//go:nosplit
func simCalls() (hash uint64) {
	stack := &getg().stack
	for fp := getfp(); fp >= stack.lo && fp < stack.hi-goarch.PtrSize; fp = *(*uintptr)(unsafe.Pointer(fp)) {
		hash = simMix(hash ^ uint64(*(*uintptr)(unsafe.Pointer(fp + goarch.PtrSize))))
	}
	return hash
}

// onlySpinners reports whether all goroutines that could run spin, and there is one.
func (w *simWorld) onlySpinners() (some bool) {
	for _, e := range w.heap {
		if gp := e.gp.ptr(); w.spins(gp) {
			some = true
		} else if !gp.sim.waitsFirst() {
			return false
		}
	}
	return some
}
