package engine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	"github.com/terrella-go/terrella/internal/world/node"
)

// Exec implements [api.World].
func (w *World) Exec(name, program string, args ...string) api.Node {
	if program == "" {
		w.misused("Exec of node %q names no program", name)
	}
	if program == ownProgram {
		program, _ = os.Executable() // after an error it is not found
	}
	args = slices.Clone(args)
	w.masking.addSettings(control.CommandLine(append([]string{program}, args...)))
	handle := w.addNode(node.Options{Name: name, Installing: true})
	n := handle.node
	handle.start(node.Launch{Boot: func(ctx context.Context) error {
		first := n.IsInstalling()
		if first {
			w.idle.whenIdle(func() {})
			n.EndInstalling()
		}
		err := n.Process().System.Run(ctx, program, args)
		var end *goproc.EndError
		switch {
		case err == nil:
			n.Ended(nil, true)
		case first && errors.Is(err, installed.ErrMissing): // later a fault may have taken it from the disk
			w.refuse(fmt.Sprintf("sim: node %s: %v", name, err))
		case errors.As(err, &end):
			n.Ended(err, end.BySignal && n.Process().Ending)
		}
		return err
	}})
	return handle
}

// supervisor returns how the real programs of a node are watched.
func (r *realPrograms) supervisor(n *node.Node) machine.Supervisor {
	return machine.Supervisor{
		Watchdog: max(r.w.config.Watchdog, 0),
		Preempt:  r.w.config.Preempt,
		Fail: func(property, message, place string) {
			r.w.failWith(&failure{
				Failure: results.Failure{
					Property: property, Message: fmt.Sprintf("node %s: %s", n.Name, message), Ended: plan.ByLimit,
					Machine: true, Refusal: strings.Contains(message, refusalMark),
				},
				stack: []byte(place),
			})
			kernel.Stop()
		},
		Called:    func(c machine.RealCall) { r.noteCall(n, c) },
		Runs:      r.noteInstalled,
		Generates: func(processor string) { r.noteProcessor(n, processor) },
		Loops:     r.noteLoop,
		Unable:    func(err error) { r.unable = fmt.Sprintf("sim: node %s: %v", n.Name, err) },
	}
}

// noteLoop notes that a real thread has long been waiting in a loop without a system call.
func (r *realPrograms) noteLoop() {
	now := r.w.Elapsed()
	r.w.mu.Lock()
	defer r.w.mu.Unlock()
	r.loopSeen = now
}

// awaitRealLoops is called when the test has returned. If a real thread still waits in a loop, the world goes on
// without faults, until that loop ends or fails it.
func (r *realPrograms) awaitRealLoops() {
	w := r.w
	loops := func() bool {
		now := w.Elapsed()
		w.mu.Lock()
		defer w.mu.Unlock()
		return r.loopSeen > 0 && now-r.loopSeen <= 2*machine.LoopPause
	}
	if !loops() || w.failsTest() {
		return
	}
	w.Heal()
	for deadline := w.Elapsed() + 2*machine.LoopLimit; loops() && w.Elapsed() < deadline; {
		kernel.Sleep(machine.LoopPause)
	}
}
