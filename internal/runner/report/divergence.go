package report

import (
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/trace"
)

// Divergence describes where two runs of a seed differ, given their outcomes and their steps. Again
// is the command that runs the seed.
func Divergence(test string, seed uint64, again string, a, b *pool.Outcome, first, second *kernel.Record) string {
	var out strings.Builder
	fmt.Fprintf(&out, "sim: %s is not deterministic: two runs of seed %s differ\n", test, options.FormatSeed(seed))
	step := FirstDifference(first, second)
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
	out.WriteString(SharedState)
	fmt.Fprintf(&out, `Likely reasons are what a world can't control: wall-clock time and random numbers from system calls, addresses (as map keys,
or printed), goroutines outside the world, state that one world leaves to the next.
to see it again:
%s -sim.verify`, again)
	return out.String()
}

// SharedState says what outlives a world. All else is new in each.
const SharedState = `Worlds share the package-level variables of _test.go files: set them where the test's function begins.
Config.Fresh runs each world in a process of its own.
`

// FirstDifference returns the first recorded step in which the two records differ, -1 if there is none.
func FirstDifference(a, b *kernel.Record) int {
	for i := range min(a.Len(), b.Len()) {
		if a.Hash(i) != b.Hash(i) {
			return i
		}
	}
	return -1
}

func describeStep(out *strings.Builder, which string, o *pool.Outcome, rec *kernel.Record, step int) {
	fmt.Fprintf(out, "%s, at %v, ran:\n", which, rec.Time(step))
	text := strings.TrimSuffix(o.Stack(rec.Stack(step)), "\n")
	fmt.Fprintf(out, "    %s\n", strings.ReplaceAll(text, "\n", "\n    "))
}

// describeEvents shows the first kept event in which two runs differ.
func describeEvents(out *strings.Builder, a, b *pool.Outcome) {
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
	fmt.Fprintf(out, "If no event differs there either, a real program has given its system calls other data.\n")
}
