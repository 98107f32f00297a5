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
type readings [64]reading

type reading struct {
	goroutine uint64
	at        int64
}

//go:norace
func (r *readings) of(v visit) *reading { return &r[v.goroutine%uint64(len(r))] }

// mayBeSettingDeadline reports whether the current goroutine has just read the clock, and has called
// a function of the standard library that could make a timeout of that.
//
//go:norace
func (r *readings) mayBeSettingDeadline(v visit) bool {
	latest := r.of(v)
	if latest.goroutine != v.goroutine || v.now-latest.at >= trailPause {
		return false
	}
	called, _ := programFrames(1)
	return !slices.Contains(primitivePackages, source.PackageOf(called))
}

// primitivePackages have the locks, channels and atomic values.
var primitivePackages = []string{"runtime", "sync", "sync/atomic"}
