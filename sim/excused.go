package sim

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/machine/goproc"
	"github.com/terrella-go/terrella/internal/worker"
)

// To exit is often the right answer to a failing disk, so such an exit fails no world. But a bug in the handling
// of that error often ends in a panic soon afterwards. So a panic is excused only if it is about the error.

const (
	// superviseAfter is how long a process is down that gave up because of its disk.
	superviseAfter = time.Second
	// giveUpWithin is how long after an error of its disk a process may exit without naming that error. A process
	// that is asked to stop has as long.
	giveUpWithin = stopGrace
	// checkWithin is how long after a read of damaged data a panic counts as the check of that data.
	checkWithin = time.Second
)

// A diskHarm is what faults of its disk have done to a node's process.
type diskHarm struct {
	hooks.DiskHarm
	node *Node
}

// diskHarm returns what faults of a plan or a storm have done to the present process. What a test injects by
// itself is its own business.
func (n *Node) diskHarm() (h diskHarm) {
	w := n.world
	nodes := w.dir.all()
	w.dir.mu.Lock()
	// Any node counts, since disks may be swapped.
	planned := slices.ContainsFunc(nodes, func(n *Node) bool { return n.faults.disk })
	d, p := n.disk, n.process
	w.dir.mu.Unlock()
	h.node = n
	if planned && d != nil {
		for _, g := range n.groupsOfProcess(p) {
			h.Add(hooks.DiskHarmOf(d, g))
		}
	}
	return h
}

// within reports whether the process has run for at most so long since a time.
func (h diskHarm) within(limit time.Duration, t time.Time) bool {
	h.node.world.dir.mu.Lock()
	thawed := h.node.faults.thawed
	h.node.world.dir.mu.Unlock()
	since := kernel.WorldTime().Sub(t)
	if !thawed.from.Before(t) { // a pause does not count
		since -= thawed.to.Sub(thawed.from)
	}
	return !t.IsZero() && since <= limit
}

// isIn reports whether a value wraps or quotes one of the errors. Libraries keep such an error, and return
// it from a later call.
func (h diskHarm) isIn(value any) bool {
	err, _ := value.(error)
	text := fmt.Sprint(value)
	return slices.ContainsFunc(h.Errnos, func(errno syscall.Errno) bool {
		return errors.Is(err, errno) || strings.Contains(text, errno.Error())
	})
}

// blamesDisk reports whether a fault of its disk explains that the node's process ends with an error. Panics
// has the values with which it has panicked, if any.
func (n *Node) blamesDisk(err error, panics ...any) bool {
	h := n.diskHarm()
	if !h.Any() || slices.ContainsFunc(panics, isMistake) {
		return false
	}
	said, saidAt := n.present().system.Said()
	var message string
	if len(panics) > 0 {
		message = fmt.Sprint(panics[0])
		if crash, ok := panics[0].(goproc.Crash); ok { // a program with C has printed the panic's stack since
			said = crash.Logged
			message, _, _ = strings.Cut(crash.Report, "\n")
		}
	}
	saidIt := h.isIn(said) && h.within(giveUpWithin, saidAt)
	if len(panics) == 0 || n.isServer() { // the panics of a server that Terrella supplies are not the user's to fix
		return h.within(giveUpWithin, h.Failed) || h.within(giveUpWithin, h.Damaged) || h.isIn(err) || saidIt
	}
	// A structured logger writes the error in a field of its line, and then panics with the message alone.
	message = strings.TrimSpace(message)
	logged := saidIt && message != "" && strings.Contains(said, message)
	return h.isIn(panics[0]) || logged || h.within(checkWithin, h.Damaged)
}

// isMistake reports whether the value of a panic stands for a bug whatever has led to it, as a nil pointer does.
func isMistake(value any) bool {
	_, is := value.(runtime.Error)
	crash, _ := value.(goproc.Crash)
	return is || crash.Mistake
}

func (n *Node) isServer() bool { return n.container != nil && n.container.Server }

// gaveUp reports whether a process that ends with an error has given up because of its disk. It is then
// started again, as an init system does, until it stays.
func (n *Node) gaveUp(err error, panics ...any) bool {
	w, excused := n.world, n.blamesDisk(err, panics...)
	var incarnation int
	n.changeFaults(func(s *faultState) { s.gaveUp, incarnation = excused, n.incarnation })
	if !excused {
		return false
	}
	n.noteExcused()
	w.Logf("node %s gives up: %v", n.name, err)
	healed := w.injector.Healed()
	w.system.Go(n.key.Name("supervisor").Num(uint64(incarnation)), func() {
		if !faults.Wait(superviseAfter, healed) {
			return // Heal has started it
		}
		again := false
		n.changeFaults(func(s *faultState) {
			again = n.incarnation == incarnation && s.gaveUp && s.holds == 0 && !n.process.ending
		})
		if again {
			n.comeBack()
		}
	})
	return true
}

// noteExcused counts the end of the current process, so that a test which passes can say what it has let pass.
func (n *Node) noteExcused() {
	exit := worker.Exit{Where: "node " + n.name, Server: n.isServer(), Times: 1}
	stack := n.exitStack()
	stack.Frames = slices.DeleteFunc(slices.Clone(stack.Frames), func(f kernel.Frame) bool {
		return f != kernel.DeferredFrame && source.Standard(f.Func, source.TestPackage()) // such as log.Panic
	})
	if site := panicSite(stack); site.File != "" && !exit.Server {
		exit.Where = fmt.Sprintf("%s:%d", site.File, site.Line)
	}
	n.world.mu.Lock()
	defer n.world.mu.Unlock()
	n.world.excused.Add(exit)
}
