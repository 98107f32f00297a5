package sim

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/machine"
	"github.com/terrella-go/terrella/internal/machine/goproc"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/trace"
)

// Exec adds a machine that runs an installed Linux program, now and after each restart. Its sockets,
// files, clocks, random numbers, threads and children are the world's, and its output is the node's log.
// A name without a slash is looked for on the PATH. It needs linux/amd64; see docs/servers.md.
//
// The program starts when all goroutines next wait. What the test writes to [Node.Disk] until then is
// there, and survives a crash. [Node.Stop] sends SIGTERM. An exit code other than 0 fails the world.
func (w *World) Exec(name, program string, args ...string) *Node {
	if program == "" {
		w.misused("Exec of node %q names no program", name)
	}
	if program == ownProgram {
		program, _ = os.Executable() // after an error it is not found
	}
	args = slices.Clone(args)
	w.addSettings(commandLine(append([]string{program}, args...)))
	n := w.addNode(&Node{name: name, installing: true})
	n.boot = func(ctx context.Context, n *Node) error {
		first := n.isInstalling()
		if first {
			w.whenIdle(func() {})
			n.endInstalling()
		}
		err := n.present().system.Run(ctx, program, args)
		var end *goproc.EndError
		switch {
		case err == nil:
			n.processEnded(nil, true)
		case first && errors.Is(err, installed.ErrMissing): // later a fault may have taken it from the disk
			worldControl{w}.Refuse(fmt.Sprintf("sim: node %s: %v", name, err))
		case errors.As(err, &end):
			n.processEnded(err, end.BySignal && n.present().ending)
		}
		return err
	}
	n.start(trace.Start)
	return n
}

func (n *Node) isInstalling() bool {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	return n.installing
}

// endInstalling makes the node's disk an ordinary one.
func (n *Node) endInstalling() {
	n.world.dir.mu.Lock()
	end := n.installed
	n.installing, n.installed = false, nil
	n.world.dir.mu.Unlock()
	if end != nil {
		end()
	}
}

// supervisor returns how the real programs of a node are watched.
func (w *World) supervisor(n *Node) machine.Supervisor {
	return machine.Supervisor{
		Watchdog: w.watchdog,
		Preempt:  w.preempt,
		Fail: func(property, message, place string) {
			w.failWith(&failure{
				property: property, message: fmt.Sprintf("node %s: %s", n.name, message),
				stack: []byte(place), ended: plan.ByLimit, byMachine: true,
				refusal: strings.Contains(message, refusalMark), // the machine has written all of it
			})
			kernel.Stop()
		},
		Called:    func(c machine.RealCall) { w.noteCall(n, c) },
		Runs:      w.noteInstalled,
		Generates: func(processor string) { w.noteProcessor(n, processor) },
		Loops:     w.noteLoop,
		Unable:    func(err error) { w.unable = fmt.Sprintf("sim: node %s: %v", n.name, err) },
	}
}

// noteLoop notes that a real thread has long been waiting in a loop without a system call.
func (w *World) noteLoop() {
	now := w.Elapsed()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.loopSeen = now
}

// awaitRealLoops is called when the test has returned. If a real thread still waits in a loop, the world goes on
// without faults, until that loop ends or fails it.
func (w *World) awaitRealLoops() {
	loops := func() bool {
		now := w.Elapsed()
		w.mu.Lock()
		defer w.mu.Unlock()
		return w.loopSeen > 0 && now-w.loopSeen <= 2*machine.LoopPause
	}
	if !loops() || w.Failed() {
		return
	}
	w.Heal()
	for deadline := w.Elapsed() + 2*machine.LoopLimit; loops() && w.Elapsed() < deadline; {
		kernel.Sleep(machine.LoopPause)
	}
}
