package engine

import (
	"errors"
	"slices"

	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
)

func (w *World) addRole(r api.Role) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.roles[r.Name] = r
}

func nodeNames(nodes []*node.Node) (names []string) {
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	return names
}

// stormOf returns a storm as package faults knows it, and makes its roles known.
func (w *World) stormOf(s api.Storm) faults.Storm {
	if s.UsualNodes {
		s.Nodes = nodeNames(w.usualVictims())
	}
	servers := slices.DeleteFunc(w.nodes.All(), func(n *node.Node) bool { return !n.Server })
	var aim []string
	for _, r := range s.Aim {
		w.addRole(r)
		aim = append(aim, r.Name)
	}
	return faults.Storm{
		Nodes: s.Nodes, Servers: nodeNames(servers), Aim: aim,
		Tolerate: (*faults.Limit)(s.Tolerate), Damage: (*faults.Limit)(s.Damage),
		Versions: s.Versions, Kinds: s.Kinds, Without: s.Without,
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
func (w *World) holders(r api.Role) (names []string) {
	for _, n := range w.nodes.Servers() {
		if r.Holds(nodeOf(n)) {
			names = append(names, n.Name)
		}
	}
	return names
}

// Version implements [api.World].
func (w *World) Version(name string, boot api.Boot) {
	if name == "" || boot == nil {
		w.misused("Version needs a name and a boot function")
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.versions[name] = boot
}

// Inject implements [api.World].
func (w *World) Inject(list ...api.Fault) {
	if w.branch != nil && w.injector.Calls() == 0 {
		w.branch.offer()
	}
	// However many faults there are, and whether they are drawn or given, what follows comes at the same time.
	kernel.Unmarked(w.input.Seed, func() {
		if err := w.inject(list); err != nil {
			w.misused("Inject: %v", err)
		}
	})
}

func (w *World) inject(list []api.Fault) error {
	var lines []faults.Fault
	var storms []faults.Storm
	for _, f := range list {
		switch f := f.(type) {
		case api.Plan:
			parsed, err := faults.ParseAll(f)
			if err != nil {
				return err
			}
			lines = append(lines, parsed...)
		case api.Role:
			if f.Name == "" || f.Holds == nil {
				return errors.New("a role needs a name and a function; make it by sim.Where")
			}
			w.addRole(f)
		case api.Storm:
			storms = append(storms, w.stormOf(f))
		}
	}
	if len(lines)+len(storms) > 0 {
		w.nodes.SetHealed(false)
	}
	if w.injector.Calls() == 0 {
		for _, c := range w.containers.All() {
			if n := w.nodes.Named(c.Name); c.SettlesBeforeFaults && n.Running() {
				controlOf(nodeOf(n)).Settle()
			}
		}
	}
	if err := w.injector.Inject(lines, storms); err != nil {
		return err
	}
	if len(lines) > 0 {
		w.injector.Surveyor.FollowPlan(func() faults.Storm { return w.stormOf(api.Storm{UsualNodes: true}) })
	}
	return nil
}
