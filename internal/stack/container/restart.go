package container

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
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

// tolerates reports whether the present step may fail.
func (c *Container) tolerates() (may bool) {
	c.locked(func() {
		may = c.Restart != api.RestartNever || c.OnEnd != nil || c.launched.Until ||
			c.launched.MayFail && c.step < len(c.Steps)-1
	})
	return may
}

// Ended implements [node.Supervisor].
func (c *Container) Ended(err error, success bool) (goesOn bool) {
	c.noteEnd(err, success)
	c.noteStopCode(exitCode(err, success))
	return c.goesOn(err, success)
}

// Restarted implements [node.Supervisor].
func (c *Container) Restarted() { c.locked(func() { c.restarts.count = 0 }) }

// Healed implements [node.Supervisor].
func (c *Container) Healed() { c.locked(func() { c.restarts = restarts{began: c.restarts.began} }) }

// goesOn is called when the node's process has ended by itself, with err or with success. It arranges
// what its container does next, and reports whether the world goes on.
func (c *Container) goesOn(err error, success bool) bool {
	if c.node.Process().Ending {
		return false
	}
	if !success && (!c.tolerates() || len(kernel.Panics()) > 0 && !c.node.PanicIsCrash(kernel.Panics())) {
		return false
	}
	var step int
	var last, staysDown bool
	said := c.LastWords()
	c.locked(func() {
		step, last = c.step, c.step >= len(c.Steps)-1
		c.said, c.succeeded = said, c.succeeded || success && last
		staysDown = c.Restart == api.RestartNever || c.MaxRestarts > 0 && c.restarts.count >= c.MaxRestarts
		c.between = !success && c.launched.Until || !last && (success || c.launched.MayFail)
	})
	switch {
	case !success && c.launched.Until:
		c.startStepAfter(time.Second, step)
	case !last && (success || c.launched.MayFail):
		c.startStepAfter(0, step+1)
	case success && c.Restart != api.RestartAlways, c.OnEnd != nil && staysDown:
		c.locked(func() { c.finished, c.restarts = !c.Endless, restarts{} })
		if c.OnEnd != nil {
			c.OnEnd(exitCode(err, success))
		}
	default:
		c.restartByPolicy(err, success)
	}
	return true
}

// noteStopCode keeps the exit code of a process that was asked to stop. The first one holds.
func (c *Container) noteStopCode(code int) {
	c.locked(func() {
		if c.node.Process().Ending && c.stopCode == 0 {
			c.stopCode = code
		}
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
func (c *Container) restartByPolicy(err error, success bool) {
	now, calm := kernel.WorldTime(), c.runtime.calm()
	var r restarts
	c.locked(func() {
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
		c.restarts = r
	})
	c.node.ExpectRestart()
	why := "its process has ended"
	if !success {
		why = err.Error()
	}
	said := c.LastWords()
	if strings.Contains(why, said) { // the error of a real program has them already
		said = ""
	}
	switch {
	case r.exits >= loopExits && now.Sub(r.firstExit) >= loopLasts:
		c.node.FailAtExit("crash loop", fmt.Sprintf("node %s has failed %d times in %v after healing: %s%s",
			c.Name, r.exits, now.Sub(r.firstExit).Round(time.Second), why, said))
	case c.MaxRestarts > 0 && r.count > c.MaxRestarts:
		c.node.FailAtExit("crash loop", fmt.Sprintf("node %s stays down after %d restarts, as its policy says: %s%s",
			c.Name, c.MaxRestarts, why, said))
	}
	c.runtime.World.Logf("node %s: %s; it starts again in %v", c.Name, why, r.pause)
	c.startStepAfter(r.pause, 0)
}

// startStepAfter runs a step in a new process, unless a fault or the test acts on the node before.
func (c *Container) startStepAfter(pause time.Duration, step int) {
	c.node.StartAgainAfter(pause, func() { c.locked(func() { c.next = step }) })
}

// AwaitLoops is called at the end of the test. In a healed world, a container that has been failing gets the time to
// start well, or to show that it is in a crash loop.
func (r *Runtime) AwaitLoops() {
	if !r.calm() {
		return
	}
	deadline := r.elapsed() + ReadyWithin
	for _, c := range r.All() {
		for {
			var past restarts
			c.locked(func() { past = c.restarts })
			failing := past.exits >= loopExits && !(c.node.Running() && kernel.Since(past.began) >= steadyAfter)
			h, suspect := c.suspect() // also by what it did before the world was healed
			if !failing && !(suspect && h.failed && r.elapsed() < deadline) || !r.calm() {
				break
			}
			kernel.Sleep(time.Second)
		}
	}
}
