package engine

import (
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/node"
)

// startLasts is how long a node that nobody has called counts as starting. Programs often retry for a minute.
const startLasts = 2 * time.Minute

// missedAtStart says what the nodes that have failed to start have looked for in vain. The world was recorded, and
// has failed. After a fault the text is empty, because the fault may be why something is missing.
func (o *outcome) missedAtStart() string {
	w := o.world
	for _, fault := range w.injector.Begun() {
		if fault.Began <= o.failure.At {
			return ""
		}
	}
	var lists []string
	nodes := make(map[string][]string) // by their lists, which replicas have in common
	for _, n := range w.nodes.All() {
		if !o.failedToStart(n) {
			continue
		}
		list := strings.Join(w.recorder.Missed(n, o.secrets.Mask), "\n    ")
		if list != "" && nodes[list] == nil {
			lists = append(lists, list)
		}
		nodes[list] = append(nodes[list], n.Name)
	}
	var parts []string
	for _, list := range lists {
		parts = append(parts, source.Some(nodes[list], 3)+" could not find these (likeliest cause first):\n    "+list)
	}
	return strings.Join(parts, "\n")
}

// failedToStart reports whether the user's program on a node has not come up.
func (o *outcome) failedToStart(n *node.Node) bool {
	began, notReady, watched := o.world.recorder.StartOf(n)
	switch c := container.Of(n); {
	case notReady:
		return true
	case !watched || hooks.OfHost(n.Host).Ports().Used:
		return false
	case c != nil && c.FailsToStart():
		return true
	}
	f := o.failure
	return f.Node == n.Name && (f.Ended == plan.ByPanic || f.returned) && f.At-began < startLasts
}
