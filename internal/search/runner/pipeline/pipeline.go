// Package pipeline takes a failure from the world in which it was found to its file and its report.
//
// Each stage has a file. It is given the [Result] so far, runs more worlds, and returns its own part:
//
//   - confirm replays the failure from the bytes of its file.
//   - minimize leaves out faults and operations for as long as the failure remains.
//   - locate finds the call sites at which the triggering fault does harm. Only then is it known
//     whether the test accepts the failure.
//   - measure finds out how often the failure occurs in similar worlds.
//   - schedule leaves out the preemptions that the failure does not need. It comes so late because the
//     stages before it vary the schedule.
//   - explain records the failure, and compares it with its twin.
package pipeline

import (
	"cmp"
	"context"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A Host runs the worlds of a test in this process.
type Host interface {
	// Run runs a world. RunUntil also ends it when a context is done.
	Run(pool.Task) *pool.Outcome
	RunUntil(context.Context, pool.Task) *pool.Outcome
	// Compare runs two worlds, and ends the second at the first step that differs. It returns their outcomes and
	// the text of report.Parting. The test must not have Config.Fresh.
	Compare(first, second pool.Task) (a, b *pool.Outcome, parting string)
	// Simplify and Turn are those of runner.Program.
	Simplify(c plan.Case, fails func(plan.Case) bool)
	Turn(c plan.Case, others []plan.Case) string
	// Late reports whether the work has to end, because the test is about to time out or has been
	// interrupted. Interrupted tells the two apart.
	Late() bool
	Interrupted() bool
}

// An Observer is told how the work on a failure gets on.
type Observer interface {
	// Confirmed is called as soon as it is certain that a world fails the test.
	Confirmed(*pool.Outcome)
	// Saved is given the command that replays the failure as it stands.
	Saved(command string)
	// Stage is called when a stage begins, and Step when a part of one does.
	Stage(name string)
	Step(name string)
	// Progress says how far minimizing has come.
	Progress(worker.Progress)
}

// A Pipeline handles the failures of one test, one at a time.
type Pipeline struct {
	Test     pool.Test
	Host     Host
	Observer Observer
	// Seed is that of sim.Config.
	Seed uint64
	// AcceptsNothing is for a test with a planted bug, which any other failure has to fail.
	AcceptsNothing bool
	// Command returns the command that runs a world again: from a file, or from its seed if that is "".
	Command func(seed uint64, file string) string

	latest recording
}

// A Request is a failure, and says how much is done about it.
type Request struct {
	// First is the world in which the failure was found. In a Result it is the replay of that world, if only
	// the replay can be repeated.
	First *pool.Outcome
	// Rarity is how many seeds that has taken. It is zero if nobody knows.
	Rarity plan.Rate
	// Avoid has the windows of other bugs with its symptom; see search.Known.Windows.
	Avoid []*plan.Cause
	// Findings are all findings of workload.Serial so far. The failure's file gets each difference of its own finding.
	Findings []plan.Anomaly

	// Budget is the work for all stages, as -sim.shrinktime gives it. With 0 nothing is minimized.
	Budget time.Duration
	// Workers is how many worlds run at a time. 0 means one for each core, up to a limit.
	Workers int
	// Dir is the directory for failure files. With "" nothing is saved.
	Dir string
	// Brief asks for a minimized file alone.
	Brief bool
	// Unannounced says that the failure is not going to fail the test, so the observer is not told that it does.
	Unannounced bool
}

// A Result has what the stages have found out. Those that have not run leave their parts zero.
type Result struct {
	Request
	Confirmation Confirmation
	Reduction    Reduction
	Location     Location
	Measurement  Measurement
	Explanation  Explanation
	Saved        Saved

	// Minimizing and Explaining are the real times of the stages before explain, and of that stage.
	Minimizing, Explaining time.Duration
}

// Smallest returns the run that the file and the report show.
func (r *Result) Smallest() *pool.Outcome { return cmp.Or(r.Reduction.outcome, r.First) }

// Investigate takes a failure through all stages.
//
// If it turns out to be the failure of an accepted file, the world runs again without that fault. It may
// have had a second bug, whose faults minimizing has left out.
func (p *Pipeline) Investigate(q Request) *Result {
	for {
		r := p.investigate(q)
		if r.Location.AcceptedBy == "" || r.Location.Cause == nil {
			return &r
		}
		q.First = p.Host.Run(pool.Task{Case: r.withoutTrigger()})
		if q.First.Failure == nil {
			return &r
		}
	}
}

func (p *Pipeline) investigate(q Request) Result {
	v, began := p.begin(q), time.Now()
	defer v.workers.Kill()
	// A world that real time has ended would end each run of a search in that way, or none.
	minimizes := q.Budget > 0 && q.start().Given && !q.First.Failure.Machine
	switch {
	case p.Host.Late(): // even the run that confirms the failure may not come to its end
		minimizes = false
		p.announce(q)
	case minimizes:
		v.workers.Join(p.Test, q.workers()-1)
	}

	r := p.confirm(q, minimizes && q.worthFollowing())
	if !r.Confirmation.Repeats {
		return r
	}
	if r.Confirmation.replaced {
		q = r.Request
		v.want = q.First.Failure
		minimizes = minimizes && !q.First.Failure.Machine
	}
	if !accept.Resembles(q.First) {
		p.announce(q)
	}
	r.Saved = p.save(r) // the file is written early and often, in case that the process is ended
	if minimizes {
		r.Reduction = v.minimize(r)
		r.Reduction, r.Location = v.locate(r)
		if r.Location.AcceptedBy != "" {
			Discard(r.Saved.Name)
			return r
		}
		p.announce(q)
		r.Measurement = v.measure(r)
		r.Reduction = v.minimizeSchedule(r)
		r.Measurement.sleeps = v.listSleeps(r)
		r.Saved = p.save(r)
	}
	r.Minimizing = time.Since(began)
	if !q.Brief {
		r.Explanation = v.explain(r)
		r.Saved = p.save(r)
		r.Explaining = time.Since(began) - r.Minimizing
	}
	return r
}

func (p *Pipeline) announce(q Request) {
	if !q.Unannounced {
		p.Observer.Confirmed(q.First)
	}
}
