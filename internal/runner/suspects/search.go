package suspects

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/cause"
	"github.com/terrella-go/terrella/internal/runner/watched"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

const tooLate = "the time for the report ran out"

// A search looks for the suspects of one failure.
type search struct{ *cause.Inquiry }

// Find returns the places that are to blame. If there are none, it says why.
func Find(inquiry *cause.Inquiry) (parts []plan.Part, why string) {
	q := &search{inquiry}
	c := q.Smallest.Case
	switch {
	case !c.Given:
		return nil, "the failure is not minimized"
	case q.Test.Fresh:
		return nil, "with Config.Fresh, to try small edits would start too many processes"
	case len(c.Faults) > cause.MaxFaults:
		return nil, fmt.Sprintf("more than %d faults are left after minimizing", cause.MaxFaults)
	case q.Smallest.Size()*uint64((len(c.Faults)+1)*contrastRuns) > cause.MaxSteps:
		return nil, "the world is too long to be run many times"
	case !q.affordsOthers() && q.Test.Cost(q.Smallest)*contrastFewest > q.Budget.Nanoseconds(), !q.Affords(contrastUsual):
		// A few runs with and without a fault would only show what that fault does.
		return nil, "the world takes too long to be run many times; a longer -sim.shrinktime allows more"
	case q.Late():
		return nil, tooLate
	}
	dir, err := os.MkdirTemp("", "terrella-contrast-")
	if err != nil {
		return nil, err.Error()
	}
	defer os.RemoveAll(dir)
	p, why := q.watch(dir)
	if p == nil {
		return nil, why
	}
	var e *comparison
	for _, confined := range []bool{true, false} {
		if confined && !worker.Confines(dir) {
			continue
		}
		e = &comparison{inquiry: q, program: p, confined: confined}
		e.start(dir)
		defer e.Kill()
		if e.compare(); len(e.failing) > 0 {
			break // else the test needs to write elsewhere
		}
	}
	if len(e.failing) >= mendFewest {
		e.mend()
	}
	if parts = e.suspects(); len(parts) > 0 {
		return parts, ""
	}
	switch {
	case q.Late():
		why = tooLate
	case len(e.failing) < mendFewest:
		why = "the failure is too rare to compare runs"
	default:
		why = "no small edit fixed the failure"
	}
	if p.Lacks != "" {
		why += "; " + p.Lacks
	}
	return nil, why
}

// affordsOthers reports whether worlds of other seeds are short enough to be compared.
func (q *search) affordsOthers() bool { return q.First.Size()*contrastOthers <= cause.MaxSteps }

// watch returns the watched program, or why there is none. The build ends when the time is nearly over.
func (q *search) watch(dir string) (p *watched.Program, why string) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		for ctx.Err() == nil && !q.Late() {
			time.Sleep(100 * time.Millisecond)
		}
		cancel()
	}()
	p, err := watched.Find(ctx, dir, q.ran())
	switch {
	case err == nil:
		return p, ""
	case ctx.Err() != nil:
		return nil, tooLate
	case errors.Is(err, watched.ErrNoProgram):
		return nil, err.Error()
	}
	return nil, "the instrumented build failed: " + watched.Brief(err)
}

// ranSteps is at how many steps of the failing world the stacks are looked at.
const ranSteps = 4096

// ran returns the import paths of the packages in which goroutines of the failing world wait, the latest first.
func (q *search) ran() (paths []string) {
	steps := &kernel.Record{Room: int(min(q.Smallest.Steps+1, 4*kernel.DefaultRecord))}
	q.Do(pool.Task{Case: q.Smallest.Case, Options: worker.Options{Steps: steps, Brief: true}})
	for i := steps.Len() - 1; i >= 0; i -= 1 + (steps.Len()-i)*8/ranSteps { // early steps are sampled
		for _, f := range steps.Stack(i).Frames {
			if path := source.PackageOf(f.Func); !slices.Contains(paths, path) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}
