package compose

import (
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// This file starts the services that the option Configure names.

// whyNotConfigured says why that option can't be honoured for a service. It returns "" if it can, or does not name it.
func (o *options) whyNotConfigured(s *service) string {
	switch {
	case o.configured[s.Name] == nil:
		return ""
	case o.replaced[s.Name] != nil:
		return "so does Replace"
	case s.real != nil:
		return "its image runs as it is. Only the installed PostgreSQL and Redis take its options"
	case s.server == nil || s.server.Kind == nil:
		return "it is neither PostgreSQL nor Redis"
	case s.Replicas != 1:
		return "it is no single container"
	}
	return ""
}

// startConfigured starts the server of such a service, which may get several nodes.
func (s *Stack) startConfigured(r *running, c control.Container) {
	c.Started = func(node any) {
		if r.nodes = append(r.nodes, node.(*sim.Node)); len(r.nodes) == 1 {
			s.publish(r, r.nodes[0])
		}
	}
	r.primary = image.Configured(s.world, c, r.server, s.options.configured[r.Name])
	for _, n := range r.nodes {
		control.OfNode(n).NoteService(r.Image)
	}
	close(r.started) // only now do its names lead anywhere
}

// writer returns the node of a service that takes writes.
func (r *running) writer() *sim.Node {
	if r.primary != nil {
		return r.primary()
	}
	return r.nodes[0]
}
