package sweep

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// subjects is what the plan of workload.Serial knows of each request and job, by the names of
// results.Scenario.Subjects.
type subjects struct {
	progress  map[string]*Progress
	functions map[string][]string
	// chooseFirst is Scenarios.First until it has been called, and first is its result.
	chooseFirst func(functions map[string][]string) []string
	first       []string
}

// Progress counts the worlds of one request or job.
type Progress struct {
	// Planned grows as the sweep goes on.
	Ran, Planned int
	// Stopped says that a failure of a world without faults has kept the sweep from planning some faults.
	Stopped bool
}

func (s *subjects) progressOf(name string) *Progress {
	if s.progress == nil {
		s.progress = make(map[string]*Progress)
	}
	if s.progress[name] == nil {
		s.progress[name] = new(Progress)
	}
	return s.progress[name]
}

// countPlanned does nothing if the plan is nil.
func (r *requestPlan) countPlanned(in *injection) {
	if r == nil {
		return
	}
	for _, name := range in.scenario.Subjects {
		r.progressOf(name).Planned++
	}
}

func (r *requestPlan) countRun(in *injection, o *pool.Outcome) {
	for _, name := range in.scenario.Subjects {
		r.progressOf(name).Ran++
	}
	if !in.isBaseline {
		return
	}
	if r.functions == nil {
		r.functions = make(map[string][]string)
	}
	// The other request of a race comes too late for a world without faults. The scenario of a file may have no subject.
	if s := in.scenario; s.Subjects != nil && (s.Purpose == results.Alone || s.Purpose == results.Job) {
		r.functions[s.Subjects[0]] = append(r.functions[s.Subjects[0]], o.Sweep.Functions...)
	}
	if cameToEnd(o) {
		return
	}
	for _, s := range r.list {
		for _, name := range s.Subjects {
			if s.Opening == in.scenario.Opening {
				r.progressOf(name).Stopped = true
			}
		}
	}
}

// preferred returns the ready worlds that go first. The first stage shows which code each request runs, so the
// choice is made after that.
func (r *requestPlan) preferred(ready []*injection) []*injection {
	if ready[0].scenario.HasTest() {
		return ofFirstBeginning(ready)
	}
	if slices.ContainsFunc(ready, func(in *injection) bool { return in.stage == closeBaselines }) {
		return ready
	}
	if r.chooseFirst != nil {
		r.first = r.chooseFirst(r.functions)
		r.chooseFirst = nil
	}
	isFirst := func(s *results.Scenario) bool {
		return slices.ContainsFunc(s.Subjects, func(name string) bool { return slices.Contains(r.first, name) })
	}
	openings := make(map[string]bool)
	for _, s := range r.list {
		if isFirst(s) {
			openings[s.Opening] = true
		}
	}
	chosen := slices.DeleteFunc(slices.Clone(ready), func(in *injection) bool {
		return !isFirst(in.scenario) && !(in.isBaseline && openings[in.scenario.Opening])
	})
	if len(chosen) == 0 {
		return ready
	}
	return chosen
}
