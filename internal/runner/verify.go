package runner

import (
	"fmt"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/worker"
)

// twice runs a world, and runs it again along the record of the first run, up to the first step that
// differs. It returns the first run.
//
// The first run may be another because it has filled a cache that outlives worlds. Then a third is like the
// second, and counts.
func (r *Runner) twice(t task) *Outcome {
	first, second := t, t
	first.Steps, second.Steps, second.Compare = &r.records[0], &r.records[1], &r.records[0]
	a, b := r.once(first), r.once(second)
	if a.Schedule == b.Schedule && a.Steps == b.Steps && a.Events == b.Events {
		return a
	}
	if a.Failure == nil && r.settled < maxSettled {
		third := t
		third.Steps, third.Compare = &r.records[2], &r.records[1]
		c := r.once(third)
		at := firstDifference(&r.records[1], &r.records[2])
		if at < 0 && c.Failure == nil && r.records[2].Len() >= r.records[1].Len() && (a.Schedule != b.Schedule || c.Events == b.Events) {
			r.settled++
			if testing.Verbose() {
				fmt.Fprintf(r.t.Output(), "sim: %s: the first run of seed %s was another than the second and the third: it has filled what outlives worlds, a cache, say\n",
					r.t.Name(), FormatSeed(t.Seed))
			}
			return c
		}
	}
	a.Divergence = divergence(r.t.Name(), t.Seed, r.again(t.Seed, ""), a, b, &r.records[0], &r.records[1])
	return a
}

// maxSettled is how many worlds may be another when they run first. A cache is filled a few times, and what
// is different more often than that is not filled.
const maxSettled = 3

// reportDivergence fails the test because a world was not the same twice.
func (r *Runner) reportDivergence(o *Outcome) {
	r.t.Helper()
	worker.Leave(worker.Note{Package: source.TestPackage(), Test: r.t.Name(), Seed: o.Seed})
	r.t.Fatal(o.Divergence)
}

// divergence describes where two runs of a seed differ, given their outcomes and their steps. Again
// is the command that runs the seed.
func divergence(test string, seed uint64, again string, a, b *Outcome, first, second *kernel.Record) string {
	var out strings.Builder
	fmt.Fprintf(&out, "sim: %s is not deterministic: two runs of seed %s differ\n", test, FormatSeed(seed))
	step := firstDifference(first, second)
	switch {
	case step >= 0:
		fmt.Fprintf(&out, "first at step %d.\n", step+1)
		describeStep(&out, "first run", a, first, step)
		describeStep(&out, "second run", b, second, step)
		if step > 0 {
			fmt.Fprintf(&out, "The turn before, in which the difference may have come about:\n")
			describeStep(&out, "both runs", a, first, step-1)
		}
	case a.Steps != b.Steps:
		fmt.Fprintf(&out, "after all recorded steps: one ended after %d steps, the other after %d.\n", a.Steps, b.Steps)
	case a.Schedule != b.Schedule:
		fmt.Fprintf(&out, "after the %d steps that are recorded.\n", first.Len())
	default:
		fmt.Fprintf(&out, "in their events alone: the schedules are the same, what was recorded of the network, the nodes or the log is not.\n")
		describeEvents(&out, a, b)
	}
	out.WriteString(sharedState)
	fmt.Fprintf(&out, `Likely reasons are what a world can't control: wall-clock time and random numbers from system calls, addresses (as map keys,
or printed), goroutines outside the world, state that one world leaves to the next.
to see it again:
%s -sim.verify`, again)
	return out.String()
}

// sharedState says what outlives a world. All else is new in each.
const sharedState = `Worlds share the package-level variables of _test.go files: set them where the test's function begins.
Config.Fresh runs each world in a process of its own.
`

// firstDifference returns the first recorded step in which the two records differ, -1 if there is none.
func firstDifference(a, b *kernel.Record) int {
	for i := range min(a.Len(), b.Len()) {
		if a.Hash(i) != b.Hash(i) {
			return i
		}
	}
	return -1
}

func describeStep(out *strings.Builder, which string, o *Outcome, rec *kernel.Record, step int) {
	fmt.Fprintf(out, "%s, at %v, ran:\n", which, rec.Time(step))
	text := strings.TrimSuffix(o.Stack(rec.Stack(step)), "\n")
	fmt.Fprintf(out, "    %s\n", strings.ReplaceAll(text, "\n", "\n    "))
}

// describeEvents shows the first kept event in which two runs differ.
func describeEvents(out *strings.Builder, a, b *Outcome) {
	was := make(map[uint64]string)
	for _, e := range a.Trace(trace.Meta{}).Events {
		was[e.Number] = e.String()
	}
	for _, e := range b.Trace(trace.Meta{}).Events {
		if w, ok := was[e.Number]; ok && w != e.String() {
			fmt.Fprintf(out, "first run:  %s\nsecond run: %s\n", w, &e)
			return
		}
	}
	fmt.Fprintf(out, "The events that differ are older than those that were kept; -sim.trace keeps all.\n")
}
