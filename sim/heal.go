package sim

import (
	"slices"

	"github.com/terrella-go/terrella/internal/worker"
)

// Heal ends all faults: those of storms and plans, what the test did to the network, and pauses.
// Nodes that are down start again.
func (w *World) Heal() {
	w.injector.Heal()
	w.net.Heal()
	for _, n := range w.dir.all() {
		n.revive()
	}
	w.markHealed()
	w.setHealed(true)
}

// setHealed notes whether all faults have ended.
func (w *World) setHealed(healed bool) {
	w.noteFaults(!healed)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.healed = healed
}

// HealSome heals a majority of the nodes, drawn from the seed, and returns it. The others stay as
// they are until [World.Heal]. No further fault begins. Without arguments it draws from all nodes
// except clients.
func (w *World) HealSome(nodes ...*Node) []*Node {
	if len(nodes) == 0 {
		nodes = w.servers()
	}
	nodes = slices.Clone(nodes)
	w.key.Name("heal some").Stream().Shuffle(len(nodes), func(i, j int) {
		nodes[i], nodes[j] = nodes[j], nodes[i]
	})
	core := nodes[:min(len(nodes)/2+1, len(nodes))]
	w.injector.HealAmong(namesOf(slices.DeleteFunc(w.dir.all(), func(n *Node) bool {
		return !n.client && !slices.Contains(core, n)
	})))
	for _, n := range core {
		n.revive()
	}
	w.markHealed()
	return core
}

// markHealed notes when the last faults ended.
func (w *World) markHealed() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.healedAt = w.Now()
}

// recovered notes how long it took a property to come true again.
func (w *World) recovered(name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.healedAt.IsZero() {
		took := w.Now().Sub(w.healedAt)
		w.recoveries = append(w.recoveries, worker.Recovery{Name: name, Took: took})
	}
}
