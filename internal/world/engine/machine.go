package engine

import (
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/node"
	simnet "github.com/terrella-go/terrella/net"
)

// A nodeWorld is a world as its nodes and containers see it. Their packages document its methods.
type nodeWorld struct{ *World }

var _ container.World = nodeWorld{}

func (w nodeWorld) Note(line string)                   { w.keepLine(line) }
func (w nodeWorld) Print(line string)                  { w.addLine(line) }
func (w nodeWorld) Misused(format string, args ...any) { w.misused(format, args...) }
func (w nodeWorld) Guard(what string, f func())        { w.guard(what, f) }
func (w nodeWorld) Initialize(packages ...string)      { w.initialize(packages...) }
func (w nodeWorld) AddSettings(settings ...string)     { w.masking.addSettings(settings...) }
func (w nodeWorld) Refuse(reason string)               { w.refuse(reason) }
func (w nodeWorld) WhenIdle(f func())                  { w.idle.whenIdle(f) }

func (nodeWorld) StatesProblem(err error) bool { return problemIn(err).Wrong != "" }

func (w nodeWorld) Fail(f results.Failure, returned error, stack []byte) {
	if returned != nil {
		f.Message = unlabelled(f.Message)
	}
	if f.Node != "" {
		w.recorder.NotReady(w.nodes.Named(f.Node))
	}
	w.failWith(&failure{Failure: f, args: []any{returned}, stack: stack, returned: returned != nil})
	w.endAtFailure()
}

func (w nodeWorld) ConnectMachine(n *node.Node, m *machine.Machine) {
	m.Trusted, m.Print, m.Aim, m.Failed = w.trusted, w.printLine, w.aim, w.recorder.FailedCalls()
	m.MayLookFor, m.Supervisor = w.integration.mayLookFor, w.real.supervisor(n)
	w.recorder.WatchStart(n)
	if w.config.FailOnRecover {
		m.Print = func(line string) { w.printLine(line); w.recoveries.refuseRecovery(n) }
	} else if w.config.suite != nil {
		m.Print = func(line string) {
			w.addLine(line)
			if w.suite.first != "" { // before that, the test may cause panics on purpose
				w.recoveries.refuseRecovery(n)
			}
		}
	}
}

func (w nodeWorld) DiskOptions() (o disk.Options, chosen bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.disks != nil:
		return *w.disks, true
	case w.serial.beginningTwin().Slow:
		o.Latency = disk.Latency{Sync: serial.SlowCall}
	case !w.config.ExactTime:
		o.Latency = usualDisk
	}
	return o, false
}

func (w nodeWorld) DiskHooks() hooks.DiskConfig {
	return hooks.DiskConfig{
		Log: w.log, Weak: w.weakDisk(), Aim: w.aim, Changes: w.halt.marker(w.World),
		Writes: w.databases.noteWrite,
	}
}

// testsMachine returns the machine of the test's function, which has the real machine's files and a
// simulated network. Nodes reach its servers by the name "test", and on 127.0.0.1 as well: there a test has
// its httptest.Server, whose URL it gives to the program under test.
func (w *World) testsMachine() *machine.Machine {
	return &machine.Machine{
		Name: "test",
		Join: func() *simnet.Host {
			host, err := w.nodes.Net.AddHost("test")
			if err != nil {
				w.misused("the test's function uses the network, on a machine called \"test\": %v", err)
			}
			hooks.OfHost(host).Share()
			return host
		},
		Print:  w.addLine,
		Failed: w.recorder.FailedCalls(),
	}
}

// releaseMachines is called when the world has ended, which may be before a machine was made.
func (w *World) releaseMachines() {
	if w.machine != nil {
		w.machine.Release()
	}
	for _, n := range w.nodes.All() {
		if n.Machine != nil {
			n.Machine.Release()
		}
	}
}

// initialize gives the variables of the current process their first values. The log names those for
// which the test has others.
func (w *World) initialize(packages ...string) {
	for _, name := range kernel.Initialize(packages...) {
		w.keepLine("terrella: " + name + " has its first value in this process, not the test's, because the program changes it, too. " +
			"Set it where the process begins.")
	}
}

// aim is the [site.Aim] of the world's disks and sockets. Only the calls of nodes count.
func (w *World) aim(c site.Call) (start, end func()) {
	w.databases.noteResponse(&c)
	w.databases.noteRequest(&c)
	w.suite.noteSuiteCall(&c)
	w.stores.noteCall(&c)
	if c.Kind == site.Open && strings.HasSuffix(c.File, ".go") {
		w.serial.readsSource = true
	}
	if start, end = w.watchDeploy(&c); start != nil || end != nil {
		return start, end
	}
	if !w.injector.WatchesCalls() {
		return nil, nil
	}
	return w.reach(c)
}

// printLine is addLine for the output of a program.
func (w *World) printLine(text string) {
	if w.addLine(text); !w.over.Load() {
		w.noteLogSite()
		w.remark(site.Log)
	}
}

// remark lets faults begin where a node has logged a line, or has reached a check.
func (w *World) remark(kind string) {
	if !w.injector.WatchesRemarks() {
		return
	}
	start, end := w.reach(site.Call{Kind: kind})
	for _, edge := range []func(){start, end} {
		if edge != nil {
			edge()
		}
	}
}

func (w *World) reach(c site.Call) (start, end func()) {
	if w.halt.hasBegun() {
		return nil, nil
	}
	m, _ := kernel.Now()
	node, incarnation := w.nodes.Owner(m.Group)
	if node == "" {
		return nil, nil
	}
	return w.injector.Reach(c, faults.Caller{Node: node, Incarnation: incarnation, Group: m.Group})
}
