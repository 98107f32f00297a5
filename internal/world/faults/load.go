package faults

import (
	"slices"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// The usual clients of a workload are busy on all servers, and write a few keys again and again. That repairs much of
// what faults do, or covers it up. So a storm can ask for another load. It is a line of the plan, which minimizing
// leaves out unless the failure needs it.

// load is the kind of that line.
const load = "load"

// A Load says how the clients of a workload differ from the usual ones.
type Load struct {
	// Slow clients have no bursts, and leave more of a world's cost to its faults.
	Slow bool
	// InTurn says that only the clients of one server are at work at a time. So a leader that is cut off can get more
	// writes than its successor, and a cluster can be idle after an election.
	InTurn bool
	// Retiring keys are written only for a short time. So the final reads see what happened long before.
	Retiring bool
}

var (
	slowPace      = Param{"pace", "slow"}
	serversInTurn = Param{"servers", "in-turn"}
	retiringKeys  = Param{"keys", "retiring"}
)

var workloadKinds = []Kind{{
	Name: load, Victims: Name, Setting: true, Params: []string{slowPace.Key, serversInTurn.Key, retiringKeys.Key},
	Example: "load pace=slow servers=in-turn keys=retiring",
	Does: "the clients of [`workload.Run`](checking.md#checkups-probes-and-loads) rest longer, " +
		"use one server at a time, or keep moving on to new keys",
	Begins: "the clients have another load",
}}

// Load returns that of the plan, or else has a storm that lasts draw one.
func (in *Injector) Load() (l Load) {
	kernel.Unmarked(0, func() {
		in.mu.Lock()
		defer in.mu.Unlock()
		if in.load == nil {
			in.drawLoad()
		}
		if f := in.load; f != nil {
			has := func(p Param) bool { return slices.Contains(f.Params, p) }
			l = Load{Slow: has(slowPace), InTurn: has(serversInTurn), Retiring: has(retiringKeys)}
		}
	})
	return l
}

// drawLoad gives one to most storms with a theme for clusters. The lock is held.
func (in *Injector) drawLoad() {
	for _, fd := range in.feeds {
		for _, g := range fd.drawing {
			r := g.key.Name(load).Stream()
			if fd.healed != in.healed || !g.theme.ofCluster || !g.storm.uses(load) || r.Chance(1, 4) {
				continue
			}
			in.load = &Fault{Kind: load, Inject: g.call, Params: []Param{slowPace}}
			if r.Chance(1, 3) {
				in.load.Params = append(in.load.Params, serversInTurn)
			}
			if r.Chance(2, 3) {
				in.load.Params = append(in.load.Params, retiringKeys)
			}
			in.planned = append(in.planned, *in.load)
			return
		}
	}
}
