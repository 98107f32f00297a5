package kernel

import (
	"cmp"
	"fmt"
	"math"
	"runtime/debug"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// An Outcome says why a world ended. Keep in sync with package runtime.
type Outcome uint64

// The ways in which a world ends.
const (
	running     Outcome = iota
	Done                // its function returned
	Deadlock            // all its goroutines wait, and no timer is pending
	StepLimit           // it made Config.MaxSteps steps, or its function waited for Config.MaxWait
	TimeLimit           // virtual time would pass Config.MaxTime
	Diverged            // it left the path of Config.Compare
	LockCycle           // goroutines of it wait for each other's locks
	Livelock            // it made Config.MaxStill steps without a timer coming due
	Stuck               // a goroutine kept its turn for longer than Config.Watchdog
	RealLimit           // it took longer than Config.MaxReal
	MemoryLimit         // the process used more than Config.MaxMemory
	Unserved            // all its goroutines wait, some for what was made outside, for longer than Config.Watchdog
	Overflow            // the stack of a goroutine grew beyond its limit
)

func (o Outcome) String() string {
	names := [...]string{"running", "done", "deadlock", "step limit", "time limit", "diverged",
		"lock cycle", "livelock", "stuck", "real-time limit", "memory limit", "unserved", "stack overflow"}
	if o < Outcome(len(names)) {
		return names[o]
	}
	return fmt.Sprintf("Outcome(%d)", uint64(o))
}

// Epoch is when a world begins whose Config has no Start: midnight UTC, 2000-01-01, as in testing/synctest. The worlds
// of tests always have a Start.
var Epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// A Config describes a world. Its zero value is the world of seed 0.
type Config struct {
	Seed     uint64
	Strategy Strategy
	// Start is the time at which the world begins; the zero time means Epoch.
	Start time.Time
	// MaxTime ends the world when that much virtual time has passed; 0 means no limit.
	MaxTime time.Duration
	// MaxSteps ends the world after that many steps; 0 means no limit.
	MaxSteps uint64
	// MaxWait ends the world when its function has waited for that many steps, and not in a sleep;
	// 0 means no limit. It is looked at now and then, so the function may wait for up to twice as
	// many.
	MaxWait uint64
	// MaxStill ends the world after that many steps in a row without a timer that came due and without
	// progress, and after 16 times as many with progress; 0 means no limit.
	MaxStill uint64
	// Watchdog is how long, in real time, a goroutine may keep its turn. Then the world ends or, if
	// Preempt is set, the turn is taken from it. One that can't be stopped, because it is in a system
	// call, ends the process. 0 means for ever.
	Watchdog time.Duration
	Preempt  bool
	// MaxReal ends the world when it has taken that much real time; 0 means no limit.
	MaxReal time.Duration
	// MaxMemory ends the world when the heap of the process is larger than that many bytes
	// right after a collection; 0 means no limit. A single allocation of more is a fatal error.
	MaxMemory uint64
	// OnPanic, if not nil, is called by a goroutine of the world that panics, or comes upon a fatal
	// error, when nobody recovers. It must not return: it calls Stop, or kills the goroutine's
	// group. Without it the process ends.
	OnPanic func(any)
	// OnRecover, if not nil, is called by a goroutine that has recovered from a panic, just before it goes on in
	// the function that resumes names. [PanicStack] still works then. Printed says that package fmt has printed the
	// panic in the place of a value.
	OnRecover func(value any, resumes string, printed bool)
	// Work has the turns of goroutines take virtual time, a different amount in each world. Now and
	// then a goroutine that could run is late. Otherwise time passes only while all goroutines
	// wait. With a seed of [prng.Holding], goroutines are late in order to meet others.
	Work bool
	// Observer, if not nil, can be used inside this world and no other.
	Observer *Observer
	// Value is what the function Value returns to goroutines of the world.
	Value any
	// Record, if not nil, is filled with the steps of this world.
	Record *Record
	// Branches, if not nil, is filled with the branches that the program takes.
	Branches *Branches
	// Journal, if not nil, is filled with what the goroutines do. It needs Branches with Events.
	Journal *Journal
	// Preemptions, if not nil, says which turns the strategy may put off.
	Preemptions *Preemptions
	// Compare, if not nil, is what another world recorded. This one ends at the first step that differs.
	Compare *Record
	// Redraw, if it is not 0, has all that goroutines decide drawn anew from step RedrawFrom on:
	// who runs next, random numbers. Each value gives another future of the same past.
	Redraw, RedrawFrom uint64
	// Steered has the world run one schedule of many; see Explore.
	Steered *Schedule
	// Note is printed when a goroutine of the world ends the whole process, by a panic or a fatal error.
	Note string
	// Dump asks for the stacks of a world's goroutines when it ends otherwise than by being done.
	Dump bool
	// Ended, if not nil, is called when the world has ended, outside of it, while all its goroutines
	// are still where they stopped: for a debugger that is to look at them.
	Ended func()
	// Sample, if not nil, is called outside of the world every SampleEvery of real time, while the
	// world runs on.
	Sample func(Sample)
}

// A Result tells how a world ended.
type Result struct {
	Outcome  Outcome
	Strategy string        // name of the one that was drawn or given; empty if the world was steered
	Steps    uint64        // scheduling decisions made
	Hash     uint64        // of all of them
	Computed uint64        // roughly how many operations the program has computed
	Elapsed  time.Duration // virtual time that passed
	Created  uint64        // goroutines that were started
	Left     int           // goroutines that were there at the end, the world's function aside
	Stacks   []Stack       // of those, with Config.Dump
	Served   bool          // it has waited for somebody outside, or asked a timer from there: it may not run like this again
	Asked    bool          // its function has asked about the real process, or for real time or randomness
	Wrote    bool          // its function has changed files of the real machine, or started a program there
	Circled  bool          // goroutines had waited for each other's locks for a minute when it ended
	Cut      Frame         // where one had waited like that when its process was killed; empty if none had
	Variables
}

// Run runs f, in a goroutine of its own, as a world. It returns when f has returned, or
// when the world has come to another end; all goroutines of the world are then destroyed where
// they stand. Run can't be called inside a world.
func Run(c Config, f func()) Result {
	c.Strategy = c.Strategy.of(c.Seed)
	start, ahead := begins(c.Start)
	rc := &config{
		seed:      c.Seed,
		start:     start,
		ahead:     ahead,
		maxTime:   math.MaxInt64,
		maxSteps:  c.MaxSteps,
		maxWait:   c.MaxWait,
		maxStill:  c.MaxStill,
		strategy:  c.Strategy.tune(c.Seed),
		fifo:      c.Strategy == FIFO,
		note:      c.Note,
		onPanic:   c.OnPanic,
		onRecover: c.OnRecover,
		value:     c.Value,

		exact: !c.Work,

		redraw:     c.Redraw,
		redrawFrom: c.RedrawFrom,
		maxObject:  c.MaxMemory,
	}
	if c.Steered != nil {
		rc.steer = c.Steered.prepare()
		rc.strategy, rc.fifo, c.Work = strategy{}, false, false
		defer debug.SetGCPercent(debug.SetGCPercent(-1)) // an address stands for one thing
	}
	if c.Work && c.Strategy != FIFO {
		rc.pace, rc.seldom, rc.reach = work(c.Seed)
		if prng.IsHolding(c.Seed) {
			rc.seldom = 0 // holds take the place of random delays
			rc.observer = cmp.Or(c.Observer, new(Observer)).holdAtRandom(c.Seed)
		}
	}
	if c.MaxTime > 0 && int64(c.MaxTime) < math.MaxInt64-start {
		rc.maxTime = start + int64(c.MaxTime)
	}
	if c.Record != nil {
		c.Record.prepare(rc)
	}
	if c.Branches != nil {
		rc.branches = c.Branches.prepare()
	}
	if c.Journal != nil {
		rc.journal = c.Journal.prepare(c.Branches.Events)
	}
	if c.Preemptions != nil && c.Steered == nil {
		rc.preemptions = c.Preemptions.prepare()
	}
	if c.Compare != nil {
		rc.expect = c.Compare.steps
	}
	layBallast()
	world := simNew(rc)
	defer simEnd(world)
	var res result
	unwatch := watch(world, &c)
	endSampling := sample(world, start, c.Sample)
	simRun(world, f, &res)
	endSampling()
	unwatch()
	if c.Ended != nil {
		c.Ended()
	}
	if c.Record != nil {
		c.Record.finish(&res)
	}
	r := Result{
		Outcome: res.outcome,
		Steps:   res.steps,
		Hash:    res.hash,
		Elapsed: time.Duration(res.now - rc.start),
		Created: res.created,
		Left:    res.live,
		Served:  res.served,
		Asked:   res.asked,
		Wrote:   res.wrote,
		Circled: res.circled,
		Cut:     caller(res.cut),

		Computed:  res.computed,
		Variables: res.variables(),
	}
	if c.Steered == nil {
		r.Strategy = c.Strategy.String()
	} else {
		c.Steered.served = res.served
	}
	if c.Dump && r.Outcome != Done {
		r.Stacks = stacks(world)
	}
	return r
}

// begins returns what a world that starts at a given time begins with: nanoseconds since 1970, and
// by how many seconds the time of day is ahead of that. Timers of the runtime know neither times
// before 1970 nor after 2262, so for a start near these they count as if it were Epoch.
func begins(start time.Time) (since1970, ahead int64) {
	if start.IsZero() {
		start = Epoch
	}
	if y := start.Year(); y < 1971 || y > 2100 {
		ahead = start.Unix() - Epoch.Unix()
	}
	return nano(start, ahead), ahead
}

// Nano returns what the runtime counts as the time t of the current world.
func Nano(t time.Time) int64 {
	_, _, ahead, _, _, _ := simStatus()
	return nano(t, ahead)
}

func nano(t time.Time, ahead int64) int64 {
	return (t.Unix()-ahead)*int64(time.Second) + int64(t.Nanosecond())
}

// work draws how much virtual time the turns of goroutines take in a world, at most, how seldom one
// is late, and by how much. A system call takes some hundred nanoseconds, a handful of them a
// microsecond; a goroutine whose thread loses its processor is back after some milliseconds, on a
// busy machine after a tenth of a second.
func work(seed uint64) (pace uint32, seldom uint64, reach int64) {
	pace = draw[uint32](seed, "pace", 0, 400, 2_000, 10_000)
	if !draw(seed, "late", false, true) {
		return pace, 0, 0
	}
	seldom = draw[uint64](seed, "seldom", 3, 15, 63, 1023)
	reach = int64(draw(seed, "reach", 100*time.Microsecond, time.Millisecond, 10*time.Millisecond, 100*time.Millisecond))
	return pace, seldom, reach
}

// A Moment is a place in a world's run.
type Moment struct {
	Step      uint64
	At        time.Time
	Goroutine uint64 // number in the world's order of creation, from 1
	Group     Group
}

// Value returns the Config.Value of the current goroutine's world, nil outside worlds.
func Value() any { return simValue() }

// Now returns the current moment; ok is false outside worlds.
func Now() (m Moment, ok bool) {
	step, now, ahead, num, group, ok := simStatus()
	if !ok {
		return Moment{}, false
	}
	return Moment{Step: step, At: time.Unix(ahead, now).UTC(), Goroutine: num, Group: Group(group)}, true
}

// InWorld reports whether the current goroutine belongs to a world.
func InWorld() bool {
	_, _, _, _, _, ok := simStatus()
	return ok
}

// WaitIdle waits until no other goroutine of the world can run. It returns once for each
// such moment: called again before anything else has run, it lets time pass. One
// goroutine of a world may wait so. It runs without racing with what ran before and what
// will run after it, also in the eyes of the race detector.
func WaitIdle() { simWaitIdle() }

// Stop ends the world as if its function had returned. It does not return.
func Stop() { simStop() }

// Unmarked calls f, of which nothing shows in the schedule of the current goroutine's world: whatever
// locks it takes, random numbers it draws or caches it fills, what comes after it comes as if it had
// not been called. Its random numbers follow from seed. Outside worlds it just calls f.
//
// The pointers that f uses as map keys still affect the order of maps in other unmarked code, such as a
// program's init functions. So work that only some runs of a world do belongs in [Aside].
func Unmarked(seed uint64, f func()) {
	defer simMarked(simUnmarked(seed))
	f()
}

// Aside is [Unmarked] for work that only some runs of a world do, such as taking notes for a report. Whichever
// pointers f uses as map keys, all other maps keep their order. f must not start a goroutine or a timer.
func Aside(f func()) {
	defer simEndAside(simBeginAside())
	f()
}

// A Group is a set of goroutines that can be killed or frozen together. Group 0 is that
// of the world's function; it can't be killed.
type Group uint32

// NewGroup makes an empty group in the current goroutine's world.
func NewGroup() Group { return Group(simNewGroup()) }

// Hide has the program not see the goroutines of g in stacks and counts.
func (g Group) Hide() { simHide(uint32(g)) }

// Size returns the number of goroutines of g that have not ended.
func (g Group) Size() int { return simGroupSize(uint32(g)) }

// NoticesCollections reports whether the program of g has set a finalizer or a cleanup, or has made a weak pointer.
func (g Group) NoticesCollections() bool { return simNoticesCollections(uint32(g)) }

// StackHash tells the stacks of calls in this process apart, quickly. It returns 0 if it can't.
func StackHash() uint64 { return simStackHash() }

// Go starts f as a goroutine of g. The key alone, and the world's seed, identify
// it: what its goroutines decide does not depend on who called Go, or when.
func (g Group) Go(key prng.Key, f func()) { simGo(uint32(g), uint64(key), f) }

// Kill destroys the goroutines of g where they stand. No deferred function and no further instruction
// of theirs runs, and their timers do not fire. A mutex that one of them held is unlocked: nobody
// could ever lock it again otherwise, where it is shared with goroutines of other groups. If the
// caller is one of them, Kill does not return.
func (g Group) Kill() { simKill(uint32(g)) }

// Freeze stops the goroutines of g from running until Thaw. It can't be
// called by one of them.
func (g Group) Freeze() { simFreeze(uint32(g)) }

// Thaw lets the goroutines of g run again.
func (g Group) Thaw() { simThaw(uint32(g)) }
