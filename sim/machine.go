package sim

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/machine"
	"github.com/terrella-go/terrella/internal/machine/goproc"
	"github.com/terrella-go/terrella/internal/mutants"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/trace"
	simnet "github.com/terrella-go/terrella/net"
)

// newMachine returns what programs see of a node through packages os, net and syscall.
func (w *World) newMachine(n *Node) *machine.Machine {
	var sends func()
	if mutants.Spare() != nil {
		sends = func() { hooks.Sends(n.simDisk()) }
	}
	print := w.addLine
	if w.failOnRecover {
		print = func(line string) { w.addLine(line); n.refuseRecovery() }
	}
	if c := n.container; c != nil && c.Printed != nil {
		add := print
		print = func(line string) { add(line); c.Printed(line) }
	}
	return &machine.Machine{
		Name:      n.name,
		Host:      n.host,
		Disk:      n.simDisk,
		Number:    len(w.dir.all()),
		Seed:      n.key.Name("boot").Uint64(),
		Clock:     func() (monotonic, stopped time.Duration) { return hooks.ReadClock(n.clock) },
		Variables: goproc.Variables(os.Environ()),
		Trusted:   w.trusted,
		Print:     print,
		Exit:      n.exit,
		Sends:     sends,
		Aim:       w.aim,
		Failed:    w.failedCalls(),

		MayLookFor: w.mayLookFor,
		Supervisor: w.supervisor(n),
	}
}

// testsMachine returns the machine of the test's function, which has the real machine's files and a
// simulated network. Nodes reach its servers by the name "test", and on 127.0.0.1 as well: there a test has
// its httptest.Server, whose URL it gives to the program under test.
func (w *World) testsMachine() *machine.Machine {
	return &machine.Machine{
		Name: "test",
		Join: func() *simnet.Host {
			host, err := w.net.AddHost("test")
			if err != nil {
				w.misused("the test's function uses the network, on a machine called \"test\": %v", err)
			}
			hooks.Share(host)
			return host
		},
		Print:  w.addLine,
		Failed: w.failedCalls(),
	}
}

// losePower is a power failure, also of a machine whose process is already down.
func (n *Node) losePower() {
	if wasOn := n.machine.PowerOff(); wasOn && n.status() == crashed {
		n.world.log.Add(trace.Crash, n.name, n.name, trace.Text("how", "power failure"))
		n.host.Crash()
		if d := n.swapDisk(nil); d != nil {
			n.swapDisk(d.Crash())
		}
	}
	n.goDown("power failure", (*simnet.Host).Crash, (*disk.Disk).Crash)
}

// initialize gives the variables of the current process their first values. The log names those for
// which the test has others.
func (w *World) initialize(packages ...string) {
	for _, name := range kernel.Initialize(packages...) {
		w.keepLine("terrella: " + name + " has its first value in this process, not the test's, because the program changes it, too. " +
			"Set it where the process begins.")
	}
}

// exit is called by a process that ends itself: by os.Exit, or by a signal, which is the reason then.
// It does not return.
func (n *Node) exit(code int, reason string) {
	err := fmt.Errorf("its process ended with exit code %d", code)
	if reason != "" {
		err = fmt.Errorf("its process ended by the signal %q, which it sent to itself", reason)
	}
	if values := kernel.Panics(); len(values) > 0 {
		err = fmt.Errorf("%w, after a panic: %s", err, panicText(values))
	}
	n.processEnded(exitError{err, code}, code == 0 || reason != "" && n.present().ending)
}

// processEnded is called by the node's process at its end. Unless that is expected, err says what is wrong
// with it. It does not return.
func (n *Node) processEnded(err error, expected bool) {
	w, p := n.world, n.present()
	n.noteEnd(err, expected)
	n.noteStopCode(exitCode(err, expected))
	switch {
	case n.goesOn(err, expected), expected:
	case !(n.neverPanics() && len(kernel.Panics()) > 0) && n.gaveUp(err, kernel.Panics()...):
	case p.ending && len(kernel.Panics()) == 0:
		w.Logf("node %s was asked to stop: %v", n.name, err)
	case w.panicIsCrash:
		w.Logf("node %s: %v", n.name, err)
		n.goDown("exit", (*simnet.Host).Kill, (*disk.Disk).CrashProcess)
	case errors.As(err, new(*goproc.EndError)): // no goroutine has a part in it
		w.failWith(&failure{message: fmt.Sprintf("node %s: %v", n.name, err), ended: plan.ByPanic})
		kernel.Stop()
	case n.container != nil && len(kernel.Panics()) == 0:
		n.failAtExit("", fmt.Sprintf("node %s: %v, and it has no restart policy%s", n.name, err, p.system.LastWords()))
	default:
		n.failAtExit("", fmt.Sprintf("node %s: %v", n.name, err))
	}
	n.cleanUpAfter(p)
}

// endByPanic ends the current process for a panic that is no failure of the world. As under Docker, a restart
// policy then starts it again, and a health check that panics has only failed. It does not return.
func (n *Node) endByPanic(values []any) {
	if n.world.panicIsCrash {
		err := fmt.Errorf("its process ended by a panic: %s", panicText(values))
		n.endIfSidecar(err)
		n.noteEnd(err, false)
		if p := n.present(); n.goesOn(err, false) {
			n.cleanUpAfter(p)
		}
	}
	n.goDown("panic", (*simnet.Host).Kill, (*disk.Disk).CrashProcess)
}

// cleanUpAfter does what a kernel does when the current process has ended. It does not return.
func (n *Node) cleanUpAfter(p handle) {
	if c := n.container; c != nil && !c.between {
		n.hideNames()
	}
	endOwn := n.endSidecars()
	n.world.log.Add(trace.Exit, n.name, n.name)
	if n.become(exited) == running {
		close(p.exited)
	}
	p.system.End()
	n.host.Kill()
	if d := n.swapDisk(nil); d != nil {
		n.swapDisk(d.CrashProcess())
	}
	n.end(p)
	endOwn()
}

// failAtExit ends the world for the end of the current process.
func (n *Node) failAtExit(property, message string) {
	w, stack := n.world, n.exitStack()
	w.failWith(&failure{
		property: property, message: message + n.advice(),
		stack: []byte(formatStack(w, stack)), site: panicSite(stack), ended: plan.ByPanic,
	})
	kernel.Stop()
}
