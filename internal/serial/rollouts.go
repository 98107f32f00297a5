package serial

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// This file lists the stages of a deploy at which each write is sent.

// A Deploy is the upgrade that a test checks.
type Deploy struct {
	// From is [plan.Rollout.From].
	From string
	// Nodes are upgraded in this order. If there are none, LeftOut says why.
	Nodes   []DeployedNode
	LeftOut string
	// Servers is how many addresses the clients have.
	Servers int
	// RollsBack and Interrupts say that the test allows rollbacks, and the killing of a migration.
	RollsBack, Interrupts bool
}

// A DeployedNode is one that a deploy upgrades.
type DeployedNode struct {
	Name string
	// Service is the same for replicas behind one name, or is "".
	Service string
	IsJob   bool
	// IsSame says that both releases give it the same programs, files and settings.
	IsSame bool
}

// addRollouts adds the scenarios that send a write during the deploy, alone and with each job that follows it.
func (l *lister) addRollouts(t *trial) {
	if l.Deploy == nil || l.Deploy.Nodes == nil || t.response.Outcome != Accepted {
		return
	}
	sequences := [][]plan.Step{{l.send(t.action, plan.Afterwards)}}
	for _, found := range t.jobs {
		if found.isOwn {
			sequences = append(sequences, slices.Concat(sequences[0], found.steps()))
		}
	}
	for _, steps := range sequences {
		for _, rollout := range l.Deploy.rollouts(t.settle) {
			l.addRollout(rollout, t.setup, steps...)
		}
	}
	if rollout, ok := l.Deploy.relay(); ok && t.setup != nil {
		last := len(t.setup) - 1
		l.addRollout(rollout, t.setup[:last], l.send(t.setup[last], plan.Afterwards), sequences[0][0])
	}
	l.addRolloutInUse(t)
}

// addRolloutInUse adds a scenario that begins as production does. A client has repeated its request, and may so have
// stored a duplicate. The old processes have prepared their statements, and still rely on them after the migration.
func (l *lister) addRolloutInUse(t *trial) {
	rollout, send := l.Deploy.inUse(), l.send(t.action, plan.Afterwards)
	steps := []plan.Step{send, send}
	if rollout.IsMixed() {
		steps = append(steps, l.another(t.action, plan.Afterwards))
	}
	l.addRollout(rollout, t.setup, steps...)
}

// addMigrationOfAll adds a scenario whose migration meets the data of all writes together.
func (l *lister) addMigrationOfAll() {
	if l.Deploy == nil || l.Deploy.Nodes == nil {
		return
	}
	working := slices.DeleteFunc(l.writes(), func(action int) bool { return !l.profile.best(action).works() })
	if len(working) < 2 {
		return
	}
	last := l.profile.best(working[len(working)-1])
	if setup := union(last.setup, working[:len(working)-1]); len(setup) > len(last.setup) {
		l.addRollout(plan.Rollout{}, setup, l.send(last.action, plan.Afterwards))
	}
}

func (l *lister) addRollout(rollout plan.Rollout, setup []int, steps ...plan.Step) {
	rollout.From = l.Deploy.From
	listed := l.describe(results.Deploy, results.SameRows, setup, steps...)
	listed.Rollout = &rollout
	listed.Opening += rollout.String()
	l.list = append(l.list, listed)
}

// relay returns a stage at which the old release can get a request after the new one, if there is any.
func (d *Deploy) relay() (plan.Rollout, bool) {
	for _, r := range d.mixedRollouts() {
		if r.Server == plan.OldRelease || r.Client > 0 {
			return r, true
		}
	}
	return plan.Rollout{Rollback: plan.BeforeRequest}, d.RollsBack && lasting(d.Nodes) > 0
}

// inUse returns the first stage at which the old release has the new schema, and still serves a client. If there is
// none, it upgrades no node.
func (d *Deploy) inUse() plan.Rollout {
	for _, r := range d.mixedRollouts() {
		done, left := d.Nodes[:r.Upgraded], d.Nodes[r.Upgraded:]
		hasOtherServer := lasting(done) == 1 && (r.Server == plan.OldRelease || r.Client > 0)
		if lasting(left) == len(left) && (lasting(done) == 0 || hasOtherServer) {
			return plan.Rollout{InUse: true, Upgraded: r.Upgraded, Client: r.Client}
		}
	}
	return plan.Rollout{InUse: true}
}

// rollouts returns the stages for a write whose work takes some time. The sweep adds each further commit once a
// world has come to the one before.
func (d *Deploy) rollouts(settle time.Duration) []plan.Rollout {
	all := slices.Concat(d.handovers(settle, ""), d.mixedRollouts())
	if d.RollsBack && lasting(d.Nodes) > 0 {
		all = append(all, plan.Rollout{Rollback: plan.AfterWork}, plan.Rollout{Rollback: plan.BeforeRequest})
		all = append(all, d.handovers(settle, plan.AfterResponse)...)
	}
	if d.Interrupts {
		all = append(all, plan.Rollout{Interrupt: 1})
	}
	return all
}

// handovers returns the stages at which one release accepts the request, and leaves its work to the other.
func (d *Deploy) handovers(settle time.Duration, rollback plan.Rollback) (all []plan.Rollout) {
	for stopped := range max(lasting(d.Nodes), 1) {
		all = append(all, plan.Rollout{Stopped: stopped, Rollback: rollback})
	}
	all = append(all, plan.Rollout{Handover: 1, Rollback: rollback})
	// A worker in the server's own process may get to the work while that shuts down, unless it has just had a round.
	const moments = 8
	for i := 1; i < moments && settle > settleTimes[0]; i++ {
		all = append(all, plan.Rollout{Delay: plan.Duration(settle / moments * time.Duration(i)), Rollback: rollback})
	}
	return all
}

// mixedRollouts returns the stages at which some nodes have the new release, and others the old one.
func (d *Deploy) mixedRollouts() (all []plan.Rollout) {
	for upgraded := 1; upgraded < len(d.Nodes) && lasting(d.Nodes[upgraded:]) > 0; upgraded++ {
		workers, senders := []plan.Release{plan.OldRelease}, []plan.Rollout{{}}
		if lasting(d.Nodes[:upgraded]) > 0 {
			workers = append(workers, plan.NewRelease)
			if d.Servers > 1 {
				senders = append(senders, plan.Rollout{Client: 1})
			} else if d.splitsService(upgraded) {
				senders = []plan.Rollout{{Server: plan.OldRelease}, {Server: plan.NewRelease}}
			}
		}
		for _, r := range senders {
			for _, r.Worker = range workers {
				r.Upgraded = upgraded
				all = append(all, r)
			}
		}
	}
	return all
}

// racingRollouts returns the stages at which the old release may race with the new one, or on its schema. A node that
// stays the same belongs to both, so the usual worlds have its races.
func (d *Deploy) racingRollouts() (all []plan.Rollout) {
	for upgraded := 1; upgraded < len(d.Nodes); upgraded++ {
		done, left := changing(d.Nodes[:upgraded]), changing(d.Nodes[upgraded:])
		if d.Nodes[upgraded-1].IsSame || lasting(left) == 0 {
			continue
		}
		awaitsMigration := lasting(done) == 0 && left[0].IsJob
		isThirdReplica := upgraded > 1 && d.splitsService(upgraded) && d.splitsService(upgraded-1)
		if awaitsMigration || isThirdReplica {
			continue
		}
		servers := []plan.Release{""}
		if d.Servers > 1 && lasting(done) > 0 || d.splitsService(upgraded) {
			servers = []plan.Release{plan.OldRelease, plan.NewRelease}
		}
		for _, server := range servers {
			all = append(all, plan.Rollout{From: d.From, Upgraded: upgraded, Server: server, Racing: true})
		}
	}
	return all
}

// splitsService reports whether replicas of both releases have one name, once so many nodes have been upgraded.
func (d *Deploy) splitsService(upgraded int) bool {
	service := d.Nodes[upgraded].Service
	return service != "" && service == d.Nodes[upgraded-1].Service
}

func changing(nodes []DeployedNode) []DeployedNode {
	return slices.DeleteFunc(slices.Clone(nodes), func(n DeployedNode) bool { return n.IsSame })
}

// lasting counts the nodes that are no jobs.
func lasting(nodes []DeployedNode) int {
	return len(slices.DeleteFunc(slices.Clone(nodes), func(n DeployedNode) bool { return n.IsJob }))
}
