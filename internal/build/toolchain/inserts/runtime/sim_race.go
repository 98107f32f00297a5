//go:build ignore && race

package runtime

import (
	"internal/goarch"
	"unsafe"
)

// simRaceCanHide says whether racecalladdr has been edited to look at simG.unwatched. Other
// architectures have no frame pointers, so the observer calls no hook at their scheduling points.
const simRaceCanHide = goarch.IsAmd64|goarch.IsArm64 != 0

// simRaceHide has the race detector ignore both the locks and the memory accesses of gp, which is
// the current goroutine, until simRaceShow. An observer needs that, since it runs at each
// scheduling point. If the detector saw its locks, they would order all goroutines and hide their
// races. If it saw only its accesses, it would report them.
func simRaceHide(gp *g) {
	if simRaceCanHide {
		RaceDisable()
		gp.sim.unwatched++
	}
}

func simRaceShow(gp *g) {
	if simRaceCanHide {
		gp.sim.unwatched--
		RaceEnable()
	}
}

// simRaceRelease orders, for the race detector, what gp has done before what is done by whoever
// acquires addr later. Package sync has the detector look away from synchronisation in the middle
// of RWMutex.Lock, say: what the world itself puts in order counts there as well.
//
//go:nosplit
func simRaceRelease(gp *g, addr unsafe.Pointer) {
	ignored := simRaceHeed(gp)
	racereleasemergeg(gp, addr)
	simRaceIgnore(gp, ignored)
}

// simRaceAcquire orders what was released at addr before what gp does from here on.
//
//go:nosplit
func simRaceAcquire(gp *g, addr unsafe.Pointer) {
	ignored := simRaceHeed(gp)
	raceacquireg(gp, addr)
	simRaceIgnore(gp, ignored)
}

//go:nosplit
func simRaceHeed(gp *g) (ignored bool) {
	if gp.raceignore == 0 {
		return false
	}
	racecall(&__tsan_go_ignore_sync_end, gp.racectx, 0, 0, 0)
	return true
}

//go:nosplit
func simRaceIgnore(gp *g, ignored bool) {
	if ignored {
		racecall(&__tsan_go_ignore_sync_begin, gp.racectx, 0, 0, 0)
	}
}
