package faults

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A replica may hold damage that no client sees, because another replica answers. So a workload can end with checkups:
// one node after another is taken away, and then restarted, while clients read.
//
// Each checkup is a line of the plan, such as "crash b at 2nd checkup". Unless it has a length, it lasts until the
// workload heals the world. A storm draws only those that keep within all of its limits.

// Checkup is the event at which such a fault begins. Its number only gives the order.
const Checkup = "checkup"

// longestCheckupRest limits how long a restart waits for the sake of a storm with a slow pace.
const longestCheckupRest = 2 * time.Minute

// mostCheckedNodes limits the nodes of a round, so that a large cluster costs no more.
const mostCheckedNodes = 7

func (f *Fault) isCheckup() bool { return f.When.Nth > 0 && f.When.Event == Checkup }

// Checkups returns those of the plan, or else those of a storm that has gone on until it was healed, after some time.
func (in *Injector) Checkups(since time.Duration) (list []Fault) {
	kernel.Unmarked(0, func() {
		in.mu.Lock()
		list, in.checkups = in.checkups, nil
		feeds := slices.Clone(in.feeds)
		in.mu.Unlock()
		slices.SortStableFunc(list, func(a, b Fault) int { return cmp.Compare(a.When.Nth, b.When.Nth) })
		for _, fd := range feeds {
			for _, g := range fd.drawing {
				hasLasted := fd.calledOff > since && (g.end == 0 || g.end >= fd.calledOff)
				if list == nil && hasLasted {
					list = g.drawCheckups()
				}
			}
		}
	})
	return list
}

// drawCheckups gives them to some storms only, since they can cost as much as the rest of a world.
func (g *generator) drawCheckups() (list []Fault) {
	r := g.key.Name(Checkup).Stream()
	ofFour := uint64(1)
	if g.theme.ofCluster {
		ofFour = 3
	}
	if !r.Chance(ofFour, 4) {
		return nil
	}
	if len(g.storm.Nodes) > 1 { // else nobody could take its place
		list = g.checkupRound(r, "isolate", "pause")
	}
	// Restarts come last, since they repair what is wrong only in memory.
	restarts := g.checkupRound(r, "crash", "kill", "stop")
	if len(restarts) > 0 && !g.mayLoseAllMemory() {
		// Its data may live only in memory, and nothing shows when a node has all of it again.
		restarts = restarts[:1]
		restarts[0].When.Plus = min(g.storm.Every, longestCheckupRest)
	}
	list = append(list, restarts...)
	for i := range list {
		list[i].When.Nth = i + 1
	}
	return list
}

// checkupRound returns a fault for each node, in a random order. It has the first of some kinds that the storm has.
func (g *generator) checkupRound(r *prng.Stream, kinds ...string) (round []Fault) {
	i := slices.IndexFunc(kinds, func(name string) bool { return g.storm.has(byName[name]) })
	if i < 0 {
		return nil
	}
	for _, name := range g.some(r, len(g.names)) {
		f := Fault{Kind: kinds[i], Inject: g.call, Groups: [][]string{{name}}, When: When{Nth: 1, Event: Checkup}}
		f.For = 3 * g.storm.Length // other faults may last twice as long
		if len(round) < mostCheckedNodes && g.admitsCheckup(&f) {
			round = append(round, f)
		}
	}
	return round
}

// mayLoseAllMemory reports whether the storm may end the processes of all of its nodes at once.
func (g *generator) mayLoseAllMemory() bool {
	return g.newBudget().admit(&Fault{Kind: "kill", Groups: [][]string{slices.Clone(g.names)}})
}

// admitsCheckup reports whether a fault is within the storm's limits if it is the only one.
func (g *generator) admitsCheckup(f *Fault) bool {
	return !slices.Contains(g.storm.Without, f.Kind) && g.newBudget().admit(f)
}

// BeginCheckup returns when one of the faults of [Injector.Checkups] has begun.
func (in *Injector) BeginCheckup(f Fault) {
	kernel.Sleep(max(f.When.At-in.now(), 0) + f.When.Plus)
	begun := make(chan struct{})
	kernel.Unmarked(0, func() {
		f, isLeft := f.Without(in.Withheld)
		if !isLeft {
			close(begun)
			return
		}
		in.mu.Lock()
		if !slices.ContainsFunc(in.planned, func(o Fault) bool { return o.isCheckup() && o.String() == f.String() }) {
			in.planned = append(in.planned, f)
		}
		healed := in.healed
		in.calm = 0
		in.mu.Unlock()
		key := in.sites.key(in, &f)
		in.cluster.Go(key, func() { in.begin(f, nil, key, healed, func() { close(begun) }) })
	})
	<-begun
}
