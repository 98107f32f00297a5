package faults

import (
	"cmp"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// sites begins the faults that wait for a call of a program. A storm draws them when the call comes, and a plan has
// them from the start. Either way the same happens from then on, so a storm and its plan are the same run.
type sites struct {
	watched atomic.Bool // there are aimers, ambushes, stalls or surveyed storms
	remarks atomic.Bool // a reactor or an ambush waits for remarks

	mu       turn.Lock
	aimers   []*aimer
	reactors []*reactor
	ambushes []*ambush
	stalls   map[string]chan struct{} // by node: its next call waits until that is closed
	struck   []Fault                  // with the times at which they began
	same     map[string]uint64        // faults so far, by what they do and where
	lastCall time.Duration            // when the latest call was made
}

// An ambush is a fault of a plan that waits for a call.
type ambush struct {
	Fault
	left int // calls to come
}

// A Caller is the process that makes a call.
type Caller struct {
	Node        string
	Incarnation int
	Group       kernel.Group
}

// A reached call is one that a program is making.
type reached struct {
	site.Call
	Caller
	stack *site.Stack
	path  *site.Path
	at    time.Duration
}

// matches reports whether a fault that begins at w counts the call.
func (c *reached) matches(w *When) bool {
	return w.Event == c.Kind && (w.Of == "" || w.Of == c.Node) && c.at >= w.At &&
		c.stack.In(w.In[:]) && c.Named(w.Named)
}

// WatchesCalls reports whether Reach has to be called.
func (in *Injector) WatchesCalls() bool {
	return in.sites.watched.Load() || in.Surveyor.calls != nil || in.Surveyor.clocks != nil
}

// WatchesRemarks reports whether Reach has to be called for remarks too; see [site.Call.IsRemark].
func (in *Injector) WatchesRemarks() bool { return in.sites.remarks.Load() }

// Reach is a [site.Aim] for the calls of a node's process.
func (in *Injector) Reach(call site.Call, who Caller) (start, end func()) {
	var due []Fault
	var stall chan struct{}
	var target *targetCall
	kernel.Aside(func() {
		stack, path := site.Here(call.Kind)
		c := &reached{call, who, stack, path, in.now()}
		c.Data = nil
		if c.IsRemark() {
			due = in.dueAtRemark(c)
		} else {
			if in.BeforeCall != nil {
				in.BeforeCall(c.at)
			}
			due, stall = in.due(c, call.Data)
		}
		if due != nil {
			target = in.targetOf(c)
			slices.SortStableFunc(due, inOrderOfStriking)
		}
	})
	if stall != nil {
		start = func() { <-stall }
	}
	for _, f := range due {
		edge := &start
		if f.When.Edge == AtEnd {
			edge = &end
		}
		before, target := *edge, target // without the copy, every call would allocate the variable
		*edge = func() {
			if before != nil {
				before()
			}
			in.strike(f, target)
		}
	}
	return start, end
}

// inOrderOfStriking orders the faults of one call alike for a storm and its plan. Those that follow later go first,
// since one that begins at once may end the caller.
func inOrderOfStriking(a, b Fault) int {
	return cmp.Or(cmp.Compare(b.When.Plus, a.When.Plus), cmp.Compare(a.Inject, b.Inject))
}

// due returns the faults that begin at a call, and what a stall has it wait for.
func (in *Injector) due(c *reached, data []byte) (due []Fault, stall chan struct{}) {
	s := &in.sites
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastCall = c.at
	in.Surveyor.calls.add(c)
	in.Surveyor.observeCall(c)
	due = s.ambushesAt(c)
	for _, a := range s.aimers {
		if f, ok := a.see(c); ok {
			due = in.appendDrawn(due, f)
		}
	}
	due = in.appendReactions(due, c)
	in.Surveyor.survey.add(c, in.Surveyor.noteTraffic(c, data), due)
	in.Surveyor.survey.noteUnsynced(c, in.cluster)
	s.noteStruck(c, due)
	if stall = s.stalls[c.Node]; stall != nil {
		delete(s.stalls, c.Node)
	}
	return due, stall
}

// dueAtRemark is due for a remark, of which only plans and reactors know. Remarks of real programs have no site.
func (in *Injector) dueAtRemark(c *reached) []Fault {
	if c.stack.Funcs == nil {
		return nil
	}
	s := &in.sites
	s.mu.Lock()
	defer s.mu.Unlock()
	due := in.appendReactions(s.ambushesAt(c), c)
	s.noteStruck(c, due)
	return due
}

// ambushesAt counts a call, and returns the faults of the plan that have waited for it.
func (s *sites) ambushesAt(c *reached) (due []Fault) {
	for _, a := range s.ambushes {
		if a.left > 0 && c.matches(&a.When) {
			if a.left--; a.left == 0 {
				due = append(due, a.Fault)
			}
		}
	}
	return due
}

func (in *Injector) appendReactions(due []Fault, c *reached) []Fault {
	for _, re := range in.sites.reactors {
		for _, f := range re.see(c) {
			due = in.appendDrawn(due, f)
		}
	}
	return due
}

// appendDrawn adds a fault to those of a call, and to the plan.
func (in *Injector) appendDrawn(due []Fault, f Fault) []Fault {
	f, isLeft := f.Without(in.Withheld)
	if !isLeft {
		return due
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.planned = append(in.planned, f)
	return append(due, f)
}

func (s *sites) noteStruck(c *reached, due []Fault) {
	for _, f := range due {
		f.When = When{At: c.at + f.When.Plus}
		s.struck = append(s.struck, f)
	}
}

// strike begins a fault at the call that the current goroutine makes. The goroutine waits until the fault has begun,
// or until it has ended if it is a stall.
func (in *Injector) strike(f Fault, call *targetCall) {
	var key prng.Key
	var healed chan struct{}
	var excess *Fault
	kernel.Unmarked(0, func() {
		key, excess = in.sites.key(in, &f), in.excess(f.Inject)
		in.mu.Lock()
		defer in.mu.Unlock()
		healed = in.healed
	})
	if !in.sites.watched.Load() {
		return // all was healed during the call
	}
	goOn := make(chan struct{})
	in.cluster.Go(key, func() {
		release := func() { close(goOn) }
		switch {
		case excess != nil:
			in.cluster.Fail(fmt.Errorf("no storm of this test could draw %s", excess))
		case f.Kind == stall:
			defer release()
			if Wait(f.When.Plus, healed) {
				in.begin(f, call, key, healed, nil)
			}
			if f.For == 0 && !in.idles(f) {
				<-healed
			}
		case f.When.Plus > 0 || f.aimed() || f.Spec().Gradual:
			if release(); Wait(f.When.Plus, healed) {
				in.begin(f, call, key, healed, nil)
			}
		default:
			in.begin(f, call, key, healed, release)
		}
	})
	<-goOn
}

// key returns the key of a fault that begins now. It does not depend on faults that do something else.
func (s *sites) key(in *Injector, f *Fault) prng.Key {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.same == nil {
		s.same = make(map[string]uint64)
	}
	what := f.What() + " " + f.When.Event
	s.same[what]++
	return in.key.Name("aimed").Name(what).Num(s.same[what])
}

// excess returns a fault of a call of Inject that is more than its storms allow, if the plan has to keep within
// them. Only now is it known when the faults at calls begin.
func (in *Injector) excess(call int) *Fault {
	if !in.Within {
		return nil
	}
	in.mu.Lock()
	fd := in.feeds[call]
	in.mu.Unlock()
	limits := func(s Storm) bool { return s.Tolerate != nil || s.Damage != nil || s.Duration > 0 }
	if !slices.ContainsFunc(fd.storms, limits) {
		return nil
	}
	in.sites.mu.Lock()
	list := slices.Concat(in.Plan, in.sites.struck)
	in.sites.mu.Unlock()
	return fd.outside(slices.DeleteFunc(list, func(f Fault) bool { return f.Inject != call }))
}

// change runs f, which gives the sites something to do.
func (s *sites) change(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
	s.watched.Store(true)
}

// give has a fault of a plan wait for its call.
func (s *sites) give(f Fault) {
	s.change(func() { s.ambushes = append(s.ambushes, &ambush{f, f.When.Nth}) })
	if call := (site.Call{Kind: f.When.Event}); call.IsRemark() {
		s.remarks.Store(true)
	}
}

// addReactor has a reactor shown all calls and remarks.
func (s *sites) addReactor(re *reactor) {
	s.change(func() { s.reactors = append(s.reactors, re) })
	s.remarks.Store(true)
}

// stallNext begins a stall that names no call: the next call of the machine waits.
func stallNext(_ Cluster, a *Active, machine string) (func(), error) {
	if a.Fault.When.Edge != 0 {
		return nil, nil // see strike
	}
	s, over := &a.injector.sites, make(chan struct{})
	s.change(func() {
		if s.stalls == nil {
			s.stalls = make(map[string]chan struct{})
		}
		s.stalls[machine] = over
	})
	return func() { close(over) }, nil
}

// stop calls off the faults that wait for calls. The survey may be nil.
func (s *sites) stop(survey *survey) {
	if !s.watched.Swap(false) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.aimers, s.reactors, s.ambushes, s.stalls = nil, nil, nil, nil
	s.remarks.Store(false)
	if survey != nil {
		survey.storms = nil
	}
}
