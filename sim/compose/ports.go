package compose

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/control"
)

// listen returns at which ports a service has to listen.
//
// A port that the compose file names is a promise. EXPOSE is a weaker one, since a Dockerfile often serves a
// worker or a job as well. It binds only a service that runs the image's own command, and only if nothing else
// explains it: neither a health check, nor another service of the same Dockerfile.
func (s *Stack) listen(r *running) control.Listen {
	if r.server != nil || r.job || slices.Contains(s.options.ignored[r.Name], "ports") {
		return control.Listen{}
	}
	l := control.Listen{Service: r.Name, Composed: true, Ports: s.wanted(r, r.Served), Promised: s.wanted(r, r.Promised)}
	if l.Required = len(l.Promised) > 0; r.real != nil {
		if !l.Required {
			l.Ports, l.Required = s.wanted(r, r.real.Ports), r.real.Serves
		}
		return l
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
			for _, replica := range other.container.Replicas(other.replicas) {
				l.Unless = append(l.Unless, replica.Name)
			}
		}
	}
	l.Required, l.Hinted = true, true
	if len(others) == 0 { // EXPOSE can't be meant for anybody else
		l.Promised = slices.Compact(slices.Sorted(slices.Values(slices.Concat(l.Promised, l.Ports))))
	}
	return l
}

// wanted returns those of some ports of a service that no option ignores.
func (s *Stack) wanted(r *running, ports []int) []int {
	return slices.DeleteFunc(slices.Clone(ports), func(port int) bool {
		return slices.Contains(s.options.ignored[r.Name], fmt.Sprint("port ", port))
	})
}
