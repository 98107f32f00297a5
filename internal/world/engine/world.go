package engine

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/record"
	"github.com/terrella-go/terrella/internal/world/trace"
	simnet "github.com/terrella-go/terrella/net"
)

// A World is one run of a test. It stands behind a sim.World, whose methods are documented there.
type World struct {
	handle any // the *sim.World
	config testConfig
	input  plan.Case  // what is not drawn from the seed
	outer  *testing.T // that the world is run by
	key    prng.Key

	log        *trace.Log
	nodes      *node.Cluster
	machine    *machine.Machine // of the test's function
	containers *container.Runtime
	injector   *faults.Injector
	recorder   *record.Recorder   // nil unless all events are kept
	compared   *record.Comparison // nil unless two runs are compared

	work       workload
	checks     checks
	replicas   replicaChecks
	logSites   logSites
	weakened   weakened
	helpers    helpers
	histories  histories
	databases  databases
	stores     stores
	serial     serialWorld
	suite      suiteWorld
	recoveries recoveries

	checksInput bool         // see worker.Options.Check
	breakAt     uint64       // see breakFrom
	halt        *halt        // nil unless a command is to run on a node
	branch      *branching   // nil unless this process is a copy of the test's
	unwanted    *atomic.Bool // set from outside when the world is to end; nil: never
	over        atomic.Bool  // it has ended, and what it came to is known
	closeIdle   func()       // see closeIdle

	mu          turn.Lock   // guards what follows
	explained   explanation // the latest of a checker
	roles       map[string]api.Role
	versions    map[string]api.Boot
	releases    releases
	disks       *disk.Options // nil unless SetDisks has chosen them
	trusted     []byte        // see control.World.Trust
	clients     clients
	idle        idle
	integration integration
	real        realPrograms
	progress    progress
	accepted    acceptance
	values      valueCounts
	masking     masking

	t            *testing.T // see T; nil until it is asked for
	lines        []string   // what was logged, for a report
	redraws      []string   // values of the input that were drawn again
	surroundings string     // see surround
	refused      string     // see control.World.Refuse
	skipped      bool
	leftOut      bool // see endEarly
	completed    bool // the test's function has returned
	failure      *failure
}

// clients are those that [World.Client] has added.
type clients struct {
	count   int
	context context.Context // for those to come
	stop    context.CancelFunc
	began   atomic.Bool // the function of one was called
}

// newWorld returns a world whose log keeps so many events.
func newWorld(config testConfig, input plan.Case, outer *testing.T, keep int) *World {
	w := &World{
		config: config,
		input:  input,
		outer:  outer,
		key:    prng.Seed(input.Seed),

		closeIdle: closeIdle(),

		roles:    make(map[string]api.Role),
		versions: make(map[string]api.Boot),
	}
	w.adoptParts()
	w.handle = api.Public.NewWorld(w)
	w.log = trace.NewLog(keep, w.stamp)
	w.injector = faults.NewInjector(cluster{w}, w.key, w.log)
	w.injector.Given, w.injector.Plan = input.Given, input.Faults
	w.nodes = &node.Cluster{
		World: nodeWorld{w}, Key: w.key, Log: w.log, Injector: w.injector, Start: config.Start, PanicIsCrash: config.PanicIsCrash,
	}
	w.injector.Sharing = w.nodes
	w.containers = &container.Runtime{World: nodeWorld{w}, Nodes: w.nodes}
	if w.log.KeepsAll() {
		w.recorder = record.New(w.nodes, w.log)
	}
	return w
}

// adoptParts tells the parts of a world which one they belong to.
func (w *World) adoptParts() {
	w.idle.w = w
	w.progress.w = w
	w.real.w = w
	w.integration.w = w
	w.databases.w = w
	w.serial.w = w
	w.suite.w = w
	w.stores.w = w
	w.accepted.w = w
	w.masking.w = w
	w.recoveries.w = w
}

// begin makes what has to be made inside the world.
func (w *World) begin() {
	w.nodes.Start = kernel.WorldTime()
	w.nodes.StartNano = kernel.Nano(w.nodes.Start)
	if w.breakAt > 0 {
		worldBegins(w.nodes.StartNano)
	}
	w.machine = w.testsMachine()
	kernel.Group(0).SetProcess(goproc.New(w.machine), false)
	w.renewClients()
	w.nodes.System = kernel.NewGroup()
	w.nodes.System.Hide()
	made := make(chan struct{})
	w.nodes.Go("net", func() {
		config := simnet.Config{Seed: uint64(w.luck("net"))}
		if !w.config.ExactTime {
			config.Link = localNetwork
		}
		if w.serial.beginningTwin().Slow {
			config.Link = simnet.Link{Latency: simnet.Constant(serial.SlowCall)}
		}
		network, err := simnet.New(config)
		if err != nil {
			panic(err) // the configuration is ours
		}
		hooks.OfNetwork(network).Configure(hooks.NetworkConfig{
			Log: w.log, Redraw: w.redraw(), KeepCuts: w.keepCuts(), Aim: w.aim, Sent: w.compared.Sent(),
		})
		w.nodes.Net = network
		close(made)
	})
	<-made
	w.injector.Start()
	w.work.begin(w)
}

// localNetwork is the link between nodes, unless the test chooses another. A packet to another
// machine of a data centre takes a quarter of a millisecond (Dean, "Designs, Lessons and Advice
// from Building Large Distributed Systems", 2009), and more under load.
var localNetwork = simnet.Link{Latency: simnet.Uniform{Min: 200 * time.Microsecond, Max: 2 * time.Millisecond}}

// usualDisk is how long a disk takes, unless the test chooses another: a write goes to memory, and
// a sync to flash.
var usualDisk = disk.Latency{Write: 20 * time.Microsecond, Sync: time.Millisecond}

// luck returns the key of what a case may have drawn anew while its plan stays.
func (w *World) luck(name string) prng.Key {
	key := w.key.Name(name)
	if w.input.Luck != 0 {
		key = key.Num(w.input.Luck)
	}
	return key
}

// redraw returns what tells the network from which step on a case has its future drawn anew; nil if
// it has not.
func (w *World) redraw() func() uint64 {
	if w.input.Redraw == 0 {
		return nil
	}
	return func() uint64 {
		if m, ok := kernel.Now(); ok && m.Step >= w.input.RedrawFrom {
			return w.input.Redraw
		}
		return 0
	}
}

// stamp fills in what the kernel knows of an event.
func (w *World) stamp(e *trace.Event) {
	m, ok := kernel.Now()
	if !ok {
		return
	}
	e.Step = m.Step
	e.At = kernel.Since(w.nodes.Start)
	e.Goroutine = m.Goroutine
	if e.Node == "" {
		e.Node, e.Incarnation = w.nodes.Owner(m.Group)
	} else {
		e.Incarnation = w.nodes.Incarnation(e.Node)
	}
	w.recorder.Place(e)
	w.injector.See(e)
	w.breakFrom(e)
	w.halt.mark(w)
	if w.unwanted != nil && w.unwanted.Load() {
		kernel.Stop()
	}
}

func (w *World) now() time.Duration { return w.Now().Sub(w.nodes.Start) }

// Handle implements [api.World].
func (w *World) Handle() any { return w.handle }

// Injector returns what injects the world's faults.
func (w *World) Injector() *faults.Injector { return w.injector }

// Seed implements [api.World]. A twin with other random bytes shows another one, since ids may be made of it.
func (w *World) Seed() uint64 { return w.input.Seed ^ saltOf(w.serial.beginningTwin()) }

// Now implements [api.World].
func (w *World) Now() time.Time { return kernel.WorldTime() }

// Elapsed implements [api.World].
func (w *World) Elapsed() time.Duration { return w.Now().Sub(w.nodes.Start) }

// Net implements [api.World].
func (w *World) Net() *simnet.Network { return w.nodes.Net }

// SetDisks implements [api.World].
func (w *World) SetDisks(o disk.Options) {
	if err := o.Validate(); err != nil {
		w.misused("SetDisks: %v", err)
	}
	if o.Seed != 0 || o.Now != nil {
		w.misused("SetDisks: Options.Seed and Options.Now have no effect in a world, so take them out")
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.disks = &o
}

// Rand implements [api.World].
func (w *World) Rand(name string) *rand.Rand {
	key := w.key.Name("rand").Name(name)
	if salt := saltOf(w.serial.beginningTwin()); salt != 0 {
		key = key.Num(salt)
	}
	return rand.New(key.Stream())
}

// Run implements [api.World].
func (w *World) Run(d time.Duration) {
	if in := &w.input; in.Haste.Part > 1 && w.nodes.Weather().Healed && in.EndsBy(w.now()) {
		d = in.Haste.Shorten(d)
	}
	if left := w.input.Haste.Calm - w.now(); left > 0 {
		d = min(d, left)
	}
	w.injector.TestWaits(d)
	kernel.Sleep(d)
	w.databases.awaitFailover()
	w.renewClients()
}

// renewClients ends the context of the clients so far and makes one for those to come.
func (w *World) renewClients() {
	ctx, stop := context.WithCancel(context.Background())
	w.mu.Lock()
	w.clients.context, stop, w.clients.stop = ctx, w.clients.stop, stop
	w.mu.Unlock()
	if stop != nil {
		stop()
	}
}

// Eventually implements [api.World].
func (w *World) Eventually(within time.Duration, name string, f func() error) {
	began := w.Now()
	patience := w.input.Haste.Patience(name, within)
	endTimeout := w.injector.TestTimeout(patience)
	defer endTimeout()
	waited := w.databases.stopwatch()
	limit := cmp.Or(2*max(within, 0), time.Second)
	pause := max(within/100, 1)
	at := place.Caller()
	var blocked *time.Timer
	kernel.Unmarked(0, func() {
		w.mu.Lock() // the timer's function reads the variable
		defer w.mu.Unlock()
		blocked = kernel.AfterFunc(limit, func() {
			if left := limit - waited(); left > 0 {
				_, outage, _ := w.databases.downtime()
				w.mu.Lock()
				defer w.mu.Unlock()
				blocked.Reset(left + outage)
				return
			}
			w.failToCome(name, fmt.Sprintf("did not come true within %v, "+
				"and its function had still not returned after another %[1]v", within), nil, within, at)
			w.endAtFailure()
		})
	})
	defer kernel.Unmarked(0, func() { blocked.Stop() })
	defer countAs("eventually " + name)()
	for wasFalse := false; ; wasFalse = true {
		err := f()
		if err == nil {
			w.log.Add(trace.PropertyHeld, "", name)
			w.progress.recovered(name, wasFalse, began, pause)
			return
		}
		if waited() >= patience {
			if !w.failToCome(name, fmt.Sprintf("did not come true within %v", within), err, patience, at) {
				w.endAtFailure()
			}
			return
		}
		_, outage, _ := w.databases.downtime()
		kernel.Sleep(max(pause, min(outage, time.Second)))
	}
}

// Log implements [api.World].
func (w *World) Log(args ...any) {
	w.masking.notePrinted(args...)
	w.logAsTest(strings.TrimSuffix(fmt.Sprintln(args...), "\n"))
}

// Logf implements [api.World].
func (w *World) Logf(format string, args ...any) {
	w.masking.notePrinted(args...)
	w.logAsTest(fmt.Sprintf(format, args...))
}

// maxLines bounds what a report shows; older lines are dropped.
const maxLines = 1000

func (w *World) addLine(text string) {
	if w.over.Load() {
		w.afterwards(text)
		return
	}
	w.log.Add(trace.LogLine, "", text)
	w.keepLine(text)
}

// logAsTest is addLine for the methods of a test, which a goroutine must not call once that has completed.
func (w *World) logAsTest(text string) {
	w.printLine(text)
	if w.over.Load() {
		return
	}
	m, _ := kernel.Now()
	w.mu.Lock()
	completed := w.completed
	w.mu.Unlock()
	if completed && m.Group == 0 && m.Goroutine > 1 {
		panic("a goroutine logs after " + w.outer.Name() + " has completed: " + text) // as in package testing
	}
}

// keepLine adds a line to the log of a report. Unlike addLine it makes no event, so it changes no hash.
func (w *World) keepLine(text string) {
	m, _ := kernel.Now()
	who, _ := w.nodes.Owner(m.Group)
	if who == "" {
		who = "-"
	}
	line := fmt.Sprintf("%12v %s: %s", m.At.Sub(w.nodes.Start), who, text)
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.lines) == maxLines {
		w.lines = append(w.lines[:0], w.lines[maxLines/2:]...)
	}
	w.lines = append(w.lines, line)
}

// afterwards tells the test outside what somebody says who has kept a world that is over.
func (w *World) afterwards(text string) {
	at := place.Caller()
	fmt.Fprintf(w.outer.Output(), "%s:%d: %s\n", at.File, at.Line, text)
}

// Name implements [api.World].
func (w *World) Name() string { return w.outer.Name() }

// Failed implements [api.World].
func (w *World) Failed() bool {
	w.accepted.noteAcceptedHere() // FailNow may follow
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failure != nil || w.accepted.occurred
}

// Error implements [api.World].
func (w *World) Error(args ...any) {
	w.failCheck(strings.TrimSuffix(fmt.Sprintln(args...), "\n"), nil, args...)
}

// Errorf implements [api.World].
func (w *World) Errorf(format string, args ...any) {
	w.failCheck(fmt.Sprintf(format, args...), nil, args...)
}

// Fatal implements [api.World].
func (w *World) Fatal(args ...any) {
	w.Error(args...)
	w.FailNow()
}

// Fatalf implements [api.World].
func (w *World) Fatalf(format string, args ...any) {
	w.Errorf(format, args...)
	w.FailNow()
}

// FailNow implements [api.World].
func (w *World) FailNow() {
	if w.over.Load() {
		w.outer.FailNow()
	}
	if !w.accepted.repeatsFailure() {
		w.failCheck(failNowCalled, nil)
	}
	w.endAtFailure()
}

// A failure is one that is still in its world, with what is needed to complete it when the world has ended.
type failure struct {
	results.Failure

	args     []any    // of which the user's code has made the message
	differs  string   // what differs from a serial order, without values
	gist     string   // the message without its data
	ours     string   // the beginning of the message, which names no value
	named    []string // the values in that data
	file     string   // of the site, if the signature needs its line
	goesOn   bool     // see results.Waiver.GoesOn
	problem  trace.Problem
	stack    []byte // of a panic
	caller   string // see place.CallerOfPanic
	asserted place.Assertion
	logged   string // just before an assertion that has no message

	returned    bool // a node's function has returned an error
	ofInvariant bool // see isAfterTheEnd
}

func (w *World) fail(property, message string, stack []byte) {
	w.failWith(&failure{
		Failure: results.Failure{Property: property, Message: unlabelled(message), Site: place.Caller()},
		stack:   stack,
	})
}

// failWith records a failure, with where in the run it is, unless there is one already.
func (w *World) failWith(f *failure) {
	if w.over.Load() { // nobody would hear of it
		w.afterwards(f.Message)
		w.outer.Fail()
		return
	}
	if w.idle.isAfterTheEnd(f) {
		return
	}
	f.Refusal = f.Refusal || w.passesOnRefusal(f.Message, kernel.Panics())
	if f.args != nil {
		w.accepted.dropAccepted(f)
		f.problem = problemIn(f.args...)
	}
	w.serial.describeAnomaly(f)
	w.noteGist(f)
	if w.accepted.accepts(f) {
		w.accepted.noteAcceptedHere()
		w.log.Add(trace.LogLine, "", "accepted: "+(&results.Failure{Property: f.Property, Message: f.Message}).Title())
		return
	}
	w.recorder.NoteEnd()
	w.halt.failing(w, f)
	w.log.Add(trace.PropertyFail, "", cmp.Or(f.Property, f.Message), trace.Text("message", f.Message))
	m, _ := kernel.Now()
	if f.Node == "" {
		f.Node, _ = w.nodes.Owner(m.Group)
	}
	f.Step, f.At = m.Step, m.At.Sub(w.nodes.Start)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failure = cmp.Or(w.failure, f)
}

// guard runs f and turns a panic of it into the world's failure, which ends the world. It reports
// whether f returned, as opposed to having called runtime.Goexit.
func (w *World) guard(what string, f func()) (returned bool) {
	defer func() {
		if r := recover(); r != nil {
			w.panicIn(what, r)
		}
	}()
	f()
	return true
}
