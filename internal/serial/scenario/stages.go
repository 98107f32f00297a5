package scenario

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// This file sends the requests of a scenario at their stage of a deploy. All nodes end with the new release.

// takeRollout is takeSteps for a scenario with one request. It reports false if there is nothing to judge.
func (c *check) takeRollout() bool {
	stage := c.beginStage()
	switch {
	case stage.IsMixed():
		c.sendToBothReleases(stage)
	case stage.Rollback == plan.AfterResponse:
		c.upgradeAll()
		if !c.leaveWork(plan.NewRelease, stage) {
			return false
		}
		c.rollBack()
		c.finishWork()
		c.readMeanwhile(0)
	case stage.Rollback != "":
		c.sendAroundRollback(stage)
	case stage.Interrupt > 0:
		c.sendStep(0, stage)
		c.finishWork()
		c.interrupt = stage.Interrupt
	default:
		if !c.leaveWork(plan.OldRelease, stage) {
			return false
		}
		c.upgradeAll()
		c.skipToJob()
	}
	c.endStage()
	return true
}

// leaveWork sends the request to a release that is about to be replaced. It reports false if that shows nothing,
// because the stage has stopped all servers, or because the work has fewer commits.
func (c *check) leaveWork(release plan.Release, stage *plan.Rollout) bool {
	nodes := c.running(release)
	if release == plan.NewRelease { // a rollback begins with the last one
		slices.Reverse(nodes)
	}
	stopped := nodes[max(len(nodes)-stage.Stopped, 0):]
	for _, n := range stopped {
		n.Stop()
	}
	c.sendStep(0, stage)
	isShown := stage.Stopped == 0 || c.history.Calls[0].Outcome != serial.Unsent
	if stage.Handover > 0 {
		isShown = c.stopAtCommit(release, stage.Handover)
	}
	if !isShown { // the test may have checks of its own
		for _, n := range stopped {
			n.Restart()
		}
		c.world.Heal()
		c.AwaitServers()
	}
	return isShown
}

// takeRelay sends one write to the new release and the next to the old one, and judges what they leave.
func (c *check) takeRelay() {
	stage := c.beginStage()
	if stage.IsMixed() {
		c.upgrade(stage.Upgraded)
	} else {
		c.upgradeAll()
	}
	first := *stage
	first.Server, first.Client = plan.NewRelease, 0
	if !c.sendStep(0, &first) {
		c.endStage()
		return
	}
	time.Sleep(c.settle)
	c.history.Earliest, _ = c.readChanges() // the last reading tells if that is impossible
	if !stage.IsMixed() {
		c.rollBack()
	}
	c.sendStep(1, stage)
	time.Sleep(c.settle)
	c.endStage()
	c.outlastWork()
	stored, err := c.readChanges()
	if err != nil {
		c.failToRecover(staleAfter, err.Error())
		return
	}
	c.reportOn(serial.RelayJudgement, append(stored, c.readResults()...))
}

// takeRolloutInUse sends all requests to the replicas that are upgraded last, before the deploy and during it.
func (c *check) takeRolloutInUse() {
	stage, sc := c.beginStage(), c.history.Scenario
	end := c.inside.Avoid(c.earlierReplicas())
	send := func(i int) {
		c.history.Calls = append(c.history.Calls, c.call(sc, stage.Client, sc.Steps[i].Input, i))
		time.Sleep(c.settle)
	}
	c.inside.Mark(faults.Requesting)
	send(0)
	send(1)
	c.GetThrough(stage.Client, UsualTries)
	if stage.IsMixed() {
		c.upgrade(stage.Upgraded)
		// The process has been up all the time, and may fail only once. So nothing is tried again.
		send(2)
		c.reportOn(serial.InterimJudgement, nil)
		if results := c.track(c.results, c.GetThrough(stage.Client, 1)); results != nil {
			c.reportOn(serial.InterimJudgement, results)
		}
	}
	end()
	c.endStage()
}

func (c *check) beginStage() *plan.Rollout {
	stage := c.history.Scenario.Rollout
	c.beginDeploy()
	c.Clients.Get() // a cache may hold what the old release has put there
	c.inside.Mark(faults.Storming)
	c.world.Inject(c.storm()) // a sweep gives such a world no fault, but a plan may
	time.Sleep(lead + time.Duration(stage.Delay))
	return stage
}

func (c *check) endStage() {
	if c.upgraded < len(c.turns) {
		c.upgradeAll()
	}
	if c.history.Scenario.Rollout.HasAllUp() {
		c.noteQueries(func() { c.Clients.Get() })
	}
	c.world.Heal()
	c.noteSkipped(c.history.Scenario.Steps)
	c.inside.Mark(faults.Checking)
}

// sendToBothReleases pauses the nodes of one release for as long as the work of the request takes, if the test allows
// pauses. It then sends the GET requests to each release, and to the first again, since they may share a cache.
func (c *check) sendToBothReleases(stage *plan.Rollout) {
	c.upgrade(stage.Upgraded)
	c.sendStep(0, stage)
	paused := c.others(stage.Worker)
	if slices.Contains(c.Storm.Without, "pause") {
		paused = nil
	}
	for _, n := range paused {
		n.Pause()
	}
	c.finishWork()
	for _, n := range paused {
		n.Resume()
	}
	time.Sleep(c.jobTime())
	for i, release := range []plan.Release{plan.NewRelease, plan.OldRelease, plan.NewRelease} {
		end := c.prefer(release)
		c.readMeanwhile(i % usualClients)
		end()
	}
}

func (c *check) sendAroundRollback(stage *plan.Rollout) {
	c.upgradeAll()
	if stage.Rollback == plan.BeforeRequest {
		c.rollBack()
	}
	c.sendStep(0, stage)
	c.finishWork()
	if stage.Rollback == plan.AfterWork {
		c.Clients.Get() // a cache may hold what the new release has put there
		c.rollBack()
	}
	c.readMeanwhile(0)
}

// sendStep sends the request with some index, and reports whether it is accepted. If it fails although all nodes are
// up, it is tried once more, since one may only have been slow to start.
func (c *check) sendStep(i int, stage *plan.Rollout) bool {
	defer c.prefer(stage.Server)()
	sc := c.history.Scenario
	send := func() serial.Outcome {
		call := c.call(sc, stage.Client, sc.Steps[i].Input, i)
		c.history.Calls = append(c.history.Calls, call)
		return call.Outcome
	}
	if i == 0 {
		c.inside.Mark(faults.Requesting)
	}
	outcome := send()
	if stage.HasAllUp() && (outcome == serial.Unknown || outcome == serial.Unsent) {
		time.Sleep(c.Duration)
		outcome = send()
	}
	if stage.HasAllUp() && outcome != serial.Accepted {
		c.reportOn(serial.InterimJudgement, nil)
	}
	return outcome == serial.Accepted
}

func (c *check) readMeanwhile(client int) {
	var results state.Changes
	if c.noteQueries(func() { results = c.track(c.results, c.GetThrough(client, UsualTries)) }); results != nil {
		c.reportOn(serial.InterimJudgement, results)
	}
}

// noteQueries adds to the history what the programs ask their servers for some GET requests.
func (c *check) noteQueries(get func()) {
	end := c.inside.WatchQueries()
	get()
	c.history.Queried = slices.Compact(slices.Sorted(slices.Values(append(end(), c.history.Queried...))))
}

// reportOn fails the world at once if a reading is wrong, so that a report ends with what has shown that.
func (c *check) reportOn(topic serial.Topic, changes state.Changes) {
	q := serial.Question{Topic: topic, History: c.history, Reading: serial.Reading{Changes: changes}}
	q.History.Faults = c.inside.Faults()
	c.inside.Report(ask[serial.Verdict](c.run, q), "")
}

// finishWork waits for all work of the request, which may include a scheduled job.
func (c *check) finishWork() {
	c.outlastWork()
	c.skipToJob()
}

func (c *check) skipToJob() {
	for _, step := range c.history.Scenario.Steps[1:] {
		c.skip(step.Skip)
		time.Sleep(c.jobTime())
	}
}
