package sim

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
)

// A Fault is what [World.Inject] takes: a [Storm], a [Plan], or a [Role] to aim faults at.
type Fault interface {
	// inject adds its part to what a call of Inject does.
	inject(w *World, call *injection) error
}

// An injection is what one call of Inject is given.
type injection struct {
	lines  []faults.Fault
	storms []faults.Storm
}

// A Plan is a list of faults, a line of text each, such as "crash b at 3.2s for 800ms". The file
// docs/faults.md says how they are written. An element may hold several lines, such as the text of
// a file. Blank lines are skipped.
type Plan []string

func (p Plan) inject(_ *World, call *injection) error {
	lines, err := faults.ParseAll(p)
	call.lines = append(call.lines, lines...)
	return err
}

// A Role is held by some nodes, by the leader, say. A fault aimed at it strikes a node that holds
// it when the fault begins, and waits if none does.
type Role struct {
	name  string
	holds func(*Node) bool
}

// Where returns the role of the nodes for which holds returns true. Plans write it @name. All
// goroutines of the world wait while holds runs, so it may read without locks. It must not block.
func Where(name string, holds func(*Node) bool) Role { return Role{name: name, holds: holds} }

func (r Role) inject(w *World, _ *injection) error {
	if r.name == "" || r.holds == nil {
		return errors.New("a role needs a name and a function; make it by sim.Where")
	}
	w.addRole(r)
	return nil
}

func (w *World) addRole(r Role) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.roles[r.name] = r
}

// A Budget limits which nodes a [Storm] may harm.
type Budget struct{ limit *faults.Limit }

// Minority allows fewer than half of the nodes, as many as a majority quorum survives.
func Minority(nodes []*Node) Budget { return AtMost((len(nodes)-1)/2, nodes) }

// AtMost allows so many of the nodes.
func AtMost(most int, nodes []*Node) Budget {
	return Budget{&faults.Limit{Machines: namesOf(nodes), Most: most}}
}

func namesOf(nodes []*Node) []string {
	var names []string
	for _, n := range nodes {
		names = append(names, n.Name())
	}
	return names
}

func nodeNames(nodes []*node.Node) (names []string) {
	for _, n := range nodes {
		names = append(names, n.Name)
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

// plain returns the storm as package faults knows it, and makes its roles known.
func (s *Storm) plain(w *World) faults.Storm {
	victims := namesOf(s.Nodes)
	if s.Nodes == nil {
		victims = nodeNames(w.usualVictims())
	}
	servers := slices.DeleteFunc(w.nodes.All(), func(n *node.Node) bool { return !n.Server })
	var aim []string
	for _, r := range s.Aim {
		w.addRole(r)
		aim = append(aim, r.name)
	}
	return faults.Storm{
		Nodes: victims, Servers: nodeNames(servers), Tolerate: s.Tolerate.limit, Damage: s.Damage.limit,
		Aim: aim, Versions: s.Versions, Kinds: s.Kinds, Without: s.Without,
		Every: s.Every, Length: s.Length, MaxDrift: s.MaxDrift, Duration: s.Duration,
	}
}

// usualVictims returns the nodes of a storm that names none.
func (w *World) usualVictims() []*node.Node {
	return slices.DeleteFunc(w.nodes.Servers(), func(n *node.Node) bool {
		c := container.Of(n)
		return c != nil && (c.Finished() || c.Spared)
	})
}

// holders returns the names of the nodes that hold a role.
func (w *World) holders(r Role) (names []string) {
	for _, n := range w.nodes.Servers() {
		if r.holds(handleOf(n)) {
			names = append(names, n.Name)
		}
	}
	return names
}

func (s Storm) inject(w *World, call *injection) error {
	call.storms = append(call.storms, s.plain(w))
	return nil
}

// Version names a boot function for upgrades: w.Inject(sim.Plan{"upgrade a b c v2 at 10s"}).
func (w *World) Version(name string, boot func(context.Context, *Node) error) {
	if name == "" || boot == nil {
		w.misused("Version needs a name and a boot function")
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.versions[name] = boot
}

// Inject begins storms and schedules faults. A failure file holds them, and replaying it injects
// them instead of those given here. Faults that make no sense fail the world.
//
//go:noinline
func (w *World) Inject(list ...Fault) {
	if w.branch != nil && w.injector.Calls() == 0 {
		w.branch.offer()
	}
	// The function below would bear its caller's name if this one were inlined, and be blamed for
	// faults without sense. However many faults there are, and whether they are drawn or given,
	// what follows comes at the same time.
	kernel.Unmarked(w.input.Seed, func() {
		if err := w.inject(list); err != nil {
			w.misused("Inject: %v", err)
		}
	})
}

func (w *World) inject(list []Fault) error {
	var call injection
	for _, f := range list {
		if err := f.inject(w, &call); err != nil {
			return err
		}
	}
	if len(call.lines)+len(call.storms) > 0 {
		w.nodes.SetHealed(false)
	}
	if w.injector.Calls() == 0 {
		for _, c := range w.containers.All() {
			if n := w.nodes.Named(c.Name); c.SettlesBeforeFaults && n.Running() {
				control.OfNode(n.Handle.(*Node)).Settle()
			}
		}
	}
	return w.injector.Inject(call.lines, call.storms)
}
