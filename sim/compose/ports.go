package compose

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/sim/internal/stack"
)

// listen returns at which ports a service has to listen.
//
// A port that the compose file names is a promise. EXPOSE is a weaker one, since a Dockerfile often serves a
// worker or a job as well. It binds only a service that runs the image's own command, and only if nothing else
// explains it: neither a health check, nor another service of the same Dockerfile.
func (s *Stack) listen(r *running) hooks.Listen {
	if r.server != nil || r.job || slices.Contains(s.options.ignored[r.Name], "ports") {
		return hooks.Listen{}
	}
	l := hooks.Listen{
		Ports: r.Served, Required: r.Published,
		Remedy: fmt.Sprintf("If it need not listen, add compose.Ignore(%q, \"ports\").", r.Name),
	}
	if r.Published || !r.OwnCommand || s.checks(r) {
		return l
	}
	others := slices.Clone(s.project.inactive)
	for _, other := range s.project.services {
		others = append(others, *other.Service)
	}
	others = slices.DeleteFunc(others, func(o stack.Service) bool {
		return o.Name == r.Name || o.Dockerfile != r.Dockerfile
	})
	for _, o := range others {
		switch other := s.find(o.Name); {
		case o.Published:
			return l
		case other == nil || other.Replicas == 0 || s.options.replaced[o.Name] != nil:
			if o.OwnCommand { // the one that listens may be the one that does not run here
				return l
			}
		default:
			for _, replica := range other.container.Replicas(other.Replicas) {
				l.Unless = append(l.Unless, replica.Name)
			}
		}
	}
	l.Required = true
	return l
}
