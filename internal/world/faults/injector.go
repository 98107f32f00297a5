package faults

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/trace"
	simnet "github.com/terrella-go/terrella/net"
)

// An Injector starts and ends the faults of one world.
type Injector struct {
	// Given tells that the faults are those of Plan, and that storms draw none. The plan may name
	// nodes that are still to come, or that no longer exist.
	Given bool
	Plan  []Fault
	// Within has Inject refuse a plan that the storms of the test could not have drawn.
	Within bool
	// Meet has each fault note the events that it meets; see Active.Met.
	Meet bool
	// Withheld are the lines of faults that are left out, whether they are drawn or given. Storms go
	// on as if they had begun. See [Fault.Without].
	Withheld []string
	// Idle is the line of a fault that does nothing when its moment comes; see Window.
	Idle string
	// Sharing may be nil if no nodes share a disk.
	Sharing Sharing
	// Surveyor looks on, and notes where faults could strike.
	Surveyor Surveyor
	// Observer has to be that of the world.
	Observer kernel.Observer
	// BeforeCall, unless it is nil, is called inside kernel.Aside before the injector looks at a call.
	BeforeCall func(now time.Duration)

	cluster Cluster
	log     *trace.Log
	key     prng.Key // of the world
	start   time.Time

	mu       turn.Lock
	healed   chan struct{} // closed by Heal, which makes another
	calm     time.Duration // see CalmSince
	onFault  func()        // see Watch
	onProbe  func()        // see OnProbe
	load     *Fault        // nil for the usual one
	checkups []Fault       // of the plan, until a workload takes them
	feeds    []*feed       // one for each call of Inject
	planned  []Fault       // in the order in which they were drawn or given
	misfits  []error
	history  history
	begun    []*Active
	active   []*Active
	same     map[string]uint64 // faults so far, by what they do
	triggers []*trigger
	counted  atomic.Int32 // triggers that look at events; written with mu locked
	changed  bool         // faults have changed links since all was healed
	models   models
	points   points
	sites    sites
	aimers   []*aimer    // all that there have been; guarded by the lock of sites
	holds    []*ambush   // that wait for their visits; guarded likewise
	long     *longHolder // nil unless HoldLong was called; guarded likewise
}

// An Active fault is one that has begun.
type Active struct {
	Fault Fault
	// Groups are the victims, with roles replaced by nodes.
	Groups [][]string
	// Began and Ended are times since the start of the world. Ended is 0 while the fault lasts.
	Began, Ended time.Duration
	// Met says by events when the fault began, in several ways, if Injector.Meet is set.
	Met []When

	due      time.Duration // when its moment came; it may have waited for a role after that
	others   []string      // the nodes that it reaches because they share a disk with a victim
	call     *targetCall   // nil unless it was injected at a call
	injector *Injector
	key      prng.Key // of what it decides by chance
	healed   chan struct{}
	event    uint64 // that recorded the beginning
	end      func()
}

// Victims returns all victims.
func (a *Active) Victims() []string { return slices.Concat(a.Groups...) }

// touch notes that a fault changes links.
func (a *Active) touch(where []simnet.Direction) []simnet.Direction {
	in := a.injector
	in.mu.Lock()
	defer in.mu.Unlock()
	in.changed = in.changed || len(where) > 0
	return where
}

// NewInjector returns the injector of a world. It can be used once Start was called.
func NewInjector(c Cluster, key prng.Key, log *trace.Log) *Injector {
	in := &Injector{cluster: c, key: key, log: log, same: make(map[string]uint64)}
	in.Surveyor.in = in
	return in
}

// Start is called inside the world when it begins.
func (in *Injector) Start() {
	in.start, in.healed = kernel.WorldTime(), make(chan struct{})
	kernel.Unmarked(0, func() {
		in.models.begin(in.Plan)
		in.startObserving()
	})
}

// Planned returns the faults so far, in the order in which they were drawn or given.
func (in *Injector) Planned() []Fault { return in.planned }

// Begun returns the faults that have begun, Active those that last.
func (in *Injector) Begun() []*Active { return in.begun }

// Order returns the indexes of those faults of a plan that have begun, in the order in which they did, and their
// times.
func (in *Injector) Order(plan []Fault) (order []int, times []time.Duration) {
	waiting := make(map[string][]int)
	for i, f := range plan {
		waiting[f.String()] = append(waiting[f.String()], i)
	}
	for _, a := range in.begun {
		if text := a.Fault.String(); len(waiting[text]) > 0 {
			order, waiting[text] = append(order, waiting[text][0]), waiting[text][1:]
			times = append(times, a.Began)
		}
	}
	return order, times
}

// Active returns the faults that have begun and last.
func (in *Injector) Active() []*Active { return in.active }

// Healed returns a channel that is closed when all is healed next.
func (in *Injector) Healed() <-chan struct{} {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.healed
}

// CalmSince returns when the faults were called off for the last time. It is 0 if they go on.
func (in *Injector) CalmSince() time.Duration { return in.calm }

func (in *Injector) now() time.Duration { return kernel.WorldTime().Sub(in.start) }

// schedule has a fault begin at its moment, unless healed is closed before.
//
// What a fault decides by chance is keyed by what it does and not by its place in the plan, and it
// waits in a goroutine of its own. So nothing else moves when it is taken away.
func (in *Injector) schedule(f Fault, healed chan struct{}) {
	in.mu.Lock()
	what := f.What()
	key := in.key.Name("fault").Name(what).Num(in.same[what])
	in.same[what]++
	in.mu.Unlock()
	var moment *trigger
	if f.When.Nth > 0 {
		moment = in.watch(&f)
	}
	in.cluster.Go(key, func() {
		if in.waitFor(&f, moment, healed) && !f.isTooLate(in.now()) {
			in.begin(f, nil, key, healed, nil)
		}
	})
}

// check returns an error for victims that are not there. Roles may be announced later, and so may
// the nodes of a fault that is given.
func (in *Injector) check(f *Fault, given bool) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("%s: %w", f, err)
		}
	}()
	if err := f.Validate(); err != nil {
		return err
	}
	k := f.Spec()
	if k.Layer == Replication && !given {
		return in.checkReplicated(f)
	} else if k.Victims == Name {
		return nil
	}
	machines := in.cluster.Machines()
	for _, name := range f.Nodes() {
		// No such node can come later: names of hosts differ in more than letter case.
		i := slices.IndexFunc(machines, func(m string) bool { return m != name && strings.EqualFold(m, name) })
		if i >= 0 && !given {
			return fmt.Errorf("there is no node %q; there is %q, and letter case counts in names", name, machines[i])
		}
	}
	for _, name := range f.Victims() {
		if name == "*" || name[0] == '@' || given || k.Setting {
			continue // a setting has to name nodes that are still to come
		}
		if !slices.Contains(machines, name) {
			return fmt.Errorf("there is no node %q; there are %v", name, machines)
		}
	}
	if err := in.checkExternal(f); err != nil {
		return err
	}
	if err := in.checkSwap(f); err != nil {
		return err
	}
	if k.Layer == Service && !given {
		return in.checkService(f)
	}
	if to := f.Param("to"); k.Amount.Unit == Version && in.cluster.Version(to) == nil {
		return unknownVersion(to)
	}
	return nil
}

func unknownVersion(name string) error {
	return fmt.Errorf("no version is called %q; World.Version makes one known", name)
}

// waitFor returns when the fault's moment has come, false if all is healed before.
func (in *Injector) waitFor(f *Fault, moment *trigger, healed chan struct{}) bool {
	if moment == nil {
		return Wait(f.When.At-in.now(), healed)
	}
	select {
	case <-moment.due:
		return Wait(f.When.Plus, healed)
	case <-healed:
		return false
	}
}

// begin begins a fault, waits, and ends it. It calls begun, unless that is nil, when the fault holds or is called off.
// The call is nil unless the fault is injected at one.
func (in *Injector) begin(f Fault, call *targetCall, key prng.Key, healed chan struct{}, begun func()) {
	tell := func() {
		if begun != nil {
			begun()
			begun = nil
		}
	}
	defer tell()
	due := f.When.At
	if f.When.Nth > 0 {
		due = in.now()
	}
	groups, ok := in.victims(&f, key, healed)
	if !ok {
		return
	}
	a := &Active{Fault: f, Groups: groups, Began: in.now(), due: due, injector: in, key: key, healed: healed}
	a.call, a.others = call, in.alsoReached(f.Spec(), a.Victims())
	in.mu.Lock()
	over := in.healed != healed
	if in.Meet && !f.isCheckup() {
		kernel.Aside(func() { a.Met = in.met(a) })
	}
	in.mu.Unlock()
	if over {
		return
	}
	if in.Surveyor.noteStruck(f, groups); in.idles(f) {
		return
	}
	a.event = in.record(trace.FaultBegin, trace.None, &f)
	in.explain(a.event, a.Begins)
	in.attachCall(a)
	in.mu.Lock()
	in.begun, in.active = append(in.begun, a), append(in.active, a)
	onFault := in.onFault
	if onFault != nil {
		in.calm = 0
	}
	in.mu.Unlock()
	if onFault != nil {
		onFault()
	}
	k := f.Spec()
	end, err := k.Apply(in.cluster, a)
	if err != nil {
		in.cluster.Fail(fmt.Errorf("%s: %w", f, err))
	}
	in.mu.Lock()
	a.end = end
	over = a.Ended > 0 // healed while it began
	in.mu.Unlock()
	tell()
	in.probeAfter(&f)
	if k.Instant || over || f.For > 0 && Wait(f.For, healed) {
		in.finish(a)
		in.probeAfter(&f)
	}
}

// finish ends a fault, once.
func (in *Injector) finish(a *Active) {
	in.mu.Lock()
	if a.Ended == 0 {
		a.Ended = max(in.now(), 1)
	}
	end := a.end
	a.end = nil
	in.active = slices.DeleteFunc(in.active, func(o *Active) bool { return o == a })
	in.mu.Unlock()
	if end != nil {
		end()
	}
	in.explain(in.record(trace.FaultEnd, a.event, &a.Fault), a.Ends)
}

// explain attaches to an event what reports say of it.
func (in *Injector) explain(event uint64, words func() string) {
	if in.log.KeepsAll() {
		kernel.Aside(func() { in.log.Attach(event, trace.AttachedDecoded, []byte(words())) })
	}
}

func (in *Injector) record(kind trace.Kind, cause uint64, f *Fault) uint64 {
	return in.log.AddCaused(cause, kind, "", f.What())
}

// Heal ends the active faults, the latest first, and calls off those to come.
func (in *Injector) Heal() {
	in.mu.Lock()
	changed := in.changed
	in.changed = false
	in.mu.Unlock()
	for _, a := range slices.Backward(in.callOff()) {
		in.finish(a)
	}
	if changed {
		in.cluster.Net().Heal() // a second time, as recorded schedules have it
	}
	in.points.stop()
}

// HealAmong calls off the faults to come, and ends those on the given nodes and on the links
// between them.
func (in *Injector) HealAmong(names []string) {
	for _, a := range slices.Backward(in.callOff()) {
		ours := func(name string) bool { return slices.Contains(names, name) }
		if a.Fault.Spec().Layer != Network && slices.ContainsFunc(slices.Concat(a.Victims(), a.others), ours) {
			in.finish(a)
		}
	}
	if err := in.cluster.Net().HealAmong(names); err != nil {
		in.cluster.Fail(err)
	}
	in.points.stop()
}

// callOff calls off the faults to come. It returns those that are active.
func (in *Injector) callOff() []*Active {
	in.sites.stop(in.Surveyor.survey)
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.calm == 0 && len(in.feeds) > 0 {
		in.calm = in.now()
	}
	for _, fd := range in.feeds {
		if fd.healed == in.healed {
			fd.calledOff = in.now()
		}
	}
	close(in.healed)
	in.healed = make(chan struct{})
	in.triggers = nil
	in.counted.Store(0)
	return slices.Clone(in.active)
}
