package engine

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// AcceptFile implements [api.World].
func (w *World) AcceptFile(file, reason string) {
	switch {
	case strings.TrimSpace(reason) == "":
		w.misused("AcceptFile: %s has no reason; say why the failure is accepted, or where it is reported", file)
	case w.nodes.Current() != nil || w.injector.Calls() > 0:
		w.misused("AcceptFile: call it in the test's function, before the first call of Inject")
	}
	var f *plan.File
	var err error
	kernel.Unmarked(0, func() { f, err = accept.Read(file) })
	if err != nil {
		w.misused("AcceptFile: %v", err)
	}
	if test := w.outer.Name(); f.Test != test {
		w.misused("AcceptFile: %s is a failure of %s, and this test is %s", file, f.Test, test)
	}
	kernel.Unmarked(0, func() { // a world is the same with and without this call, until it fails
		w.mu.Lock()
		defer w.mu.Unlock()
		a := &w.accepted
		if slices.ContainsFunc(a.kinds, func(k results.Accepted) bool { return k.Name == file }) {
			return
		}
		lifted := a.noFiles || file == flags.Unaccept || a.wanted != nil && a.wanted.Message == f.Message
		a.kinds = append(a.kinds, results.Accepted{Name: file, Reason: reason, File: true, Lifted: lifted})
		if f.Anomalies == nil {
			w.injector.Survey()
			return
		}
		a.kinds[len(a.kinds)-1].Finding = true
		a.files[file] = f.Anomalies
	})
}

// An avoidance has the faults that the world of a case withholds, since they would lead to the
// failures of accepted files. A second run of that world begins with them, because its steps are
// compared with those of the first.
type avoidance struct {
	input  plan.Case
	faults []string
	files  []string
	runs   int
}

// maxAvoiding is how often a world runs again to get past accepted failures.
const maxAvoiding = 8

func (a *avoidance) of(c plan.Case, h worker.Options) []string {
	if a.faults != nil && (h.Unaccept || !reflect.DeepEqual(a.input, c.Clone())) {
		*a = avoidance{}
	}
	return a.faults
}

// avoid reports whether a world that has ended has to run again, with more faults withheld. That
// run shows whether they were to blame: another bug with the same symptom still fails it.
func (p *program) avoid(o *outcome) (again bool) {
	a, kinds := &p.avoided, o.world.accepted.kinds
	for i, k := range kinds {
		if !k.HasCause() || k.Lifted {
			continue
		}
		kinds[i].Occurred = slices.Contains(a.files, k.Name)
		file, _ := accept.Read(k.Name) // was read already
		known, f := samebug.In(file), o.told()
		if f == nil || f.Machine || f.Refused() || a.runs == maxAvoiding || !samebug.CoversSymptom(known, samebug.Of(f)) {
			continue
		}
		hits := o.hitsIn(known.Cause)
		if hits == nil && known.Cause.HasPaths() {
			kinds[i].Moved = p.causeToday(k.Name, file)
			hits = o.hitsIn(kinds[i].Moved)
		}
		if len(hits) == 0 || !p.suffices(o, known, hits[len(hits)-1].At) {
			continue
		}
		for _, hit := range hits {
			a.faults = append(a.faults, hit.Fault.String())
		}
		a.files, again = append(a.files, k.Name), true
	}
	if again {
		a.input, a.runs = o.input.Clone(), a.runs+1
	}
	return again
}

// hitsIn returns the faults that were injected within the window of a cause before the world failed,
// in order. The cause may be nil.
func (o *outcome) hitsIn(cause *plan.Cause) (hits []faults.Hit) {
	for _, c := range cause.Forms() {
		for _, hit := range o.world.injector.Hits(c.Class) {
			if hit.At <= o.failure.at && samebug.InWindow(c, hit) {
				hits = append(hits, hit)
			}
		}
	}
	slices.SortStableFunc(hits, func(a, b faults.Hit) int { return cmp.Compare(a.At, b.At) })
	return hits
}

// suffices reports whether a world still fails without those of its faults that begin after some time
// and that an accepted failure does not need. If not, it has another bug, such as one of the recovery
// from the accepted fault.
func (p *program) suffices(o *outcome, known *samebug.Failure, after time.Duration) bool {
	c, in := o.input, o.world.injector
	c.Given, c.Faults = true, slices.DeleteFunc(slices.Clone(in.Planned()), func(f faults.Fault) bool {
		early := func(a *faults.Active) bool { return a.Began <= after && a.Fault.String() == f.String() }
		needs := func(c *plan.Cause) bool { return c.Needs(f.Class()) }
		return !f.Spec().Setting && !slices.ContainsFunc(known.Cause.Forms(), needs) &&
			!slices.ContainsFunc(in.Begun(), early)
	})
	if len(c.Faults) == len(in.Planned()) {
		return true
	}
	return samebug.CoversSymptom(known, samebug.Of(p.runUnaccepted(c, "").told()))
}

// runUnaccepted runs a world in which no file is accepted. The fault with the line idle does nothing.
func (p *program) runUnaccepted(c plan.Case, idle string) *outcome {
	defer func(was avoidance) { p.avoided = was }(p.avoided)
	return p.run(c, how{Options: worker.Options{Unaccept: true, Window: idle}})
}

// causeToday returns the cause of an accepted file with the call paths that it has in today's program,
// or nil if the file's plan does not show them. A path changes with each line that is added to one of
// its functions, and that alone should not fail the test.
func (p *program) causeToday(name string, file *plan.File) (moved *plan.Cause) {
	if known, ok := p.moved[name]; ok {
		return known
	}
	c, _ := file.Plan.Case() // was read already
	saved := samebug.In(file)
	moved = p.locate(saved, c)
	if stronger := file.Cause.Stronger; moved != nil && stronger != nil {
		moved.Stronger = p.locate(saved.With(stronger), c.Strengthened(moved.Class, stronger.Class))
	}
	if p.moved == nil {
		p.moved = make(map[string]*plan.Cause)
	}
	p.moved[name] = moved
	return moved
}

// locate is causeToday for one form of a cause, and the case that has its fault.
func (p *program) locate(saved *samebug.Failure, c plan.Case) *plan.Cause {
	for i, f := range slices.Backward(c.Faults) {
		if f.Class() != saved.Cause.Class {
			continue
		}
		around := p.runUnaccepted(c, f.String()).world.injector.Window()
		return samebug.Moved(saved, around, func(instead faults.Fault) *samebug.Failure {
			other := c.Clone()
			other.Faults[i] = instead
			return samebug.Of(p.runUnaccepted(other, "").told())
		})
	}
	return nil
}
