package serial

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Scenario is a [plan.Scenario] as a world carries it out.
type Scenario struct {
	Setup []int
	Steps []Step
	// Rollout is nil unless its request is sent during a deploy.
	Rollout *plan.Rollout `json:",omitempty"`
	// Finals are sent after healing. The first repeats a request of the steps with a new value. If that changes
	// nothing, there may be a second that does, and so reaches the workers.
	Finals []Input
	Settle time.Duration
	// Stored says that its requests change stored data. Otherwise only GET requests show their effects.
	Stored bool
	// Works says that the first final request repeats one that is accepted without faults.
	Works bool
	// Job names its scheduled work, or is empty.
	Job string
	// Period is the time between two rounds of that work, if it is longer than the skips. Otherwise it is 0.
	Period time.Duration
	// WorkSites write only for the sake of some request, and not while the system is idle.
	WorkSites []Site
	// Polls are the sites at which the goroutines that do such work look for it. They are set only
	// if no final request can show that those goroutines have recovered.
	Polls []Site
	// MayExit has the nodes whose processes end when time is skipped.
	MayExit []string
	// LeftOut is a sentence on why the requests of an existing test can't overlap, or "". Otherwise, Step is the one at
	// which that test stands still in the references.
	LeftOut string
	Step    uint64

	// NotDeployed is a sentence on why the request can't be sent at the stage of its rollout, or "".
	NotDeployed string `json:",omitempty"`

	finalWorks bool
	upgrades   []Upgrade // of the references that may explain a rollout
	successes  map[int]*success
}

func (sc *Scenario) canCheckRecovery() bool { return sc.finalWorks || sc.Polls != nil }

// IsBurst reports whether the scenario sends one request from many clients. Its data is not compared.
func (sc *Scenario) IsBurst() bool {
	return slices.ContainsFunc(sc.Steps, func(step Step) bool { return step.Copies > 0 })
}

// Check returns an error unless the test lists all requests of a scenario, and one of them writes.
func (w *Workload) Check(named plan.Scenario) error {
	if named.Rollout != nil && named.Rollout.From == "" && w.Deploy == nil {
		return errors.New("the scenario has a deploy, but the test names no new release")
	}
	writes := false
	for _, step := range named.Steps {
		i := w.index(step.Request)
		if i < 0 && step.Skip == 0 && (step.Test == "" || !w.IsPair()) {
			return fmt.Errorf("the scenario has the request %q, which the test does not list", step.Request)
		}
		writes = writes || i >= 0 && step.Start != plan.Setup && !w.Actions[i].Reads
	}
	if !writes {
		return fmt.Errorf("the scenario %q has no request that writes", named)
	}
	return nil
}

func (w *Workload) index(name string) int {
	return slices.IndexFunc(w.Actions, func(a Action) bool { return a.Name == name || cmp.Or(a.Alias, a.Name) == name })
}

// Resolve looks up the requests of a scenario that [Workload.Check] has accepted. It also asks for the references that
// most worlds of the scenario need.
func (s *Spec) Resolve(named plan.Scenario) (*Scenario, []Script) {
	return ask(s, func(p *profile) *Scenario {
		sc := s.resolve(p, named)
		if s.IsPair() {
			if sc.LeftOut = p.leftOut; sc.LeftOut == "" {
				_, alone := p.best(0).scripts()
				sc.Step = s.reference(alone).Step
				s.newJudge(usualHistory(sc), AfterHours, quick) // so that no branch has to learn its model
			}
			return sc
		}
		if !sc.lacksSerialOrder() {
			s.chooseFinals(p, sc)
		}
		switch {
		case sc.Rollout == nil: // the new release has other sites
			s.findWorkers(p, sc)
		case sc.IsRaceOfReleases():
			s.resolveRace(sc)
		default:
			s.resolveRollout(sc)
		}
		if sc.lacksSerialOrder() || sc.NotDeployed != "" {
			return sc
		}
		if !sc.IsBurst() {
			s.newJudge(usualHistory(sc), AfterSteps, quick) // so that no branch has to learn these models
			s.newJudge(usualHistory(sc), AfterHours, quick)
		} else if sc.Works {
			s.need(inTurns(sc, NoPause))
		}
		return sc
	})
}

// resolve leaves out the final requests.
func (s *Spec) resolve(p *profile, named plan.Scenario) *Scenario {
	sc := &Scenario{Settle: p.settle, MayExit: p.exits, successes: p.successes}
	if sc.Rollout = named.Rollout; sc.Rollout != nil {
		sc.successes = nil // those of the new release may look otherwise
	}
	for _, step := range named.Steps {
		if step.Test != "" {
			continue
		}
		if step.Skip > 0 {
			sc.Steps = append(sc.Steps, Step{Skip: time.Duration(step.Skip)})
			continue
		}
		input := Input{s.index(step.Request), Main}
		sc.Setup = union(sc.Setup, s.Actions[input.Action].Needs)
		if step.Start == plan.Setup {
			sc.Setup = union(sc.Setup, []int{input.Action})
			sc.Settle = p.preparedSettle
			continue
		}
		if step.OtherValue {
			input.Use = Second
		}
		sc.Steps = append(sc.Steps, Step{Input: input, Start: step.Start, Copies: step.Copies})
		sc.Stored = sc.Stored || p.changes(input.Action, func(d *state.Delta) bool { return d.Origin == state.Stored })
	}
	if sc.IsRaceOfReleases() {
		sc.Steps = routed(sc.Steps, sc.Rollout.Server)
	}
	if sc.IsRelay() { // its second write uses the response to its first
		sc.Setup = slices.DeleteFunc(slices.Clone(sc.Setup), func(action int) bool { return action == sc.Steps[0].Action })
	}
	sc.Job, sc.Period = s.jobOf(p, sc)
	return sc
}

// chooseFinals picks the final requests by the first write of a scenario. That is the one which a race stalls, so it is
// the one that can leave something old behind, such as an entry of a cache. The other write might clear that.
func (s *Spec) chooseFinals(p *profile, sc *Scenario) {
	inputs := inputsOf(sc.Steps)
	own := inputs[slices.IndexFunc(inputs, func(input Input) bool { return !s.Actions[input.Action].Reads })].Action
	model := s.learn(p.scripts, AfterHours)
	works := func(finals []Input) bool {
		script := Script{Setup: sc.Setup, Steps: []Step{{Input: Input{own, Main}}}, Settle: sc.Settle}
		for _, final := range finals {
			script.Later = append(script.Later, Step{Input: final})
		}
		r, last := s.reference(script), finals[len(finals)-1]
		isAccepted := sc.Interpret(last.Action, r.Responses[len(finals)]).Outcome == Accepted
		return isAccepted && model.DiffRows(r.Changes[AfterFinal], r.Changes[AfterSteps]) != nil
	}
	sc.Finals = []Input{{own, Final}}
	sc.Works = p.best(own).response.Outcome == Accepted
	if sc.IsBurst() {
		return
	}
	sc.finalWorks = works(sc.Finals)
	for _, other := range s.writes() {
		canBeSent := len(union(sc.Setup, p.best(other).setup)) == len(sc.Setup)
		if sc.finalWorks || other == own || !canBeSent || !p.best(other).works() {
			continue
		}
		if finals := []Input{{own, Final}, {other, Final}}; works(finals) {
			sc.Finals, sc.finalWorks = finals, true
		}
	}
}

// usualHistory returns the history of a scenario that allows the orders which most of its worlds need.
func usualHistory(sc *Scenario) History {
	h := History{Scenario: sc}
	for i, step := range sc.Steps {
		if step.IsSkip() {
			continue
		}
		call := Call{Input: step.Input, Step: i}
		if step.Start != plan.Retry && step.Start != plan.Afterwards || sc.Rollout != nil {
			for k := range h.Calls {
				h.Calls[k].Outcome = Accepted
			}
			call.Outcome = Accepted
		}
		h.Calls = append(h.Calls, call)
	}
	return h
}

// Scenarios returns the scenarios that are worth a sweep. Scenarios of one request come first.
func (s *Spec) Scenarios() ([]results.Scenario, []Script) {
	return ask(s, func(p *profile) []results.Scenario {
		l := &lister{Spec: s, profile: p, openings: make(map[int][]string)}
		for _, t := range p.allTrials() {
			l.add(results.Alone, results.SameRows, t.setup, l.send(t.action, plan.Afterwards))
			l.openings[t.action] = append(l.openings[t.action], l.list[len(l.list)-1].Opening)
		}
		for _, t := range p.allTrials() {
			if t.works() || t == p.best(t.action) {
				l.addRepeats(t)
				l.addJobs(t)
			}
			if t == p.best(t.action) {
				l.addPairs(t)
				l.addRollouts(t)
			}
		}
		l.addMigrationOfAll()
		l.addRacesOfReleases()
		return l.list
	})
}

// A lister collects the scenarios of a test.
type lister struct {
	*Spec
	profile *profile
	list    []results.Scenario
	// openings has those of each write alone.
	openings map[int][]string
}

func (l *lister) send(action int, start plan.Start) plan.Step {
	return plan.Step{Request: l.Actions[action].Name, Start: start}
}

// another returns a step that sends an action again, with another value if it has any.
func (l *lister) another(action int, start plan.Start) plan.Step {
	step := l.send(action, start)
	step.OtherValue = l.Actions[action].Varies
	return step
}

// addRepeats adds the scenarios that send one write several times.
func (l *lister) addRepeats(t *trial) {
	a, first := t.action, l.send(t.action, plan.Afterwards)
	l.add(results.WithRetry, results.SameRows, t.setup, first, l.send(a, plan.Retry))
	l.add(results.Race, results.SameRows, t.setup, first, l.send(a, plan.Overtaking))
	l.add(results.AtOnce, results.SameRows, t.setup, first, l.send(a, plan.Together))
	if l.Actions[a].Varies {
		l.add(results.Race, l.overlap(a, a), t.setup, first, l.another(a, plan.Overtaking))
		l.add(results.AtOnce, l.overlap(a, a), t.setup, first, l.another(a, plan.Together))
	}
	l.add(results.Batch, results.SameTables, t.setup, first, l.another(a, plan.Next))
	first.Copies = burstClients
	l.add(results.Burst, results.SameTables, t.setup, first)
}

// addJobs adds the scenarios in which scheduled work follows a write: for one row, for two, and while another request
// may be about the same row.
func (l *lister) addJobs(t *trial) {
	first := l.send(t.action, plan.Afterwards)
	alone := l.describe(results.Alone, results.SameRows, t.setup, first)
	for _, found := range t.jobs {
		skips := found.steps()
		l.add(results.Job, results.SameRows, t.setup, append([]plan.Step{first}, skips...)...)
		var setup []int // that gives the job its work
		if found.isOwn {
			l.list[len(l.list)-1].Single = alone.Opening
			setup = union(t.setup, []int{t.action})
			twoRows := []plan.Step{first, l.another(t.action, plan.Next)}
			l.add(results.Batch, results.SameTables, t.setup, append(twoRows, skips...)...)
		}
		for _, b := range l.writes() {
			other := l.profile.best(b)
			followsOwn := found.isOwn && slices.Contains(other.setup, t.action)
			if other.works() && (followsOwn || found.updatesWith(other)) {
				race := append(slices.Clip(skips), l.send(b, plan.Overtaking))
				l.add(results.Race, results.SameTables, union(setup, other.setup), race...)
			}
		}
	}
}

// steps returns the skips that lead to a job, as a scenario has them.
func (j *job) steps() (skips []plan.Step) {
	for _, step := range j.skips {
		skips = append(skips, plan.Step{Skip: plan.Duration(step.Skip)})
	}
	return skips
}

// addPairs adds the races of a write with each later write, and with the reads that show its effect.
func (l *lister) addPairs(t *trial) {
	a := t.action
	for b, other := range l.Actions {
		setup, overlap := t.setup, results.SameTables
		switch {
		case other.Reads && l.profile.changes(a, func(d *state.Delta) bool { return d.Name == other.Name }):
		case !other.Reads && b > a:
			setup, overlap = union(setup, l.profile.best(b).setup), l.overlap(a, b)
		default:
			continue
		}
		first := l.describe(results.Race, overlap, setup, l.send(a, plan.Afterwards), l.send(b, plan.Overtaking))
		second := l.describe(results.Race, overlap, setup, l.send(b, plan.Afterwards), l.send(a, plan.Overtaking))
		atOnce := l.describe(results.AtOnce, overlap, setup, l.send(a, plan.Afterwards), l.send(b, plan.Together))
		first.Reverse, second.Reverse = second.Opening, first.Opening
		if !other.Reads && !l.changeSameTable(a, b) && !(other.Commutes && l.Actions[a].Commutes) {
			sides := [][]string{l.side(a, b), l.side(b, a)}
			first.Sides, second.Sides, atOnce.Sides = sides, sides, sides
		}
		l.list = append(l.list, first, second, atOnce)
	}
}

// side returns the openings of a write, and those of the writes that prepare its data and not the other's.
func (l *lister) side(own, other int) []string {
	openings := slices.Clone(l.openings[own])
	for _, action := range l.profile.best(own).setup {
		if !slices.Contains(l.profile.best(other).setup, action) {
			openings = append(openings, l.openings[action]...)
		}
	}
	return openings
}

func (l *lister) add(purpose results.Purpose, overlap results.Overlap, setup []int, steps ...plan.Step) {
	l.list = append(l.list, l.describe(purpose, overlap, setup, steps...))
}

// describe returns a scenario. Its setup gets steps only for the actions that its requests don't need anyway.
func (l *lister) describe(
	purpose results.Purpose, overlap results.Overlap, setup []int, steps ...plan.Step,
) results.Scenario {
	needed := l.resolve(l.profile, plan.Scenario{Steps: steps}).Setup
	var named plan.Scenario
	for _, action := range setup {
		if !slices.Contains(needed, action) {
			named.Steps = append(named.Steps, l.send(action, plan.Setup))
		}
	}
	named.Steps = append(named.Steps, steps...)
	sc := l.resolve(l.profile, named)

	opening := func(without ...plan.Start) string {
		isLeftOut := func(step Step) bool { return slices.Contains(without, step.Start) }
		steps := slices.DeleteFunc(slices.Clone(sc.Steps), isLeftOut)
		return Script{Setup: sc.Setup, Steps: steps, Settle: sc.Settle}.Key()
	}
	// Two requests for one row may wait for its lock, and so avoid a race that requests for different rows have.
	inputs := inputsOf(sc.Steps)
	code := []string{fmt.Sprint(purpose, overlap, inputs[0].Action == inputs[len(inputs)-1].Action)}
	for _, step := range named.Steps {
		if step.Request != "" {
			a := l.Actions[l.index(step.Request)]
			step.Request = a.Route + a.Mutation
		}
		code = append(code, step.String())
	}
	listed := results.Scenario{
		Scenario: named, Purpose: purpose, Overlap: overlap, Settle: sc.Settle, HasJob: Skipped(sc.Steps) > 0,
		Opening: opening(plan.Retry, plan.Overtaking), Code: strings.Join(code, "; "), // those two follow a fault
	}
	listed.Subjects = l.subjects(sc)
	if purpose == results.Batch {
		listed.Single = opening(plan.Next)
	}
	return listed
}

// overlap says how much data two writes have in common.
func (l *lister) overlap(a, b int) results.Overlap {
	p, overlap := l.profile, results.Apart
	if p.updateSameRow(a, b) {
		return results.SameRows
	}
	own, other := union(p.best(a).setup, []int{a}), union(p.best(b).setup, []int{b})
	if a != b && len(union(own, other)) < len(own)+len(other) || a == b && len(own) > 1 {
		overlap = results.SameTables // one may read what the other writes
	}
	if l.changeSameTable(a, b) {
		overlap = results.SameTables
	}
	return overlap
}

func (l *lister) changeSameTable(a, b int) bool {
	return slices.ContainsFunc(l.profile.effects(a), func(d compare.Difference) bool {
		return l.profile.changes(b, func(t *state.Delta) bool { return t.ID() == d.Table().ID() })
	})
}
