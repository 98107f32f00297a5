package compose

import (
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// leftOut returns the services that don't run, each with the reason.
func (s *Stack) leftOut() (all []results.Service) {
	add := func(name, why string) { all = append(all, results.Service{Name: name, LeftOut: why}) }
	for _, one := range s.project.services {
		switch side := s.choice.sides[one]; {
		case s.options.skips(one):
			add(one.Name, "compose.Skip")
		case side != nil:
			add(one.Name, side.what)
		case one.Replicas == 0 && s.options.replaced[one.Name] == nil:
			add(one.Name, "no replicas")
		}
	}
	for _, one := range s.project.inactive {
		add(one.Name, "profile "+strings.Join(one.Profiles, " or "))
	}
	return all
}

// offerOtherPorts tells terrella init that a service listens on other ports than the compose file says.
func (s *Stack) offerOtherPorts(r *running) {
	remedy := worker.Remedy{
		Code: fmt.Sprintf("compose.Ignore(%q, \"ports\")", r.Name), Problem: r.Name + " listens on other ports than it declares",
	}
	kernel.Unmarked(0, func() {
		if _, told := s.project.told.LoadOrStore(remedy, true); !told {
			kernel.OnRealMachine(func() { worker.Leave(worker.Note{Remedies: []worker.Remedy{remedy}}) })
		}
	})
}
