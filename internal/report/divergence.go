package report

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Divergence describes where two runs of a seed differ, given their outcomes and their steps. Again
// is the command that runs the seed.
func Divergence(test string, seed uint64, again string, a, b *pool.Outcome, first, second *kernel.Record) string {
	known := Leaks(a)
	if call, _ := firstData(a, b, FirstDifference(first, second)); call >= 0 { // a real program is the cause
		known = ""
	}
	return fmt.Sprintf("sim: %s is not deterministic: two runs of seed %s differ\n%s%s%s%s -sim.verify",
		test, options.FormatSeed(seed), Parting(a, b, first, second), known, seeAgain, again)
}

// Parting describes the first difference between two runs. It completes a sentence that begins with "The runs differ".
func Parting(a, b *pool.Outcome, first, second *kernel.Record) string {
	var out strings.Builder
	step := FirstDifference(first, second)
	call, send := firstData(a, b, step)
	switch {
	case send >= 0:
		describeSends(&out, a.Sends[send], b.Sends[send])
	case call >= 0:
		describeCalls(&out, a.Calls[call], b.Calls[call])
	case step >= 0:
		fmt.Fprintf(&out, "first at step %d.\n", step+1)
		describeStep(&out, "first run", a, first, step)
		describeStep(&out, "second run", b, second, step)
		if step > 0 {
			fmt.Fprintf(&out, "The step before, in which the difference may have arisen:\n")
			describeStep(&out, "both runs", a, first, step-1)
		}
		out.WriteString(FirstEvents(a.Trace(trace.Meta{}), b.Trace(trace.Meta{}), "first run: ", "second run:"))
	case a.Steps != b.Steps:
		fmt.Fprintf(&out, "after all recorded steps: one ended after %d steps, the other after %d.\n", a.Steps, b.Steps)
	case a.Schedule != b.Schedule:
		fmt.Fprintf(&out, "after the %d steps that are recorded.\n", first.Len())
	default:
		fmt.Fprintf(&out, "in their events alone: the schedules are the same, "+
			"but the network traffic, the nodes or the log differ.\n")
		describeEvents(&out, a, b)
	}
	return out.String()
}

const seeAgain = "to see it again:\n"

// WithFinding adds lines to the result of Divergence, before its command.
func WithFinding(divergence, finding string) string {
	i := strings.LastIndex(divergence, seeAgain)
	if i < 0 {
		return divergence
	}
	return divergence[:i] + finding + divergence[i:]
}

// Leaks says in which ways something real is known to have reached a world. It does not guess.
func Leaks(o *pool.Outcome) string {
	var out strings.Builder
	if o.Asked {
		out.WriteString("The test's function has read the real machine's clock, random devices or /proc. " +
			"On a node these are simulated.\n")
	}
	if o.Served {
		out.WriteString("The world has waited for a goroutine or a timer outside of it.\n")
	}
	if len(o.Shared) > 0 {
		fmt.Fprintf(&out, "Worlds share the variables of %s, through which the test observes its nodes.\n",
			strings.Join(o.Shared, ", "))
	}
	for line := range strings.Lines(kernel.Bypasses()) {
		pkg, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		fmt.Fprintf(&out, "Package %s refers to %s, which belongs to the real process even on a node.\n", pkg, name)
	}
	return out.String()
}

// SharedState says what outlives a world, for a test whose runs were seen to leave something to the next.
const SharedState = `New processes agree with each other until they have run a world, so each run leaves something to the next.
Worlds share the package-level variables of _test.go files, and those that the test's function captures: set them where it begins.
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

// firstData returns the index of the system call or of the write to the network in which two runs differ first.
// Other data moves the schedule only later, if at all. Each result is -1 if something else has differed before.
// Step is the index of the first step that differs, or -1.
func firstData(a, b *pool.Outcome, step int) (call, send int) {
	call = firstUnequal(a.Calls, b.Calls, func(a, b pool.Call) bool { return a.Hash == b.Hash })
	if call >= 0 && step >= 0 && a.Calls[call].Step > uint64(step)+1 {
		call = -1
	}
	send = firstUnequal(a.Sends, b.Sends, func(a, b pool.Send) bool {
		return a.Hash == b.Hash && a.Size == b.Size && a.To == b.To
	})
	if send < 0 || step >= 0 && a.Sends[send].Step > uint64(step) {
		return call, -1
	}
	// If a real program has sent it, its call names the program too.
	if call >= 0 {
		if c, s := a.Calls[call], a.Sends[send]; c.Step < s.Step || c.Step == s.Step && c.Node == s.From {
			return call, -1
		}
	}
	return -1, send
}

// OtherData names the first write to the network in which two compared runs differ. It is "" if there is none.
func OtherData(a, b *pool.Outcome) string {
	var out strings.Builder
	if _, send := firstData(a, b, -1); send >= 0 {
		describeSends(&out, a.Sends[send], b.Sends[send])
	}
	return out.String()
}

// firstUnequal returns the first index at which two lists differ, or -1.
func firstUnequal[T any](a, b []T, equal func(a, b T) bool) int {
	for i := range min(len(a), len(b)) {
		if !equal(a[i], b[i]) {
			return i
		}
	}
	return -1
}

// describeSends names the node that has sent something else. Whoever receives that only reacts to it.
func describeSends(out *strings.Builder, a, b pool.Send) {
	fmt.Fprintf(out, "first in what %s sends, at %v:\n", a.From, a.At)
	describe := func(s pool.Send) string {
		text := fmt.Sprintf("%s sent %s to %s", s.From, source.Count(s.Size, "byte"), s.To)
		if s.Place != "" {
			text += ", from " + s.Place
		}
		return text
	}
	first, second := describe(a), describe(b)
	if first == second {
		second = "the same write, with other data"
	}
	fmt.Fprintf(out, "first run:  %s\nsecond run: %s\n", first, second)
	out.WriteString("All that was sent before was the same.\n")
}

// describeCalls names the real program that has done something else.
func describeCalls(out *strings.Builder, a, b pool.Call) {
	fmt.Fprintf(out, "first in a system call of the program %s on node %s, at %v:\n", a.Program, a.Node, a.At)
	fmt.Fprintf(out, "first run:  %s called %s, which returned %d\n", a.Program, a.Name, a.Result)
	if a.Program == b.Program && a.Name == b.Name && a.Result == b.Result {
		fmt.Fprintf(out, "second run: the same call, with other data\n")
	} else {
		fmt.Fprintf(out, "second run: %s on node %s called %s, which returned %d\n", b.Program, b.Node, b.Name, b.Result)
	}
	out.WriteString("All earlier calls were the same, and so was all that nodes have sent before.\n")
	if a.Generated {
		out.WriteString("A program on that node has generated code, " +
			"which can read the real processor by rdrand, rdtsc or cpuid.\n")
	}
}

// describeEvents shows the first kept event in which two runs differ.
func describeEvents(out *strings.Builder, a, b *pool.Outcome) {
	text := FirstEvents(a.Trace(trace.Meta{}), b.Trace(trace.Meta{}), "first run: ", "second run:")
	out.WriteString(cmp.Or(text, "The events that differ are older than those that were kept; -sim.trace keeps all.\n"))
}

// FirstEvents shows the first event that two runs have both kept and that differs, each behind its label.
// It returns "" if there is none.
func FirstEvents(a, b *trace.Run, labelA, labelB string) string {
	was := make(map[uint64]*trace.Event)
	for i := range a.Events {
		was[a.Events[i].Number] = &a.Events[i]
	}
	for i := range b.Events {
		e := &b.Events[i]
		if w := was[e.Number]; w != nil && w.String() != e.String() {
			text := fmt.Sprintf("%s %s\n%s %s\n", labelA, w, labelB, e)
			if w.Place != "" {
				text += fmt.Sprintf("The call that led to it is at %s.\n", w.Place)
			}
			return text
		}
	}
	return ""
}
