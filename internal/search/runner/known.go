package runner

import (
	"reflect"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/search/runner/branches"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// withoutKnown is a [Program] whose worlds get past the failure files that their test knows, by its baseline or by
// AcceptFile. A world only records its failure. This runs it again without the known bug, so that it gets further.
type withoutKnown struct {
	Program
	// limitOf returns which values the failure of a file may name in one world.
	limitOf func(file string) results.Limit
	// moved has the causes of files as they are in today's program, by their names; see accept.Relocate.
	moved map[string]*plan.Cause
	// telltales has the branches that the failures of files need, by their names; see search.Telltales.
	telltales map[string][]string
	// twins has what each file that needs no fault names in the twins of the latest world.
	twins map[string]*search.Twins
	// newSteady has the steady values that the baseline lacks.
	newSteady map[knownCheck]results.Values
	// latest is what was left of the last world that had a known bug, and met has the files of its bugs. latestCase
	// is the case that was asked for, which may have power failures where that of latest has kills.
	latest     search.Remainder
	latestCase plan.Case
	met        []string
	// values has what the runs of that world have named for each of the files, and mostValues how many one run has.
	values     map[string]results.Values
	mostValues map[string]int
}

// A knownCheck stands for the failures with one key that a file covers.
type knownCheck struct {
	file string
	key  uint64
}

func newWithoutKnown(p Program, limitOf func(file string) results.Limit) *withoutKnown {
	return &withoutKnown{
		Program: p, limitOf: limitOf,
		moved: make(map[string]*plan.Cause), twins: make(map[string]*search.Twins),
		telltales: make(map[string][]string), newSteady: make(map[knownCheck]results.Values),
	}
}

func (p *withoutKnown) Run(c plan.Case, how worker.Options) *pool.Outcome {
	t := pool.Task{Case: c, Options: how}
	if how.Compare == nil || !p.isLatest(c, how) {
		return p.subtract(t, p.Program.Run(c, how))
	}
	// The steps of this run are compared with the last run of that world, which has left something out.
	how.Withheld, how.Waived = p.latest.Task.Withheld, p.latest.Task.Waived
	return p.mark(p.Program.Run(p.latest.Task.Case, how), p.met)
}

func (p *withoutKnown) RunBranch(b *branches.Branch) *pool.Outcome {
	o := p.Program.RunBranch(b)
	if o == nil {
		return nil
	}
	return p.subtract(b.Task, o)
}

func (p *withoutKnown) State() any { return [3]any{p.Program.State(), len(p.moved), len(p.telltales)} }

func (p *withoutKnown) Want(f *results.Failure) {
	p.met = nil
	p.Program.Want(f)
}

func (p *withoutKnown) Show(c plan.Case, step uint64) (string, error) {
	return p.Program.Show(p.asItRan(c), step)
}

func (p *withoutKnown) Debug(c plan.Case, step uint64) *pool.Outcome {
	return p.Program.Debug(p.asItRan(c), step)
}

func (p *withoutKnown) Exec(c plan.Case, step uint64, q worker.Exec, t worker.Terminal) (*worker.Executed, error) {
	return p.Program.Exec(p.asItRan(c), step, q, t)
}

// asItRan returns a case without the faults that its latest run has left out.
func (p *withoutKnown) asItRan(c plan.Case) plan.Case {
	if !p.isLatest(c, worker.Options{}) {
		return c
	}
	return p.latest.PlainCase()
}

func (p *withoutKnown) isLatest(c plan.Case, how worker.Options) bool {
	return p.met != nil && !how.Unaccept && reflect.DeepEqual(p.latestCase, c.Clone())
}

// subtract returns what is left of the first run of a task without the known bugs.
func (p *withoutKnown) subtract(t pool.Task, o *pool.Outcome) *pool.Outcome {
	p.met = nil
	if o.Failure == nil {
		return o
	}
	var names []string
	var known search.Known
	for name, file := range accept.Judged(o) {
		names = append(names, name)
		known = append(known, p.bugOf(name, file))
	}
	t.Case = t.Case.Clone()
	p.values, p.mostValues = make(map[string]results.Values), make(map[string]int)
	r := known.Subtract(pool.Serial(p.runAndNoteValues), t, o)
	for _, i := range r.Met {
		p.latest, p.latestCase = r, t.Case
		p.met = append(p.met, names[i])
	}
	if r.Failure == nil { // the world has had its faults, although the last run may lack all of them
		r.Faults, r.Fit = o.Faults, o.Fit
	}
	return p.mark(r.Outcome, p.met)
}

func (p *withoutKnown) runAsItIs(t pool.Task) *pool.Outcome { return p.Program.Run(t.Case, t.Options) }

func (p *withoutKnown) runAndNoteValues(t pool.Task) *pool.Outcome {
	o := p.runAsItIs(t)
	for file, values := range search.ValuesByFile(t, o) {
		p.values[file] = p.values[file].With(values)
		p.mostValues[file] = max(p.mostValues[file], len(values))
	}
	return o
}

// bugOf returns the bug of a file. What takes runs of its own is found out once, when it is first needed.
func (p *withoutKnown) bugOf(name string, file *plan.File) search.Bug {
	bug := search.Bug{Failure: results.FailureIn(file), IsAccepted: true, NeedsNoFault: file.Cause == nil}
	bug.File, bug.Limit = name, p.limitOf(name)
	bug.Plan, _ = file.Plan.Case() // was read already
	bug.Relocate = func() *plan.Cause {
		if _, done := p.moved[name]; !done {
			p.moved[name] = accept.Relocate(file, p.runAsItIs)
		}
		return p.moved[name]
	}
	bug.Telltales = func() []string {
		if _, done := p.telltales[name]; !done {
			p.telltales[name] = search.Telltales(p.runAsItIs, bug)
		}
		return p.telltales[name]
	}
	bug.NewSteady = func(key uint64, known results.Values) results.Values {
		check := knownCheck{name, key}
		if _, done := p.newSteady[check]; !done {
			p.newSteady[check] = search.NewSteadyValues(pool.Serial(p.runAsItIs), key, known)
		}
		return p.newSteady[check]
	}
	if p.twins[name] == nil {
		p.twins[name] = new(search.Twins)
	}
	bug.Twins = p.twins[name]
	return bug
}

// mark notes in an outcome which known bugs its world has had, and what has been found out about them.
func (p *withoutKnown) mark(o *pool.Outcome, met []string) *pool.Outcome {
	for i, a := range o.Accepted {
		if !a.IsJudged() {
			continue
		}
		a.Occurred, a.Moved = slices.Contains(met, a.Name), p.moved[a.Name]
		a.Telltales = p.telltales[a.Name]
		if a.Occurred {
			a.Exceeded = p.latest.Exceeds(a.Name)
			a.Values, a.MostValues = p.values[a.Name], p.mostValues[a.Name]
			a.IsLimited = !p.limitOf(a.Name).IsZero()
		}
		o.Accepted[i] = a
	}
	return o
}
