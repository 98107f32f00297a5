package scenario

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
)

// A rollout upgrades the nodes of a world to the release that the test's storm names.
type rollout struct {
	// old has the nodes that are still to be upgraded, in order, and upgraded the others.
	old, upgraded []*sim.Node
}

// prepareDeploy notes the nodes to upgrade, and returns the deploy that the test checks. That is nil if it has none.
func (r *run) prepareDeploy() *serial.Deploy {
	if r.Storm.Versions == nil {
		return nil
	}
	var names []string
	for _, n := range r.Storm.Nodes {
		names = append(names, n.Name())
	}
	nodes, err := r.inside.Upgradable(names, r.Storm.Versions)
	if err != nil {
		time.Sleep(tick) // a world that lacks a program ends here, and the test is linked with it
		r.refuse("Serial.Storm.Versions: %v", err)
	}
	r.old = api.HandlesOf[*sim.Node](nodes)
	return &serial.Deploy{Nodes: len(nodes), Servers: r.Servers}
}

// upgrade goes on until so many nodes have got the new release, and waits for their servers. A job runs to its
// end before the next node's turn.
func (r *run) upgrade(nodes int) {
	for len(r.old) > 0 && len(r.upgraded) < nodes {
		n := r.old[0]
		r.old, r.upgraded = r.old[1:], append(r.upgraded, n)
		isJob := r.inside.IsJob(n.Name())
		r.inside.Upgrade(n.Name(), r.Storm.Versions)
		for end := r.world.Elapsed() + r.Recovery; isJob && !r.inside.IsJob(n.Name()) && r.world.Elapsed() < end; {
			time.Sleep(tick)
		}
	}
	r.AwaitServers()
	time.Sleep(r.jobTime())
}

func (r *run) upgradeAll() { r.upgrade(len(r.upgraded) + len(r.old)) }

// longerThanARound leaves a margin for a worker that polls. The settling time is known to suffice only at the moments at
// which the trials have sent their requests.
func (r *run) longerThanARound() time.Duration { return 4 * r.settle }

// textOf returns the requests of some steps, as the test lists them.
func (r *run) textOf(steps []serial.Step) (text string) {
	for _, step := range steps {
		if !step.IsSkip() {
			text += r.Texts[step.Action] + "\n"
		}
	}
	return text
}

func running(nodes []*sim.Node) []*sim.Node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *sim.Node) bool { return !n.Running() })
}

// takeRollout is takeSteps for a scenario that sends its request during the deploy.
func (c *check) takeRollout() {
	sc := c.history.Scenario
	stage, old := sc.Rollout, running(c.old)
	c.Clients.Get() // a cache may hold what the old release has put there
	c.inside.Mark(faults.Storming)
	c.world.Inject(c.storm()) // a sweep gives such a world no fault, but a plan may
	time.Sleep(lead + time.Duration(stage.Delay))
	if stage.IsMixed() {
		c.upgrade(stage.Upgraded)
	}
	for _, n := range old[max(len(old)-stage.Stopped, 0):] {
		n.Stop()
	}
	c.inside.Mark(faults.Requesting)
	c.sendDuringRollout(stage)
	if stage.IsMixed() {
		c.leaveWorkTo(stage.Worker, sc.Steps[1:])
		c.history.MixedResults = c.readResults()
		c.upgradeAll()
	} else {
		c.upgradeAll()
		c.skipToJob(sc.Steps[1:])
	}
	c.world.Heal()
	c.noteSkipped(sc.Steps)
	c.inside.Mark(faults.Checking)
}

// sendDuringRollout sends the request. If that fails while both releases run, it tries once more, since a node may only
// have been slow to start.
func (c *check) sendDuringRollout(stage *plan.Rollout) {
	sc := c.history.Scenario
	call := c.call(sc, stage.Client, sc.Steps[0].Input, 0)
	c.history.Calls = []serial.Call{call}
	if stage.IsMixed() && (call.Outcome == serial.Unknown || call.Outcome == serial.Unsent) {
		time.Sleep(c.Duration)
		c.history.Calls = append(c.history.Calls, c.call(sc, stage.Client, sc.Steps[0].Input, 0))
	}
}

// leaveWorkTo pauses the nodes of the other release for as long as the work of the request takes, if the test allows
// pauses. Some skips may lead to that work.
func (c *check) leaveWorkTo(worker plan.Release, skips []serial.Step) {
	paused := running(c.upgraded)
	if worker == plan.NewRelease {
		paused = running(c.old)
	}
	if slices.Contains(c.Storm.Without, "pause") {
		paused = nil
	}
	for _, n := range paused {
		n.Pause()
	}
	time.Sleep(c.longerThanARound())
	c.skipToJob(skips)
	for _, n := range paused {
		n.Resume()
	}
	time.Sleep(c.settle)
}

func (c *check) skipToJob(skips []serial.Step) {
	for _, step := range skips {
		c.skip(step.Skip)
		time.Sleep(c.jobTime())
	}
}
