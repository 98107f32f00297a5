package kernel

import (
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
)

// A deadline runs from a reading of the clock, but the allowance learns of it only when its timer is
// set. In conn.SetDeadline(time.Now().Add(d)), or in context.WithTimeout, the standard library passes
// scheduling points in between, where a hold could use up all of d.
//
// readings has the latest reading of each goroutine, by its number, unless a timeout has followed.
// Goroutines share the entries. A reading that has lost its place counts for all of them.
type readings [256]reading

type reading struct {
	goroutine uint64
	at        int64
	displaced int64 // the time of the latest reading that another goroutine has overwritten
}

//go:norace
func (r *readings) of(v visit) *reading { return &r[v.goroutine%uint64(len(r))] }

// add notes that the current goroutine has read the clock.
//
//go:norace
func (r *readings) add(v visit) {
	latest := r.of(v)
	if latest.goroutine != v.goroutine {
		latest.displaced = max(latest.displaced, latest.at)
	}
	latest.goroutine, latest.at = v.goroutine, v.now
}

// remove notes that the current goroutine has set a timeout.
//
//go:norace
func (r *readings) remove(v visit) {
	if latest := r.of(v); latest.goroutine == v.goroutine {
		latest.at = 0
	}
}

// recent reports whether the current goroutine may just have read the clock.
//
//go:norace
func (r *readings) recent(v visit) bool {
	latest := r.of(v)
	return v.now-latest.displaced < trailPause || latest.goroutine == v.goroutine && v.now-latest.at < trailPause
}

// mayBeSettingDeadline reports whether the current goroutine has just read the clock, and has called
// a function of the standard library that could make a timeout of that.
//
//go:norace
func (r *readings) mayBeSettingDeadline(v visit, harmless []string) bool {
	if !r.recent(v) {
		return false
	}
	called, _ := programFrames(1)
	return !slices.Contains(harmless, source.PackageOf(called))
}

// primitivePackages have the locks, channels and atomic values.
var primitivePackages = []string{"runtime", "sync", "sync/atomic"}

// harmlessToPlans adds package sql, which reads the clock whenever a connection returns to its pool. Otherwise no plan
// could hold a goroutine between two statements. Random holds do without that, so that their seeds keep their worlds.
var harmlessToPlans = append([]string{"database/sql"}, primitivePackages...)
