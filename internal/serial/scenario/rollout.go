package scenario

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
)

// A rollout takes the nodes of a world from the old release to the new one, and perhaps back.
type rollout struct {
	turns []control.Turn
	// upgraded is how many of the first have the new release.
	upgraded int
	// interrupt is [plan.Rollout.Interrupt].
	interrupt int
}

func (r *run) release() control.Release {
	named := control.Release{From: r.DeployFrom, Versions: r.Storm.Versions}
	if named.Versions != nil {
		for _, n := range r.Storm.Nodes {
			named.Nodes = append(named.Nodes, n.Name())
		}
	}
	return named
}

// namedDeploy returns the deploy that the test checks. That is nil if it has none.
func (r *run) namedDeploy() *serial.Deploy {
	d, err := r.inside.NamedDeploy(r.release())
	if err != nil {
		r.refuse("Serial can't check the deploy: %v", err)
	}
	if d != nil {
		d.Servers, d.RollsBack = r.Servers, !r.NoRollback
		d.Interrupts = !slices.Contains(r.Storm.Without, "kill") &&
			(r.Storm.Kinds == nil || slices.Contains(r.Storm.Kinds, "kill"))
	}
	return d
}

// beginDeploy is called in a world that has one, before anything is upgraded.
func (r *run) beginDeploy() {
	var err error
	if r.turns, err = r.inside.Turns(r.release()); err != nil {
		r.refuse("Serial can't check the deploy: %v", err)
	}
}

// upgrade goes on until so many nodes have got the new release, and waits for their servers.
func (r *run) upgrade(nodes int) {
	for ; r.upgraded < min(nodes, len(r.turns)); r.upgraded++ {
		turn, end := r.turns[r.upgraded], func() {}
		if r.interrupt > 0 {
			end = r.inside.Interrupt(turn.Node, r.interrupt)
		}
		r.takeTurn(turn, plan.NewRelease, "the upgrade")
		end()
	}
	r.AwaitServers()
	time.Sleep(r.jobTime())
}

func (r *run) upgradeAll() { r.upgrade(len(r.turns)) }

// rollBack gives all nodes the old release again, the last one first. The migrations stay.
func (r *run) rollBack() {
	for ; r.upgraded > 0; r.upgraded-- {
		if turn := r.turns[r.upgraded-1]; !turn.IsJob {
			r.takeTurn(turn, plan.OldRelease, "the rollback")
		}
	}
	r.AwaitServers()
	time.Sleep(r.jobTime())
}

func (r *run) takeTurn(turn control.Turn, to plan.Release, what string) {
	if err := turn.Take(to); err != nil {
		control.OfNode(r.nodeOf(turn)).Fail(fmt.Sprintf("%s of %s fails: %v", what, turn.Node, err))
	}
}

// nodeOf returns nil if the world does not have the node yet.
func (r *run) nodeOf(turn control.Turn) *sim.Node {
	if n := r.inside.Node(turn.Node); n != nil {
		return api.HandleOf[*sim.Node](n)
	}
	return nil
}

// running returns the nodes that run a release.
func (r *run) running(release plan.Release) (nodes []*sim.Node) {
	turns := r.turns[r.upgraded:]
	if release == plan.NewRelease {
		turns = r.turns[:r.upgraded]
	}
	for _, turn := range turns {
		if n := r.nodeOf(turn); n != nil && n.Running() {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// others returns the nodes that run the other release. There are none for "".
func (r *run) others(release plan.Release) []*sim.Node {
	switch release {
	case plan.OldRelease:
		return r.running(plan.NewRelease)
	case plan.NewRelease:
		return r.running(plan.OldRelease)
	}
	return nil
}

// prefer has the names that both releases share lead to one of them, until end is called.
func (r *run) prefer(release plan.Release) (end func()) {
	var names []string
	for _, n := range r.others(release) {
		names = append(names, n.Name())
	}
	return r.inside.Avoid(names)
}

// outlastWork gives each worker a round, and lets caches expire. The settling time is known to suffice only for one
// release, and only at the moments at which the trials have sent their requests.
func (r *run) outlastWork() {
	time.Sleep(r.settle)
	if r.canSkip(staleAfter) {
		r.skip(staleAfter)
	} else {
		time.Sleep(staleAfter)
	}
	time.Sleep(max(r.jobTime(), 2*r.settle))
}

// textOf returns the requests of some steps, as the test lists them.
func (r *run) textOf(steps []serial.Step) (text string) {
	for _, step := range steps {
		if !step.IsSkip() {
			text += r.Texts[step.Action] + "\n"
		}
	}
	return text
}

// takeRollout is takeSteps for a scenario that sends its request during the deploy. All nodes end with the new release.
func (c *check) takeRollout() {
	stage := c.history.Scenario.Rollout
	c.beginDeploy()
	c.Clients.Get() // a cache may hold what the old release has put there
	c.inside.Mark(faults.Storming)
	c.world.Inject(c.storm()) // a sweep gives such a world no fault, but a plan may
	time.Sleep(lead + time.Duration(stage.Delay))
	switch {
	case stage.IsMixed():
		c.sendToBothReleases(stage)
	case stage.Rollback != "":
		c.sendAroundRollback(stage)
	case stage.Interrupt > 0:
		c.sendRequest(stage)
		c.finishWork()
		c.interrupt = stage.Interrupt
	default:
		c.stop(c.running(plan.OldRelease), stage.Stopped)
		c.sendRequest(stage)
		c.upgradeAll()
		c.skipToJob()
	}
	if c.upgraded < len(c.turns) {
		c.upgradeAll()
	}
	c.world.Heal()
	c.noteSkipped(c.history.Scenario.Steps)
	c.inside.Mark(faults.Checking)
}

// sendToBothReleases pauses the nodes of one release for as long as the work of the request takes, if the test allows
// pauses. It then sends the GET requests to each release, and to the first again, since they may share a cache.
func (c *check) sendToBothReleases(stage *plan.Rollout) {
	c.upgrade(stage.Upgraded)
	c.sendRequest(stage)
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
	nodes := c.running(plan.NewRelease)
	slices.Reverse(nodes)
	c.stop(nodes, stage.Stopped)
	c.sendRequest(stage)
	if stage.Rollback == plan.AfterResponse {
		c.rollBack()
	}
	c.finishWork()
	if stage.Rollback == plan.AfterWork {
		c.Clients.Get() // a cache may hold what the new release has put there
		c.rollBack()
	}
	c.readMeanwhile(0)
}

// stop stops so many of the last of some nodes.
func (c *check) stop(nodes []*sim.Node, count int) {
	for _, n := range nodes[max(len(nodes)-count, 0):] {
		n.Stop()
	}
}

// sendRequest sends that of the scenario. If that fails although it has to work, it tries once more, since a node may
// only have been slow to start.
func (c *check) sendRequest(stage *plan.Rollout) {
	defer c.prefer(stage.Server)()
	sc := c.history.Scenario
	c.inside.Mark(faults.Requesting)
	call := c.call(sc, stage.Client, sc.Steps[0].Input, 0)
	c.history.Calls = []serial.Call{call}
	if serial.MustWork(stage) && (call.Outcome == serial.Unknown || call.Outcome == serial.Unsent) {
		time.Sleep(c.Duration)
		c.history.Calls = append(c.history.Calls, c.call(sc, stage.Client, sc.Steps[0].Input, 0))
	}
}

func (c *check) readMeanwhile(client int) {
	results := c.track(c.results, c.GetThrough(client))
	c.history.Meanwhile = append(c.history.Meanwhile, serial.Reading{At: time.Now(), Changes: results})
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
