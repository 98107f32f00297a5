package runner

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// verified reports whether the i-th world of a row is run twice without being asked for.
func verified(i uint64) bool { return i%16 == 1 }

// secondRuns is what a host keeps for checking determinism.
type secondRuns struct {
	records   [3]kernel.Record
	settled   int  // the number of worlds whose first run differed from their later runs
	otherData bool // see warnOfOtherData
}

// maxSettled limits secondRuns.settled. A cache is filled a few times, so what differs more often is no cache.
const maxSettled = 3

// twice runs a world, and runs it again along the record of the first run, up to the first step that
// differs. It returns the first run.
//
// The first run may differ because it has filled a cache that outlives worlds. Then a third is like the
// second, and counts.
func (h *host) twice(t pool.Task) *pool.Outcome {
	records := &h.second.records
	first, second := t, t
	first.Steps = &records[0]
	second.Steps, second.Compare = &records[1], &records[0]
	a, b := h.once(first), h.once(second)
	for _, o := range []*pool.Outcome{a, b} {
		if o.Failure != nil && o.Failure.Machine { // real time or memory has decided where that run ended
			return o
		}
	}
	if pool.Compare(a, b) == pool.Identical {
		h.warnOfOtherData(second, a, b)
		return a
	}
	if a.Failure == nil && h.second.settled < maxSettled {
		third := t
		third.Steps, third.Compare = &records[2], &records[1]
		c := h.once(third)
		sameSteps := report.FirstDifference(&records[1], &records[2]) < 0 && records[2].Len() >= records[1].Len()
		if sameSteps && c.Failure == nil && (a.Schedule != b.Schedule || c.Events == b.Events) {
			h.second.settled++
			h.console.verbosef("the first run of seed %#x differed from the second and the third; "+
				"it may have filled something that outlives worlds, such as a cache", t.Seed)
			return c
		}
	}
	a.Divergence = report.Divergence(h.test.Name, t.Seed, h.command(t.Seed, ""), a, b, &records[0], &records[1])
	return a
}

// warnOfOtherData tells, once, of two runs that are the same except for the bytes that a node sends. Nothing
// has depended on those in this world, so its verdict holds. The first run may have filled a cache, so a third
// one has to differ too.
func (h *host) warnOfOtherData(again pool.Task, a, b *pool.Outcome) {
	if h.second.otherData || served != nil || report.OtherData(a, b) == "" {
		return
	}
	if text := report.OtherData(b, h.once(again)); text != "" {
		h.second.otherData = true
		h.console.warn(fmt.Sprintf("two runs of seed %s take the same steps, but differ %s%s"+
			"A failure that depends on such data would not replay.", options.FormatSeed(again.Seed), text, report.Leaks(b)))
	}
}

// reportDivergence fails the test because a world was not the same twice.
func (r *Runner) reportDivergence(o *pool.Outcome) {
	r.t.Helper()
	worker.Leave(worker.Note{Package: source.TestPackage(), Test: r.t.Name(), Seed: o.Seed})
	r.t.Fatal(report.WithFinding(o.Divergence, r.host.tryNewProcesses(o)))
}
