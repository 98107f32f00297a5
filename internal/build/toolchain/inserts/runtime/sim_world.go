//go:build ignore

package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

// A simWorld is what makes a synctest bubble a world. In a world one goroutine
// at a time is runnable in the eyes of the Go scheduler: the one that holds the
// world's turn. All others that could run stand in the world's own queue, and
// when the holder parks, yields or exits, the next is picked from there.
// Preemption, garbage collection, other Ps and other processes may stop the holder for a
// while, but they can't hand its turn to another goroutine.
//
// The holder of the turn owns all fields, except those marked otherwise.
type simWorld struct {
	on bool // this bubble is a world; immutable

	// Set before the world begins.
	seed       uint64 // root key of goroutines' decisions
	fifo       bool   // no scheduling points, and timers of one instant fire in the order in which they were set
	strategy   simStrategy
	maxSteps   uint64                  // end the world after so many steps
	maxWait    uint64                  // end the world when its function has waited for so many steps, but not for time
	checkAt    uint64                  // step at which that is looked at
	mainEpoch  uint32                  // of main, when that was last looked at
	maxStill   uint64                  // end the world after so many steps without progress or a timer; see livelocked
	maxTime    int64                   // end the world when time would pass this point
	onPanic    func(any)               // called for a panic that nobody recovers from; does not return
	onRecover  func(any, string, bool) // see simRecovered
	value      any                     // what the world was given to keep
	host       *g                      // goroutine that called simRun and waits for the end
	main       *g                      // goroutine that runs the world's function
	redraw     uint64                  // luck from step redrawFrom on
	redrawFrom uint64
	luck       uint64 // enters all decisions of goroutines
	salt       uint64 // changes the random numbers that programs get; see simSalt

	begun     unsafe.Pointer // package-level variables of the test's function when it begins
	beginning bool           // their packages are being initialized
	inits     uint32         // group of what their init functions have started; 0 if there are no such variables

	requestWatcher any  // see simWatchRequests
	testsStopped   bool // see simStopTests

	uses         []simUse       // of simImages.watches; nil unless the test's function has variables of its own
	helper       string         // package that has to be shared; see meet
	gobTypes     unsafe.Pointer // see gob_simRegistrar
	unregistered simUnshared    // see gob_simLacks
	asked        bool           // see simAsksOfProcess
	wrote        bool           // see simWritesReal
	maxObject    uintptr        // see simAllocates; 0 means no limit
	growths      uint64         // see simGrows; any thread

	line    simLine    // one part of the queue
	heap    []simEntry // the other part, smallest first
	gap     bool       // the first one has been taken out, and the next that comes takes its place; see settle
	order   uint64     // number of entries ever pushed
	picked  uint64     // priority of the latest one that was picked
	rested  uint64     // what order was when the world was last at rest
	walked  uint64     // simBySpeed: the latest place that was picked
	step    uint64     // scheduling decisions made
	hash    uint64     // of all decisions
	last    uint64     // state in which the latest turn ended
	created uint64     // goroutines ever created
	live    int        // goroutines that exist
	moved   uint64     // step at which time last moved
	turn    guintptr   // goroutine that has the turn, or had it last
	outcome simOutcome // why the world ended

	tried uintptr // the lock that was last tried, by TryLock and the like

	idler    guintptr // goroutine waiting in simWaitIdle
	woken    guintptr // goroutine that waited there last
	idled    bool     // idler has run since anything else did
	watched  bool     // simWaitIdle was called at least once
	timerSeq uint32   // orders timers of one instant under fifo
	numbers  simNumbers
	pinned   []unsafe.Pointer // objects to which caches have weak pointers
	weak     []simWeak        // and those to which the program has
	groups   []simGroup

	holders   guintptr         // goroutines that hold locks and do not have the turn
	orphans   []simOrphan      // locks that no goroutine keeps note of
	released  []simHeld        // locks of goroutines that were just killed
	lockRoots []unsafe.Pointer // the same locks, for the collector
	releasing bool             // release unlocks those
	gone      []uintptr        // RWMutexes for which killed goroutines waited, to read
	marks     uint32           // searches for circles of waiting goroutines

	circle simCircles
	ending simOutcome // see simEndAs

	log      simLog
	branches *simBranches // nil unless they are noted
	journal  *simJournal  // nil unless the world is recorded

	preemptions *simPreemptions // nil if the strategy decides on all turns

	observer simObserver
	work     simWork
	bubble   simBubble
	bubblers guintptr // goroutines that wait to begin a bubble, linked by schedlink

	steer *simSteer // nil: the strategy decides
	news  uint64    // grows when something happens that a goroutine may be waiting for; see simLoop
	chose uint64    // the latest step in which the script chose the case of a select statement

	ahead  int64 // see simConfig
	over   bool  // simEnd was called
	asleep bool  // all goroutines wait, some for what was made outside
	served bool  // somebody outside has ended that, or a timer of outside was asked

	// away is 1 while nobody has the turn, because all goroutines wait and somebody outside may wake
	// one: who sets it back to 0 wakes the host, which has the next one picked; any thread.
	away   atomic.Uint32
	remote atomic.Uintptr // goroutines made ready from outside, linked by schedlink; any thread
	note   string         // printed when a goroutine of the world ends the process; any thread
	// interrupt asks the goroutine that has the turn to give it up, or the world to end; any thread.
	interrupt atomic.Uint32
}

// simOutcome says why a world ended. Keep in sync with internal/world/kernel.
type simOutcome uint64

const (
	simRunning  simOutcome = iota
	simDone                // its function returned
	simDeadlock            // all goroutines wait, and no timer is pending
	simStepLimit
	simTimeLimit
	simDiverged    // a step was not the one that the log to compare with has
	simLockCycle   // goroutines wait for each other's locks
	simLivelock    // many steps were made and time did not move
	simStuck       // a goroutine did not give up its turn for long
	simRealLimit   // it took too long
	simMemoryLimit // it took too much memory
	simUnserved    // all goroutines wait, some for what was made outside, which nobody there has served
	simOverflow    // the stack of a goroutine has grown beyond its limit
)

// simG is what a goroutine keeps for its world. It is zero outside worlds.
type simG struct {
	points        int32  // scheduling points left before the goroutine yields
	hold          int32  // above 0: keeps its turn at scheduling points
	pointsHeld    int32  // points, while hold is above 0
	apart         int32  // above 0: in a stretch without marks; see simUnmarked
	spawned       uint32 // goroutines and timers it has begun
	apartSpawned  uint32 // the same while apart is above 0
	numbered      uint32 // objects it was the first to use as a key of a map
	apartNumbered uint32 // the same while apart is above 0
	aside         int32  // above 0: does work that other runs of its world leave out; see simBeginAside
	asideNumbered uint32 // objects to which it has given provisional numbers
	epoch         uint32 // times it was given the turn
	drops         uint32 // simByRank: times it went behind all others
	group         uint32 // index into simWorld.groups
	decided       uint32 // the turn of which prompt tells; see decideTurn
	prompt        bool
	observed      bool  // its world's observer or journal sees each scheduling point
	roused        bool  // was woken to take a lock, and has not run since
	handed        bool  // hands a mutex over, and is still in its Unlock
	kept          bool  // parked without giving up the turn
	worldTime     bool  // package time shows the world's time, not the node's
	fatal         bool  // in a panic that ends it
	foreign       bool  // waits for a sync.Cond that was made outside
	walks         bool  // puts the keys of a map in order
	late          bool  // is late, or was when it was last picked
	nests         bool  // yields with one lock held, before it takes another; see simNesting
	steered       bool  // its world is
	initializes   bool  // runs the init functions of its process
	measures      bool  // see syscall_simAsks
	answering     bool  // is in a system call of a simulated machine
	workedBefore  bool  // g.simWorked when the stretch without marks began
	isTest        bool  // see simBeginsTest
	inFile        uint8 // see poll_simEnter
	unwatched     uint8 // above 0, the race detector is told of none of its accesses; see simRaceHide
	callFrom      int32 // see simBeginCall
	loop          *simLoop
	how           uint32 // what it is about to do, to what; see simPointAt
	wantsHow      uint32 // what it is about to wait for; see waitsFirst
	what          uintptr
	wants         uintptr
	counter       uintptr  // of the wait group that it is about to wait for
	hosted        bool     // a simulated machine answers its system calls
	printsPanic   bool     // see simPrintsPanic
	caller        uintptr  // its process while that answers a call; see simRaceEnterCall
	key           uint64   // identity: from the seed, its creator's key and its number there
	rand          uint64   // state of its random numbers
	follower      simEntry // who stands behind it in the world's line
	dropped       uint64   // simByRank: simWorld.order when it last went behind all others
	apartRand     uint64   // rand while apart is above 0
	apartKey      uint64   // inside a shared sync.Once that is a package-level variable: follows from which it is
	num           uint64   // number in the world's order of creation, from 1
	since         int64    // when its latest turn ended
	waker         uint64   // num of the goroutine that has last ended a wait of this one; 0 for a timer
	parked        uint32   // where the log has its latest stack, plus 1
	prev          guintptr
	next          guintptr // the group's list

	origins simOrigins

	thread [2]uintptr // an interface value; see simAsThread
	label  *string    // see simLabel

	held       [simHeldMax]simHeld        // locks, the latest last
	lockRoots  [simHeldMax]unsafe.Pointer // the same locks and that in waits, in any order, for the collector; see simLocking
	nheld      int32
	overflows  bool // the world keeps note of the latest lock
	told       bool // another goroutine may have heard from it since it has held a lock; see hopeless
	started    bool // it has started a goroutine or a timer since then
	inTurn     simTurnLocks
	waits      simHeld // lock that is waited for
	listed     bool    // among the world's holders
	prevHolder guintptr
	nextHolder guintptr
	mark       uint32 // search that has met the goroutine
	nextMarked guintptr

	computedBefore uint64 // g.simComputed when the stretch without marks began
}

// simTimer is what a timer keeps for its world.
type simTimer struct {
	bubble   *synctestBubble
	group    uint32
	key      uint64
	order    uint32 // among timers of one instant
	clocked  bool   // it goes by its group's clock
	clockSet uint32 // what the group's was when timer.when was worked out
	when     int64  // node time at which it is due

	timeout *simTimeout // nil unless an observer follows it
}

// A simGroup is the goroutines of one node, from start to crash.
type simGroup struct {
	first  guintptr
	frozen bool
	dead   bool
	hidden bool // the simulator's own, which no program sees
	count  int
	ready  int        // entries in the world's queue
	aside  guintptr   // could run, but has yielded, and waits for the next of the group to be picked
	past   *uint64    // address, for the race detector, of all that its goroutines did
	held   []guintptr // can run, but the group is frozen; in order of arrival
	since  int64      // when it was frozen

	stopped uint64 // number of the goroutine that has dropped last; see simStrategy.single
	calm    int32  // turns until another one may

	clock    *simClock // what package time shows; nil is the world's time
	clockSet uint32    // times it was set

	image unsafe.Pointer // package-level variables; nil for the program's own
	delta uintptr        // how far they are from those
	tests uintptr        // the same for variables of tests: 0 but in a process that runs tests
	args  []string       // the program's name and arguments; nil for those of the test

	prints []uint64 // of simImages.watches, when the process had been initialized; nil before and after its life
	began  uint64   // the step at which that was
	client bool     // see simIsClient

	process any  // see simSetProcess
	hosted  bool // its goroutines are

	pools    unsafe.Pointer // the contents of its sync.Pools
	cleanups simCleanups
	settings simSettings
}

// simWorldOf returns the world that gp is in, or nil.
//
//go:nosplit
func simWorldOf(gp *g) *simWorld {
	if b := gp.bubble; b != nil && b.sim.on {
		return &b.sim
	}
	return nil
}

// simMix is the finaliser of SplitMix64.
//
//go:nosplit
func simMix(x uint64) uint64 {
	x ^= x >> 30
	x *= 0xbf58476d1ce4e5b9
	x ^= x >> 27
	x *= 0x94d049bb133111eb
	return x ^ x>>31
}

const simGolden = 0x9e3779b97f4a7c15
