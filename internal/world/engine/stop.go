package engine

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Show implements [runner.Program]: it runs a world up to a step, in which nothing has happened yet.
func (p *program) Show(c plan.Case, step uint64) (string, error) {
	rec := &kernel.Record{Room: int(min(step, maxRoom))}
	full := p.run(c, how{Options: worker.Options{Steps: rec}})
	if step > full.result.Steps {
		end := "passes"
		if full.failure != nil {
			end = "fails at step " + fmt.Sprint(full.failure.Step)
		}
		return "", fmt.Errorf("step %d is not reached: the world %s, and its last step is %d", step, end, full.result.Steps)
	}
	return p.state(p.run(c, how{maxSteps: step}), rec, step), nil
}

// maxRoom limits what is kept to say who runs next: about 200 MB.
const maxRoom = 1 << 20

// Debug implements [runner.Program]: it runs a world that stops in breakpoint once.
func (p *program) Debug(c plan.Case, step uint64) *pool.Outcome {
	o := p.run(c, how{breakAt: step, ended: func(w *World) {
		if w.breakAt != 0 {
			api.Breakpoint(step, "", 0)
		}
	}}).report()
	worldEnds(uint64(o.Schedule), uint64(o.Events))
	return o
}

// worldBegins and worldEnds tell a debugger when the run of Debug begins, as the runtime counts time, and which run it
// was.
//
//go:noinline
func worldBegins(start int64) { runtime.KeepAlive(start) }

//go:noinline
func worldEnds(schedule, events uint64) { runtime.KeepAlive(schedule + events) }

// breakFrom calls breakpoint at the first event of the program from step breakAt on, and at a
// failure before it.
func (w *World) breakFrom(e *trace.Event) {
	if w.breakAt == 0 || e.Step < w.breakAt && e.Kind != trace.PropertyFail {
		return
	}
	if f := place.Responsible(); f != nil {
		w.breakAt = 0
		api.Breakpoint(e.Step, source.ShortFile(f.File), f.Line)
	}
}

// state describes a world that has stopped before a step.
func (p *program) state(o *outcome, rec *kernel.Record, step uint64) string {
	w := o.world
	var b strings.Builder
	fmt.Fprintf(&b, "%s at seed %s stands before step %d, virtual time %v\n", p.t.Name(), options.FormatSeed(o.input.Seed), step, o.result.Elapsed)

	b.WriteString("\nfaults in force:\n")
	for _, f := range w.injector.Active() {
		fmt.Fprintf(&b, "    %s (on %s since %v)\n", f.Fault, source.List(f.Victims()), f.Began)
	}
	if len(w.injector.Active()) == 0 {
		b.WriteString("    none\n")
	}

	b.WriteString("\nnodes:\n")
	for _, n := range w.nodes.All() {
		fmt.Fprintf(&b, "    %s\n", n)
	}

	if i := int(step) - 1; i < rec.Len() {
		next := "one of the simulator's own goroutines\n"
		if s := rec.Stack(i); len(s.Frames) > 0 && !place.OfSimulator(s) {
			next = w.nodes.FormatStack(s)
		}
		fmt.Fprintf(&b, "\nruns in this step:\n%s", indent(next))
	}

	b.WriteString("\ngoroutines:\n")
	b.WriteString(indent(cmp.Or(w.nodes.FormatStacks(w.byNode(o.result.Stacks)), "none") + "\n"))

	b.WriteString("\nthe last events before it:\n")
	var last []*trace.Event
	for e := range w.log.Events() {
		last = append(last, e)
	}
	for _, e := range last[max(0, len(last)-maxLastEvents):] {
		fmt.Fprintf(&b, "    %s\n", e)
	}
	if len(last) == 0 {
		b.WriteString("    none\n")
	}
	return w.masking.allSecrets().Mask(strings.TrimSuffix(b.String(), "\n"))
}

// byNode orders goroutines: the world's own, then those of the nodes, as these were added.
func (w *World) byNode(stacks []kernel.Stack) []kernel.Stack {
	nodes := w.nodes.All()
	order := func(s kernel.Stack) int { return slices.Index(nodes, w.nodes.At(s.Group)) }
	return slices.SortedStableFunc(slices.Values(stacks), func(a, b kernel.Stack) int {
		return cmp.Or(cmp.Compare(order(a), order(b)), cmp.Compare(a.Goroutine, b.Goroutine))
	})
}

// maxLastEvents is how many events a state ends with.
const maxLastEvents = 20

// indent moves lines to the right.
func indent(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString("    " + line)
	}
	return b.String()
}
