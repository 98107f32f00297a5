package workload

import (
	"math"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
)

// This file checks that a system which runs jobs at least once stops doubling them after healing.
//
// No single double proves anything, because a lease may still run, and a client may retry after a timeout. So the
// verdict rests on rounds of new jobs, each of which has to have doubles, for longer than any lease lasts.

const (
	// A round has roundSize jobs, and is doubled if doubledInRound of them are. If one partition in three has two
	// owners, 99 % of the rounds are doubled. If one job in twenty is doubled by chance, 19 % are.
	roundSize, doubledInRound = 16, 2
	// fewestRounds makes it unlikely that chance doubles all of them, even if the system gets little time.
	fewestRounds = 8
)

// checkDoublingEnds notes a violation if new jobs keep getting more results than earlier ones. It does nothing in a
// world whose jobs all have the same number of results, since that may be the system's design.
func (j *working[C]) checkDoublingEnds() {
	r := j.r
	_, earlier := partition(j.accepted(), j.isDone) // the others are known failures
	if len(j.surplus(earlier, earlier)) == 0 {
		return
	}
	world := control.OfWorld(r.w)
	_, starts := world.Calm()
	began, patience := r.w.Elapsed(), j.Redelivery+r.Recovery+r.clockJumps()
	for rounds := 1; ; rounds++ {
		last := rounds >= fewestRounds && r.w.Elapsed()-began >= patience
		doubled := j.doublesOfRound(earlier)
		if healed, now := world.Calm(); len(doubled) < doubledInRound || !healed || now != starts {
			return
		}
		if last {
			job := doubled[0].In.value
			r.verdict.of(&j.h).add(doubledJob, nil, "%s was submitted once, at %v, but was done %d times, long after "+
				"the faults ended; new jobs were duplicated in %d rounds in a row, so two workers may own the same "+
				"jobs, or finished work may not be committed",
				doubledValue(job), when(doubled[0].Call), j.results[job], rounds)
			return
		}
	}
}

// doublesOfRound submits new jobs, and returns those that get more results than an earlier one has. It returns nil if
// something else goes wrong.
func (j *working[C]) doublesOfRound(earlier []submission) []submission {
	before := len(j.accepted())
	for range roundSize {
		if !j.r.insistOnce(kindOfCall("submit", &j.h), j.submit) {
			return nil
		}
	}
	if !j.await() || !j.judge() {
		return nil
	}
	time.Sleep(j.r.Recovery / 2) // a double may come later than the first result
	if !j.await() || !j.judge() {
		return nil
	}
	return j.surplus(j.accepted()[before:], earlier)
}

// surplus returns the jobs that have more results than one of some others.
func (j *working[C]) surplus(jobs, others []submission) []submission {
	usual := math.MaxInt
	for _, op := range others {
		usual = min(usual, j.results[op.In.value])
	}
	return slices.DeleteFunc(slices.Clone(jobs), func(op submission) bool { return j.results[op.In.value] <= usual })
}
