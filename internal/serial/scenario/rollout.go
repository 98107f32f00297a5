package scenario

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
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
		named.Nodes = namesOf(r.Storm.Nodes)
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
			end = r.inside.AtCommit([]string{turn.Node}, r.interrupt, func() {
				control.OfWorld(r.world).NoteUpgrade(turn.Node, "is killed after a commit, and starts again")
				r.nodeOf(turn).Restart()
			})
		}
		r.takeTurn(turn, plan.NewRelease, "the upgrade")
		end()
	}
	r.awaitStart()
}

func (r *run) upgradeAll() { r.upgrade(len(r.turns)) }

// rollBack gives all nodes the old release again, the last one first. The migrations stay.
func (r *run) rollBack() {
	for ; r.upgraded > 0; r.upgraded-- {
		if turn := r.turns[r.upgraded-1]; !turn.IsJob {
			r.takeTurn(turn, plan.OldRelease, "the rollback")
		}
	}
	r.awaitStart()
}

// awaitStart waits for the servers, and for what programs do when they start. It returns between two rounds of a poller
// that has just started, which would otherwise take up the work of a request before its response has come.
func (r *run) awaitStart() {
	const offbeat = 237 * time.Millisecond // no usual period divides it
	r.AwaitServers()
	time.Sleep(r.jobTime() + offbeat)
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
	if release == "" {
		return nil
	}
	return r.running(release.Other())
}

// earlierReplicas returns the nodes that are upgraded before another one with their name.
func (r *run) earlierReplicas() (nodes []string) {
	for i, turn := range r.turns {
		hasName := func(later control.Turn) bool { return later.Service == turn.Service }
		if turn.Service != "" && slices.ContainsFunc(r.turns[i+1:], hasName) {
			nodes = append(nodes, turn.Node)
		}
	}
	return nodes
}

// prefer has the names that both releases share lead to one of them, until end is called.
func (r *run) prefer(release plan.Release) (end func()) {
	return r.inside.Avoid(namesOf(r.others(release)))
}

func namesOf(nodes []*sim.Node) (names []string) {
	for _, n := range nodes {
		names = append(names, n.Name())
	}
	return names
}

// stopAtCommit tells all nodes of a release to stop once they have made so many commits. It reports whether they have.
func (r *run) stopAtCommit(release plan.Release, commit int) bool {
	nodes, reached := r.running(release), make(chan struct{})
	defer r.inside.AtCommit(namesOf(nodes), commit, func() {
		close(reached)
		time.Sleep(time.Millisecond) // for the signal to arrive
	})()
	select {
	case <-reached:
	case <-time.After(2 * r.settle):
		return false
	}
	var all sync.WaitGroup
	for _, n := range nodes {
		all.Go(n.Stop)
	}
	all.Wait()
	return true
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

// textsOf returns the requests of some steps, as the test lists them.
func (r *run) textsOf(steps []serial.Step) (texts []string) {
	for _, step := range steps {
		if !step.IsSkip() {
			texts = append(texts, r.Texts[step.Action])
		}
	}
	return texts
}
