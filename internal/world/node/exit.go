package node

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// This file decides what it means that a process ends by itself: a restart, an excuse, or the failure of the world.

// Exit is called by a process that ends itself: by os.Exit, or by a signal, which is the reason then. It does not return.
func (n *Node) Exit(code int, reason string) {
	err := fmt.Errorf("its process ended with exit code %d", code)
	if reason != "" {
		err = fmt.Errorf("its process ended by the signal %q, which it sent to itself", reason)
	}
	if values := kernel.Panics(); len(values) > 0 {
		err = fmt.Errorf("%w, after a panic: %s", err, PanicText(values))
	}
	n.Ended(exitError{err, code}, code == 0 || reason != "" && n.Process().Ending)
}

// An exitError is the end of a Go program that has called os.Exit.
type exitError struct {
	error
	code int
}

func (e exitError) Unwrap() error { return e.error }
func (e exitError) ExitCode() int { return e.code }

// Ended is called by the node's process at its end. Unless that is expected, err says what is wrong with it. It does not
// return.
func (n *Node) Ended(err error, expected bool) {
	w, p := n.cluster.World, n.Process()
	switch {
	case n.Supervisor != nil && n.Supervisor.Ended(err, expected), expected:
	case !(n.PanicsFail && len(kernel.Panics()) > 0) && n.gaveUp(err, kernel.Panics()...):
	case p.Ending && len(kernel.Panics()) == 0:
		w.Logf("node %s was asked to stop: %v", n.Name, err)
	case n.cluster.PanicIsCrash:
		w.Logf("node %s: %v", n.Name, err)
		n.kill("exit")
	case errors.As(err, new(*goproc.EndError)): // no goroutine has a part in it
		w.Fail(results.Failure{Message: fmt.Sprintf("node %s: %v", n.Name, err), Ended: plan.ByPanic}, nil, nil)
	case n.Supervisor != nil && len(kernel.Panics()) == 0:
		n.FailAtExit("", fmt.Sprintf("node %s: %v, and it has no restart policy%s", n.Name, err, p.System.LastWords()))
	default:
		n.FailAtExit("", fmt.Sprintf("node %s: %v", n.Name, err))
	}
	n.cleanUpAfter(p)
}

// Panicked is called by a goroutine of the node that panics with some values and is not recovered. If that is no failure
// of the world, it ends the current process and does not return. As under Docker, a restart policy then starts it again,
// and a health check that panics has only failed.
func (n *Node) Panicked(values []any, message, stack string) {
	c := n.cluster
	isCrash := n.PanicIsCrash(values)
	if excused := !n.PanicsFail && n.gaveUp(errors.New(message), values...); !excused && !isCrash {
		return
	}
	c.World.Logf("%s\n%s", message, stack)
	if isCrash {
		err := fmt.Errorf("its process ended by a panic: %s", PanicText(values))
		if s := n.CurrentSidecar(); s != nil {
			s.end(Ending{machine.Exit{Code: 2}, err})
		}
		if p := n.Process(); n.Supervisor != nil && n.Supervisor.Ended(err, false) {
			n.cleanUpAfter(p)
		}
	}
	n.kill("panic")
}

// PanicIsCrash reports whether a panic of the calling goroutine with some values only ends its process.
func (n *Node) PanicIsCrash(values []any) bool {
	switch {
	case n.cluster.PanicIsCrash:
		return true
	case n.Supervisor == nil, slices.ContainsFunc(values, IsMistake):
		return false
	case !n.Supervisor.StartedTooEarly():
		return false
	}
	n.noteEarlyStart()
	return true
}

// cleanUpAfter does what a kernel does when the current process has ended. It does not return.
func (n *Node) cleanUpAfter(p Process) {
	if n.Supervisor != nil {
		n.Supervisor.Exited()
	}
	endOwn := n.endSidecars()
	n.cluster.Log.Add(trace.Exit, n.Name, n.Name)
	if n.become(Exited) == Running {
		close(p.Exited)
	}
	p.System.End()
	n.Host.Kill()
	n.crashDisk((*disk.Disk).CrashProcess)
	p.kill()
	endOwn()
}

// FailAtExit ends the world for the end of the current process.
func (n *Node) FailAtExit(property, message string) {
	stack := n.exitStack()
	f := results.Failure{Property: property, Message: message + n.Advice(), Site: place.OfPanic(stack),
		Ended: plan.ByPanic}
	n.cluster.World.Fail(f, nil, []byte(n.cluster.FormatStack(stack)))
}

// exitStack returns where the node's service has exited. A script that ends after its Go program has failed only
// passes that on.
func (n *Node) exitStack() kernel.Stack {
	if g := n.LastGuest(); g != nil && g.Exit.Code != 0 && len(g.ExitStack.Frames) > 0 && n.CurrentSidecar() == nil {
		return g.ExitStack
	}
	return kernel.PanicStack()
}

// Advice returns a further line for the message of a process that has given up, or "".
func (n *Node) Advice() (line string) {
	if n.Supervisor != nil {
		kernel.Unmarked(0, func() { line = n.Supervisor.Hint() })
	}
	if line != "" {
		line = "\n" + line
	}
	return line
}

// PanicText says with which values a goroutine has panicked. Who panics again with what was
// recovered says it once.
func PanicText(values []any) string {
	var texts []string
	for _, v := range values {
		texts = append(texts, fmt.Sprint(v))
	}
	return strings.Join(slices.Compact(texts), "; then, in a deferred call: ")
}
