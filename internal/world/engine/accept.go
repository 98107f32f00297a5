package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
)

// Accept implements [api.World].
func (w *World) Accept(name, reason string) {
	switch {
	case strings.TrimSpace(name) == "" || strings.Contains(name, "\n"):
		w.misused("Accept: the name is %q; want a property, or words from the first line of a failure", name)
	case strings.TrimSpace(reason) == "":
		w.misused("Accept: %q has no reason; say why the failure is accepted, or where it is reported", name)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	a := &w.accepted
	if !slices.ContainsFunc(a.kinds, func(k results.Accepted) bool { return k.Name == name }) {
		k := results.Accepted{Name: name, Reason: reason}
		k.Lifted = name == flags.Unaccept || a.wanted != nil && samebug.NameCovers(name, a.wanted)
		a.kinds = append(a.kinds, k)
	}
}

// acceptance is what a world knows of accepted failures.
type acceptance struct {
	w *World

	kinds    []results.Accepted
	wanted   *results.Failure          // see program.Want
	noFiles  bool                      // see worker.Options.Unaccept
	waived   []results.Waiver          // see worker.Options.Waived
	wentPast map[uint64]results.Values // see results.Outcome.Waived
	occurred bool                      // a failure was accepted
	places   []plan.Site               // of the accepted failures; see repeatsFailure
	others   bool                      // at the last one, other goroutines could have run on

	baseline *baseline.File            // may be nil
	updating bool                      // all findings are accepted, since they are about to be written to the baseline
	files    map[string][]plan.Anomaly // of the accepted files that have any
	known    []plan.Anomaly            // see results.Serial
}

// Want implements [runner.Program].
func (p *program) Want(f *results.Failure) { p.wanted = f }

// take reports whether a failure is accepted, and counts it if so.
func (a *acceptance) take(f *failure) bool {
	if f.Machine || f.Refusal || f.Misuse {
		return false
	}
	a.noteKnown(f)
	taken := a.takeByName(f) || a.takeKnown(f) || a.waives(f)
	a.occurred = a.occurred || taken
	return taken
}

func (a *acceptance) waives(f *failure) bool {
	if a.waived == nil {
		return false
	}
	key, named := f.key(), f.values()
	if !a.isWaived(key, named, a.wentPast[key]) {
		a.noteUncovered(f, key)
		return false
	}
	f.goesOn = slices.ContainsFunc(a.waived, func(w results.Waiver) bool { return w.Key == key && w.GoesOn })
	if a.wentPast == nil {
		a.wentPast = make(map[uint64]results.Values)
	}
	if !a.wentPast[key].Includes(named) {
		a.wentPast[key] = a.wentPast[key].With(named)
	}
	return true
}

func (a *acceptance) isWaived(key uint64, named, earlier results.Values) bool {
	return slices.ContainsFunc(a.waived, func(w results.Waiver) bool { return w.Covers(key, named, earlier) })
}

// noteUncovered adds to a failure's message the values that set it apart from a known one. A message shows only the
// first value, which may be that of the known bug.
func (a *acceptance) noteUncovered(f *failure, key uint64) {
	const most = 8
	if !a.isWaived(key, nil, nil) {
		return
	}
	others := slices.DeleteFunc(slices.Clone(f.named), func(value string) bool {
		return a.isWaived(key, results.ValuesOf([]string{value}), nil)
	})
	if len(others) > 0 {
		f.Message += "\nNo known failure covers " + strings.Join(others[:min(len(others), most)], ", ")
	}
}

func (a *acceptance) takeByName(f *failure) bool {
	told := &results.Failure{Property: f.Property, Message: f.Message, Stuck: f.Stuck, Wrong: string(f.problem.Wrong)}
	covers := func(k results.Accepted) bool { return !k.File && samebug.NameCovers(k.Name, told) }
	lifted := func(k results.Accepted) bool { return k.Lifted && covers(k) }
	if !slices.ContainsFunc(a.kinds, covers) || slices.ContainsFunc(a.kinds, lifted) {
		return false
	}
	for i, k := range a.kinds {
		a.kinds[i].Occurred = k.Occurred || covers(k)
	}
	return true
}

// accepts reports whether a failure that occurs now is accepted. None is after one that was not.
func (a *acceptance) accepts(f *failure) bool {
	w := a.w
	nodes := len(w.nodes.All())
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.failure != nil || !a.take(f) {
		return false
	}
	a.others = nodes > 0 || kernel.Group(0).Size() > 1
	return true
}

// dropAccepted takes the accepted errors out of a failure that joins several, each on lines of its
// own, unless all of them are accepted. Otherwise the first line would decide for all.
func (a *acceptance) dropAccepted(f *failure) {
	a.w.mu.Lock()
	accepts := a.kinds != nil && a.w.failure == nil
	a.w.mu.Unlock()
	if !accepts {
		return
	}
	kernel.Unmarked(0, func() {
		var texts []string
		errs := joinedIn(f.args)
		for _, err := range errs {
			texts = append(texts, err.Error())
		}
		if len(errs) < 2 {
			return
		}
		before, after, found := strings.Cut(f.Message, strings.Join(texts, "\n"))
		if !found {
			return
		}
		var left []any
		var lines []string
		for i, err := range errs {
			one := *f
			one.Message, one.problem = before+texts[i], problemIn(err)
			if !a.accepts(&one) {
				left, lines = append(left, err), append(lines, texts[i])
			}
		}
		if left != nil {
			f.args, f.Message = left, before+strings.Join(lines, "\n")+after
		}
	})
}

// noteAcceptedHere notes that the user's code has met an accepted failure at the current line.
func (a *acceptance) noteAcceptedHere() {
	here := a.placesAfterAccepted()
	a.w.mu.Lock()
	defer a.w.mu.Unlock()
	for _, at := range here {
		if !slices.Contains(a.places, at) {
			a.places = append(a.places, at)
		}
	}
}

// placesAfterAccepted returns the current line of the user's code, and the line that has called its
// helpers. It returns nil unless a failure has been accepted.
func (a *acceptance) placesAfterAccepted() (here []plan.Site) {
	w := a.w
	w.mu.Lock()
	occurred := a.occurred
	w.mu.Unlock()
	if !occurred || current() != w {
		return nil
	}
	kernel.Unmarked(0, func() {
		inner, _ := place.OfCheck(nil, nil)
		outer, _ := place.OfCheck(nil, w.helperNames())
		here = []plan.Site{inner, outer}
	})
	return here
}

// repeatsFailure reports whether a call of Fail or FailNow adds nothing to what the world knows. After
// an accepted failure, that is so only on its line and the next. Any other call is another check.
func (a *acceptance) repeatsFailure() bool {
	here := a.placesAfterAccepted()
	a.w.mu.Lock()
	defer a.w.mu.Unlock()
	for _, at := range here {
		for _, was := range a.places {
			if at.File == was.File && (at.Line == was.Line || at.Line == was.Line+1) {
				return true
			}
		}
	}
	return a.w.failure != nil
}

// failsTest reports whether the world has a failure that is not accepted.
func (w *World) failsTest() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failure != nil
}

// judgeEnd judges a world that has ended without a failure of its own, or with accepted ones only.
func (p *program) judgeEnd(o *outcome) {
	a := &o.world.accepted
	if a.occurred && o.result.Outcome == kernel.Done {
		o.halted = !o.returned && !o.world.skipped
		return
	}
	if o.failure = p.judge(o); o.failure == nil {
		return
	}
	o.describeDeadlock()
	if !o.upToMachine() && a.take(o.failure) {
		o.failure, o.halted = nil, true
		a.others = o.result.Outcome != kernel.Deadlock
	}
}

// acceptedSchedules counts the accepted failures of [Exhaustive].
type acceptedSchedules struct {
	kinds     results.AcceptedCounts
	schedules int // that had one
	cut       int // that ended at one while other goroutines had steps left
}

func (s *acceptedSchedules) add(o *outcome) {
	a := &o.world.accepted
	s.kinds.Add(&results.Outcome{Accepted: a.kinds})
	if a.occurred {
		s.schedules++
	}
	if o.halted && a.others {
		s.cut++
	}
}

// addKnown counts a schedule that has failed, and whose failures the search has found to be known.
func (s *acceptedSchedules) addKnown(o *outcome, known *pool.Outcome) {
	s.kinds.Add(&known.Outcome)
	s.schedules++
	if !o.returned && o.result.Outcome != kernel.Deadlock {
		s.cut++
	}
}

func (s *acceptedSchedules) tell(t *testing.T, r *runner.Runner, all int, passed bool) {
	t.Helper()
	of := source.Count(all, "schedule")
	for _, n := range s.kinds {
		if n.Worlds > 0 {
			fmt.Fprintf(t.Output(), "sim: %s: accepted in %d of %s: %q (%s); to see it, add -sim.unaccept=%s\n",
				t.Name(), n.Worlds, of, n.Name, outside.Line(n.Reason), shell.Quote(n.Name))
		}
	}
	if !passed {
		return
	}
	r.UpdateLimits(runner.Sightings{Worlds: all, IsExhaustive: true, Met: s.kinds})
	if r.ReportAbsent(s.kinds, of); s.cut > 0 {
		t.Fatalf("sim: %s: the search is incomplete: an accepted failure ended %d of %s while other goroutines "+
			"were still there; report it by Errorf, so that the world goes on", t.Name(), s.cut, of)
	}
}
