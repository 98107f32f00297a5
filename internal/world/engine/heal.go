package engine

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/node"
)

// Heal implements [api.World].
func (w *World) Heal() {
	w.injector.Heal()
	w.nodes.Net.Heal()
	for _, n := range w.nodes.All() {
		n.Revive()
	}
	waited := w.databases.awaitOutages()
	if waited {
		for _, n := range w.nodes.All() { // a service may have exited meanwhile, and wait for its restart
			n.Revive()
		}
	}
	w.progress.markHealed()
	w.nodes.SetHealed(true)
}

// HealSome implements [api.World].
func (w *World) HealSome(nodes ...api.Node) []api.Node {
	if len(nodes) == 0 {
		for _, n := range w.nodes.Servers() {
			nodes = append(nodes, nodeOf(n))
		}
	}
	nodes = slices.Clone(nodes)
	w.key.Name("heal some").Stream().Shuffle(len(nodes), func(i, j int) {
		nodes[i], nodes[j] = nodes[j], nodes[i]
	})
	core := nodes[:min(len(nodes)/2+1, len(nodes))]
	w.injector.HealAmong(nodeNames(slices.DeleteFunc(w.nodes.All(), func(n *node.Node) bool {
		return !n.Client && !slices.Contains(core, api.Node(nodeOf(n)))
	})))
	for _, n := range core {
		n.(*Node).node.Revive()
	}
	w.databases.awaitOutages()
	w.progress.markHealed()
	return core
}

// markHealed notes when the last faults ended.
func (p *progress) markHealed() {
	p.w.mu.Lock()
	defer p.w.mu.Unlock()
	p.healedAt = p.w.Now()
}

// recovered notes how long it took a property to come true again. A check that began long after healing, and then held at
// once, has measured nothing. So the time counts only if the property was seen to be false, or if the check began within one
// of its pauses after healing.
func (p *progress) recovered(name string, wasFalse bool, began time.Time, pause time.Duration) {
	p.w.mu.Lock()
	defer p.w.mu.Unlock()
	if healed := p.healedAt; !healed.IsZero() && (wasFalse || began.Sub(healed) <= pause) {
		p.recoveries = append(p.recoveries, results.Recovery{Name: name, Took: p.w.Now().Sub(healed)})
	}
}
