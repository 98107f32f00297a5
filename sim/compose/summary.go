package compose

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/reexec"
	"github.com/terrella-go/terrella/internal/worker"
)

// leftOut returns the services that don't run, each with the reason.
func (s *Stack) leftOut() (all []worker.Service) {
	add := func(name, why string) { all = append(all, worker.Service{Name: name, LeftOut: why}) }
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

// describe returns what terrella init tells of the stack.
func (s *Stack) describe() *worker.Stack {
	d := new(worker.Stack)
	for _, one := range s.project.services {
		if s.options.skips(one) || one.Replicas == 0 {
			continue
		}
		if one.login.SQL != nil && d.Database == "" {
			d.Database = one.Name
		}
		programs := one.localPrograms()
		if programs != nil || one.HasGo && one.server == nil && s.choice.sides[one] == nil {
			d.Programs = append(d.Programs, one.Name)
		}
		for _, p := range programs {
			d.Packages = append(d.Packages, filepath.Join(reexec.Home(), p))
		}
	}
	for _, one := range s.project.inactive {
		if one.Dockerfile != "" && !slices.Contains(d.Profiles, one.Profiles[0]) {
			d.Profiles = append(d.Profiles, one.Profiles[0])
		}
	}
	return d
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
