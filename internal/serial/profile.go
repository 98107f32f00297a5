package serial

import (
	"maps"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A profile is what is known of the actions when each is sent alone.
type profile struct {
	// settle is how long the work of any action takes in its first trial, and preparedSettle in any trial.
	settle, preparedSettle time.Duration
	// trials has for each write the one with only what it needs, and perhaps one in a state in which it does more.
	trials    map[int][]*trial
	scripts   [][]Script // of the trials, each in two variations
	successes map[int]*success
	// exits has the nodes whose processes end when time is skipped, although they don't if it passes.
	exits []string
	// leases and caches have the tables that count only through their effects; see leases.go.
	leases, caches []string
	// hangs says that a request gets no response after skips, although it does if the time passes.
	hangs bool
	// leftOut is a sentence on why the requests of an existing test can't overlap, or "".
	leftOut string
}

// A trial is a write that is sent alone, after some setup.
type trial struct {
	action   int
	setup    []int
	settle   time.Duration
	response Response
	// effects has how the state after the write differs from the state without it.
	effects []compare.Difference
	// readBack has the GET requests that find what the write has made, by its response. They are not among its
	// effects, since they can't be sent without it, but they do show its loss.
	readBack []string
	jobs     []job
	// unswept is the time from which on scheduled work gets no faults, or 0.
	unswept time.Duration
}

// scripts returns the two that show the effect of the write.
func (t *trial) scripts() (without, with Script) {
	without = Script{Setup: t.setup, Settle: t.settle, Ending: Extended}
	with = without
	with.Steps = []Step{{Input: Input{t.action, Main}}}
	return without, with
}

func (t *trial) variations() [][]Script {
	without, with := t.scripts()
	return [][]Script{without.variations(2), with.variations(2)}
}

// works reports whether the write is accepted, and has an effect that is compared.
func (t *trial) works() bool {
	return t.response.Outcome == Accepted && (t.effects != nil || t.readBack != nil)
}

// profile returns an incomplete profile if references are missing.
func (s *Spec) profile() *profile {
	if s.profiled != nil {
		return s.profiled
	}
	p := &profile{trials: make(map[int][]*trial), successes: make(map[int]*success)}
	s.options.Ignore = s.Ignore
	phases := []func(*profile){
		s.tryAlone, s.tryPrepared, s.findCaches, s.learnSuccesses, s.findLeases, s.findJobs, s.checkPauses,
	}
	if s.IsPair() {
		phases = []func(*profile){s.tryPair}
	}
	for _, phase := range phases {
		phase(p)
		if s.missing != nil {
			return p
		}
	}
	s.profiled = p
	return p
}

// allTrials returns the trials of each write, in order.
func (p *profile) allTrials() (all []*trial) {
	for _, action := range slices.Sorted(maps.Keys(p.trials)) {
		all = append(all, p.trials[action]...)
	}
	return all
}

// best returns the first trial in which a write works. If there is none, it returns one in which it is accepted, or
// else the first.
func (p *profile) best(action int) *trial {
	trials := p.trials[action]
	if i := slices.IndexFunc(trials, (*trial).works); i >= 0 {
		return trials[i]
	}
	return trials[len(trials)-1] // a second trial is always accepted
}

func (p *profile) add(t *trial) {
	p.trials[t.action] = append(p.trials[t.action], t)
	p.preparedSettle = max(p.preparedSettle, t.settle)
	p.scripts = withScripts(p.scripts, t.variations()...)
}

// withScripts adds to list the variations in more that it does not have yet.
func withScripts(list [][]Script, more ...[]Script) [][]Script {
	list = slices.Clip(list)
	for _, same := range more {
		isKnown := func(other []Script) bool { return len(other) == len(same) && other[0].Key() == same[0].Key() }
		if !slices.ContainsFunc(list, isKnown) {
			list = append(list, same)
		}
	}
	return list
}

// tryAlone sends each write after only the actions whose responses it needs.
func (s *Spec) tryAlone(p *profile) {
	for _, action := range s.writes() {
		p.settle = s.settleTime(trial{action: action, setup: s.Actions[action].Needs, settle: p.settle})
	}
	for _, action := range s.writes() {
		p.add(&trial{action: action, setup: s.Actions[action].Needs, settle: p.settle})
	}
	for _, t := range p.allTrials() {
		s.observe(t, p.scripts)
	}
}

// observe fills in what the references of a trial show, by the model that some scripts give.
func (s *Spec) observe(t *trial, scripts [][]Script) {
	without, with := t.scripts()
	r := s.reference(with)
	t.response = r.Responses[0]
	effectsAt := func(at Stage) []compare.Difference {
		return effectsOf(s.learn(scripts, at), r.Changes[at], s.reference(without).Changes[at])
	}
	t.effects = append(effectsAt(AfterMinutes), effectsAt(AfterHours)...)
	if t.effects == nil { // its rows may live for only a few minutes
		t.effects = effectsAt(AfterSteps)
	}
	for _, d := range r.Changes[AfterSteps].Only(state.Read) {
		refers := func(a Action) bool { return a.Name == d.Name && slices.Contains(a.Needs, t.action) }
		_, failed := slices.Concat(d.Written()...).Value(StatusColumn)
		if !failed && slices.ContainsFunc(s.Actions, refers) && !s.options.Ignore.Covers(d.Name) {
			t.readBack = append(t.readBack, d.Name)
		}
	}
}

// effectsOf returns what one run has changed beyond another. That includes the masked values that only it has
// replaced, such as a password's hash.
func effectsOf(model *compare.Model, with, without state.Changes) []compare.Difference {
	effects := model.Diff(with, without)
	for _, d := range model.Diff(without, with) {
		if d.Unchanged {
			effects = append(effects, compare.Difference{Got: d.Want, Want: d.Got, Columns: d.Columns})
		}
	}
	return effects
}

// settleTimes are tried in turn as the time that the work of a request takes. The last is enough for
// a job that runs once a minute. Slower jobs become steps of their own.
var settleTimes = []time.Duration{2 * time.Second, 8 * time.Second, 32 * time.Second, 128 * time.Second}

// settleTime returns the shortest time, from the trial's own settling time on, after which its write has had its
// effect. If something changes even after the longest time, such as a row that expires, it does not count.
func (s *Spec) settleTime(t trial) (best time.Duration) {
	least, fewest := t.settle, -1
	for _, t.settle = range settleTimes {
		if t.settle < least || fewest == 0 {
			continue
		}
		model, pending := s.learn(t.variations(), AfterHours), 0
		_, with := t.scripts()
		for _, script := range with.variations(2) {
			r := s.reference(script)
			pending += size(model.DiffRows(r.Changes[AfterSteps], r.Changes[AfterMinutes]))
		}
		if fewest < 0 || pending < fewest {
			best, fewest = t.settle, pending
		}
	}
	return best
}

// size says how far apart two states are.
func size(all []compare.Difference) (n int) {
	const wholeRow = 3 // columns
	for _, d := range all {
		if d.Columns == nil {
			n += wholeRow
		}
		n += min(len(d.Columns), wholeRow)
	}
	return n
}

// effects returns what a write does in any of its trials.
func (p *profile) effects(action int) (all []compare.Difference) {
	for _, t := range p.trials[action] {
		all = append(all, t.effects...)
	}
	return all
}

// changes reports whether a write changes a table that has some property.
func (p *profile) changes(action int, is func(*state.Delta) bool) bool {
	return slices.ContainsFunc(p.effects(action), func(d compare.Difference) bool { return is(d.Table()) })
}

// updateSameRow reports whether two writes replace or delete the same row.
func (p *profile) updateSameRow(a, b int) bool {
	for _, d := range p.effects(a) {
		row := d.Replaced()
		isSame := func(other compare.Difference) bool { return other.Replaced() != nil && row.Same(other.Replaced()) }
		if row != nil && slices.ContainsFunc(p.effects(b), isSame) {
			return true
		}
	}
	return false
}
