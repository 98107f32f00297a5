package sim

import (
	"context"
	"time"

	"github.com/terrella-go/terrella/internal/world/api"
)

// A Fault is what [World.Inject] takes: a [Storm], a [Plan], or a [Role] to aim faults at.
type Fault interface{ plain() api.Fault }

// A Plan is a list of faults, a line of text each, such as "crash b at 3.2s for 800ms". The file
// docs/faults.md says how they are written. An element may hold several lines, such as the text of
// a file. Blank lines are skipped.
type Plan []string

func (p Plan) plain() api.Fault { return api.Plan(p) }

// A Role is held by some nodes, by the leader, say. A fault aimed at it strikes a node that holds
// it when the fault begins, and waits if none does.
type Role struct{ role api.Role }

// Where returns the role of the nodes for which holds returns true. Plans write it @name. All
// goroutines of the world wait while holds runs, so it may read without locks. It must not block.
func Where(name string, holds func(*Node) bool) Role {
	return Role{api.Role{Name: name, Holds: callbackOf(holds)}}
}

func (r Role) plain() api.Fault { return r.role }

// A Budget limits which nodes a [Storm] may harm.
type Budget struct{ limit *api.Budget }

// Minority allows fewer than half of the nodes, as many as a majority quorum survives.
func Minority(nodes []*Node) Budget { return AtMost((len(nodes)-1)/2, nodes) }

// AtMost allows so many of the nodes.
func AtMost(most int, nodes []*Node) Budget {
	return Budget{&api.Budget{Machines: namesOf(nodes), Most: most}}
}

func namesOf(nodes []*Node) []string {
	var names []string
	for _, n := range nodes {
		names = append(names, n.Name())
	}
	return names
}

// A Storm draws random faults from the world's seed, with another mix of kinds, rates and lengths for
// each. The zero Storm strikes all nodes except clients until [World.Heal]. It may take down all of them
// at once, but leaves disks as they promise to be.
type Storm struct {
	// Nodes are those that it may strike. Nil means all nodes except clients.
	Nodes []*Node
	// Tolerate limits which nodes may be down, paused or cut off at a time. The zero Budget allows all.
	Tolerate Budget
	// Damage limits whose disks may lose synced data in the storm. The zero Budget allows none.
	Damage Budget
	// Aim lists roles at which half of the faults of nodes are aimed.
	Aim []Role
	// Versions are what nodes are upgraded and rolled back to: names given to [World.Version], or programs such as
	// "./cmd/api@v1.4.0". A program goes only to nodes that run some version of its package.
	Versions []string
	// Kinds are the kinds of faults, and Without excludes some. Nil Kinds means the usual ones.
	Kinds, Without []string
	// Every is the mean time between two faults. 0 draws it from 100 ms to 5 s.
	Every time.Duration
	// Length is the mean time that a fault lasts. 0 draws it from 50 ms to 8 s.
	Length time.Duration
	// MaxDrift bounds how wrong clocks run, in parts per million. 0 means 500, the most that NTP corrects.
	MaxDrift int64
	// Duration is how long the storm injects faults. 0 means until [World.Heal].
	Duration time.Duration
}

func (s Storm) plain() api.Fault {
	storm := api.Storm{
		Nodes:      namesOf(s.Nodes),
		UsualNodes: s.Nodes == nil,
		Tolerate:   s.Tolerate.limit,
		Damage:     s.Damage.limit,
		Versions:   s.Versions,
		Kinds:      s.Kinds,
		Without:    s.Without,
		Every:      s.Every,
		Length:     s.Length,
		MaxDrift:   s.MaxDrift,
		Duration:   s.Duration,
	}
	for _, r := range s.Aim {
		storm.Aim = append(storm.Aim, r.role)
	}
	return storm
}

// Version names a boot function for upgrades: w.Inject(sim.Plan{"upgrade a b c v2 at 10s"}).
func (w *World) Version(name string, boot func(context.Context, *Node) error) {
	w.engine.Version(name, bootOf(boot))
}

// Inject begins storms and schedules faults. A failure file holds them, and replaying it injects
// them instead of those given here. Faults that make no sense fail the world.
func (w *World) Inject(list ...Fault) {
	var plain []api.Fault
	for _, f := range list {
		plain = append(plain, f.plain())
	}
	w.engine.Inject(plain...)
}

// Heal ends all faults: those of storms and plans, what the test did to the network, and pauses.
// Nodes that are down start again. If a server with the option services.Platform is failing over, Heal
// waits until that is done.
func (w *World) Heal() { w.engine.Heal() }

// HealSome heals a majority of the nodes, drawn from the seed, and returns it. The others stay as
// they are until [World.Heal]. No further fault begins. Without arguments it draws from all nodes
// except clients.
func (w *World) HealSome(nodes ...*Node) []*Node {
	var among []api.Node
	for _, n := range nodes {
		among = append(among, n.engine)
	}
	return nodesOf(w.engine.HealSome(among...))
}
