package pipeline

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A search for a smaller failure must not slip from a bug that any disk shows to one that needs a strict disk.

// onExt4 returns a case in which all disks have ext4.
func onExt4(c plan.Case) plan.Case {
	c.Faults = faults.OnExt4(c.Faults)
	return c
}

// disksMatter reports whether a case has a fault after which file systems differ.
func disksMatter(c plan.Case) bool { return slices.ContainsFunc(c.Faults, faults.CutsPower) }

// A failure needs a strict disk if none of ext4Runs worlds fails with ext4, and at least strictFails do without.
const ext4Runs, strictFails = 24, 6

// maxDiskSteps limits what it costs to find that out.
const maxDiskSteps = 5_000_000

// failsBeyondExt4 returns how many of ext4Runs worlds like a failure fail too, if none of them fails with ext4.
// Otherwise it returns 0.
func (v *investigation) failsBeyondExt4(o *pool.Outcome) (fails int) {
	c := o.Case
	if !disksMatter(c) || 2*ext4Runs*o.Size() > maxDiskSteps {
		return 0
	}
	var strict, ext4 []pool.Task
	for i := range uint64(ext4Runs) {
		one := c
		one.Seed += i // it decides what a power failure leaves of a file
		strict = append(strict, pool.Task{Case: one, Options: worker.Options{Brief: true}})
		ext4 = append(ext4, pool.Task{Case: onExt4(one), Options: worker.Options{Brief: true}})
	}
	for o := range v.each(ext4) {
		if o.Failure != nil || v.Host.Late() {
			return 0
		}
	}
	for o := range v.each(strict) {
		if samebug.Reproduces(v.want, o.Failure) {
			fails++
		}
	}
	return fails
}

// needsStrictDisk reports whether enough worlds have failed to be sure that ext4 would prevent the failure.
func (r *Reduction) needsStrictDisk() bool { return r.strict >= strictFails }
