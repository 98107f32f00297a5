package scenario

import (
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial"
)

// This file has one release overtake the other, or the old one overtake itself.

// takeRaceOfReleases is takeSteps in the middle of a deploy. All nodes end with the new release.
func (c *check) takeRaceOfReleases() {
	c.beginDeploy()
	c.upgrade(c.history.Scenario.Rollout.Upgraded)
	c.noteCatalogs() // a migration may have added a trigger
	c.takeSteps(0)
	c.upgradeAll()
}

// route returns the client that reaches a release until end is called. For "" it is the usual one.
func (r *run) route(to plan.Release, usual int) (client int, end func()) {
	switch {
	case to == "":
		return usual, func() {}
	case r.Servers == 1:
		return usual, r.prefer(to)
	case to == plan.NewRelease: // the first server is the first to be upgraded
		return 0, func() {}
	}
	return 1, func() {}
}

// takeWithHold is take for a script that waits before one of its writes, and has its last request overtake that.
func (f *follower) takeWithHold(steps []serial.Step) (work time.Duration) {
	var overtaking []serial.Step
	if last := len(steps) - 1; steps[last].Start == plan.Overtaking {
		steps, overtaking = steps[:last], steps[last:]
	}
	before, held := steps[:len(steps)-1], steps[len(steps)-1:]
	time.Sleep(f.take(before))
	if !held[0].IsSkip() && !f.Actions[held[0].Action].Reads {
		f.Clients.Get() // as in a world
	}
	ref, reached := &f.reference, make(chan struct{})
	end := f.inside.AtWrite(f.script.Hold, func() {
		ref.WasHeld = true
		close(reached)
		isAwaited := !held[0].IsSkip() && len(ref.Responses) == 0
		time.Sleep(results.OvertakingTime(f.settle, isAwaited))
	})
	var responses []serial.Response
	var second sync.WaitGroup
	second.Go(func() {
		<-reached
		for _, step := range overtaking {
			responses = append(responses, f.send(1, step.Input, nil))
		}
	})
	time.Sleep(f.take(held))
	if end(); !ref.WasHeld {
		close(reached)
	}
	second.Wait()
	ref.Responses = append(ref.Responses, responses...)
	ref.Deadlocked, _ = f.stores.Deadlocked() // the next reading tells if they can't be asked
	return f.settle
}
