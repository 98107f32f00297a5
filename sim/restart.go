package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// A RestartPolicy says when a process that has ended by itself starts again. The first pause is 100 ms. It
// doubles up to a minute, and begins anew after a process has run for ten seconds, as with Docker.
//
// A panic fails the world under each policy, unless [Config.PanicIsCrash] is set: then it counts as an exit code
// other than 0. A crash loop always fails the world. That is a process that keeps failing for a minute after
// [World.Heal].
type RestartPolicy uint8

const (
	RestartNever     = RestartPolicy(control.RestartNever)     // an exit code other than 0 fails the world
	RestartOnFailure = RestartPolicy(control.RestartOnFailure) // after an exit code other than 0
	RestartAlways    = RestartPolicy(control.RestartAlways)    // after each exit
)

const (
	firstPause, longestPause = 100 * time.Millisecond, time.Minute
	steadyAfter              = 10 * time.Second // a process that has run so long has started well

	loopExits, loopLasts = 3, time.Minute // so many failures over so long a time are a crash loop
)

// restarts is what a restart policy remembers.
type restarts struct {
	began time.Time     // the present process
	pause time.Duration // before it
	count int           // restarts by the policy since the last by a fault or the test

	exits     int       // failures in a row in a healed world
	firstExit time.Time // of these
}

// tolerates reports whether the node's present step may fail.
func (n *Node) tolerates() bool {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	c := n.container
	if c == nil {
		return false
	}
	return c.Restart != control.RestartNever || c.Ended != nil || n.step.Until ||
		n.step.MayFail && c.step < len(c.Steps)-1
}

// neverPanics reports whether a panic on the node is a failure even if its disk has failed.
func (n *Node) neverPanics() bool {
	return n.container != nil && n.container.Restart != control.RestartNever && !n.container.Server
}

// goesOn is called when the node's process has ended by itself, with err or with success. It arranges
// what its container does next, and reports whether the world goes on.
func (n *Node) goesOn(err error, success bool) bool {
	c := n.container
	if c == nil || n.present().ending {
		return false
	}
	if !success && (!n.tolerates() || len(kernel.Panics()) > 0 && !n.world.panicIsCrash) {
		return false
	}
	var step int
	var last, staysDown bool
	said := n.lastWords()
	n.changeFaults(func(*faultState) {
		step, last = c.step, c.step >= len(c.Steps)-1
		c.said, c.succeeded = said, c.succeeded || success && last
		staysDown = c.Restart == control.RestartNever || c.MaxRestarts > 0 && c.restarts.count >= c.MaxRestarts
		c.between = !success && n.step.Until || !last && (success || n.step.MayFail)
	})
	switch {
	case !success && n.step.Until:
		n.startStepAfter(time.Second, step)
	case !last && (success || n.step.MayFail):
		n.startStepAfter(0, step+1)
	case success && c.Restart != control.RestartAlways, c.Ended != nil && staysDown:
		n.changeFaults(func(*faultState) { c.finished, c.restarts = !c.endless, restarts{} })
		if c.Ended != nil {
			c.Ended(exitCode(err, success))
		}
	default:
		n.restartByPolicy(err, success)
	}
	return true
}

// An exitError is the end of a Go program that has called os.Exit.
type exitError struct {
	error
	code int
}

func (e exitError) Unwrap() error { return e.error }
func (e exitError) ExitCode() int { return e.code }

// noteStopCode keeps the exit code of a container's process that was asked to stop. The first one holds.
func (n *Node) noteStopCode(code int) {
	kernel.Unmarked(0, func() {
		n.changeFaults(func(*faultState) {
			if c := n.container; c != nil && n.process.ending && c.stopCode == 0 {
				c.stopCode = code
			}
		})
	})
}

// exitCode returns that of a process that has ended with an error, or with success.
func exitCode(err error, success bool) int {
	var exit interface{ ExitCode() int }
	switch {
	case success:
		return 0
	case errors.As(err, &exit) && exit.ExitCode() > 0:
		return exit.ExitCode()
	}
	return 1
}

// restartByPolicy starts the container again after a pause, unless it fails too often.
func (n *Node) restartByPolicy(err error, success bool) {
	w, c, now := n.world, n.container, kernel.WorldTime()
	calm := w.calm()
	var r restarts
	n.changeFaults(func(s *faultState) {
		r = c.restarts
		ran := now.Sub(r.began)
		if r.pause = min(2*r.pause, longestPause); r.pause == 0 || ran >= steadyAfter {
			r.pause = firstPause
		}
		if success || !calm || ran >= loopLasts {
			r.exits = 0
		}
		if !success && calm {
			if r.exits++; r.exits == 1 {
				r.firstExit = now
			}
		}
		r.count++
		c.restarts, s.gaveUp = r, true
	})
	why := "its process has ended"
	if !success {
		why = err.Error()
	}
	said := n.lastWords()
	if strings.Contains(why, said) { // the error of a real program has them already
		said = ""
	}
	switch {
	case r.exits >= loopExits && now.Sub(r.firstExit) >= loopLasts:
		n.failAtExit("crash loop", fmt.Sprintf("node %s has failed %d times in %v after healing: %s%s",
			n.name, r.exits, now.Sub(r.firstExit).Round(time.Second), why, said))
	case c.MaxRestarts > 0 && r.count > c.MaxRestarts:
		n.failAtExit("crash loop", fmt.Sprintf("node %s stays down after %d restarts, as its policy says: %s%s",
			n.name, c.MaxRestarts, why, said))
	}
	w.Logf("node %s: %s; it starts again in %v", n.name, why, r.pause)
	n.startStepAfter(r.pause, 0)
}

// startStepAfter runs a step in a new process, unless a fault or the test acts on the node before.
func (n *Node) startStepAfter(pause time.Duration, step int) {
	ended, incarnation := n.present(), n.Incarnation()
	n.world.system.Go(n.key.Name("next step").Num(uint64(incarnation)), func() {
		<-ended.killed
		kernel.Sleep(pause)
		again := false
		n.changeFaults(func(*faultState) {
			if again = n.incarnation == incarnation && n.state == exited && !n.process.ending; again {
				n.incarnation++
				n.container.next = step
			}
		})
		if again {
			n.wake()
			n.start(trace.Restart)
		}
	})
}

// calm reports whether the world was healed, and nothing has been done to it since.
func (w *World) calm() bool {
	w.mu.Lock()
	healed := w.healed
	w.mu.Unlock()
	return healed && w.allAreUp()
}

// allAreUp reports whether no fault, and no call of the test, keeps a node down or paused.
func (w *World) allAreUp() bool {
	nodes := w.dir.all()
	w.dir.mu.Lock()
	defer w.dir.mu.Unlock()
	return !slices.ContainsFunc(nodes, func(n *Node) bool {
		return !n.client && (n.state == crashed || n.paused)
	})
}

// awaitLoops is called at the end of the test. In a healed world, a node that has been failing gets the time to
// start well, or to show that it is in a crash loop.
func (w *World) awaitLoops() {
	if !w.calm() {
		return
	}
	deadline := w.Now().Add(deployWithin)
	for _, n := range w.dir.all() {
		for n.container != nil {
			var r restarts
			var up bool
			n.changeFaults(func(*faultState) { r, up = n.container.restarts, n.state == running })
			failing := r.exits >= loopExits && !(up && kernel.Since(r.began) >= steadyAfter)
			h, suspect := n.suspect() // also by what it did before the world was healed
			if !failing && !(suspect && h.failed && w.Now().Before(deadline)) || !w.calm() {
				break
			}
			kernel.Sleep(time.Second)
		}
	}
}
