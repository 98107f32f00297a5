package pipeline

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// Saved is the file of a failure.
type Saved struct {
	File *plan.File // nil if the failure does not repeat
	Name string     // as -sim.replay wants it; empty if no file was written
	Err  error      // of the latest attempt to write it
}

func (p *Pipeline) save(r Result) Saved {
	s := Saved{File: p.File(&r), Name: r.Saved.Name}
	if r.Dir != "" {
		dir := filepath.Join(r.Dir, filepath.FromSlash(outside.TestFolder(p.Test.Name)))
		name := s.File.NameIn(dir, accept.Files(r.First)...) // the seed of an accepted file may fail again
		s.Err = s.File.WriteFile(name)
		if s.Err == nil {
			s.Name = filepath.ToSlash(name)
		}
	}
	p.Observer.Saved(p.Command(r.First.Case.Seed, s.Name))
	return s
}

// Discard removes the file of a failure that needs none after all. The name may be empty.
func Discard(name string) {
	if name != "" {
		_ = os.Remove(filepath.FromSlash(name)) // if it stays, the next run replays it and says what it is
	}
}

// File returns the failure file for what is known so far.
func (p *Pipeline) File(r *Result) *plan.File {
	o := r.Smallest()
	file := o.File(r.plan())
	file.Test, file.Package, file.Call = p.Test.Name, source.TestPackage(), p.Test.Call
	file.Existing, file.Versions = source.Library(), options.Versions()
	if i := worker.OwnIntegration(); i != nil && file.Existing {
		file.Integration = &i.Integration
	}
	file.Anomalies = withWholeFindings(file.Anomalies, r.Findings)
	file.Story, file.Swept = o.Detail().Story, r.First.Sweep != nil
	if replayed := r.lastReplay().outcome; replayed != nil {
		file.Met = replayed.Met
	}
	file.StrictDisk, file.Cause = r.Reduction.needsStrictDisk(), r.Location.Cause

	m, e := &r.Measurement, &r.Explanation
	if r.Rarity.Of > 0 {
		file.Rarity = []plan.Rate{r.Rarity}
	}
	file.Rarity = append(file.Rarity, m.rates...)
	file.Odds, file.Turn = m.weight.Odds, m.turn
	file.LongTimers, file.Sleeps = m.timers, m.sleeps
	file.Twin = e.twin
	if o != r.First {
		file.Shrunk, file.Original = r.shrunk(), r.original(file)
	}
	return file
}

// withWholeFindings returns the anomalies of a world, each completed by the findings of which it is a part.
func withWholeFindings(own, findings []plan.Anomaly) []plan.Anomaly {
	isOther := func(finding plan.Anomaly) bool { return !samebug.Shows(own, finding) }
	whole := slices.DeleteFunc(slices.Clone(findings), isOther)
	return slices.Concat(whole, samebug.Subtract(own, whole))
}

// smallestCase returns the case of the smallest run, without the operations that come after its failure.
func (r *Result) smallestCase() plan.Case {
	c := r.Smallest().Case
	c.Until = 0
	if c.Chosen {
		c.Ops = r.Smallest().Detail().Case.Ops
	}
	return c
}

// plan returns the plan of the smallest run. It lists the faults that a storm has drawn, if that is possible.
func (r *Result) plan() plan.Plan {
	c, drawn := r.smallestCase(), r.start()
	c.Scenario = drawn.Scenario
	out := plan.PlanOf(c)
	if !c.Given && drawn.Given && r.listsFaults() {
		lines := faults.Texts(drawn.Faults)
		out.Faults = &lines
	}
	return out
}

func (r *Result) listsFaults() bool {
	return !r.Confirmation.seedOnly && len(r.start().Faults) <= plan.MaxFaults
}

func (r *Result) shrunk() *plan.Shrunk {
	before, after := r.start(), r.smallestCase()
	return &plan.Shrunk{
		Faults:     [2]int{len(before.Faults), len(after.Faults)},
		Operations: [2]int{len(before.Ops), len(after.Ops)},
		Runs:       r.Reduction.used.Runs,
		Finished:   r.Reduction.finished,
		Near:       r.Measurement.weight.Near,
	}
}

// original describes the first run for the file of a smaller one.
func (r *Result) original(file *plan.File) *plan.Original {
	c := r.start()
	c.Chosen, c.Ops = false, nil // the seed gives them again
	c.Images = file.Plan.Images
	c.Given = r.First.Case.Given || r.listsFaults()
	return &plan.Original{Message: r.First.Failure.Message, Found: r.First.Found(), Plan: plan.PlanOf(c)}
}
