package compose

import (
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/serial/overlap"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim"
)

func init() {
	hooks.Races = func(integration, t any, tests []string) {
		t.(*testing.T).Helper()
		integration.(Integration).races(t.(*testing.T), tests)
	}
}

// races lets the HTTP requests of some tests of the package overlap.
func (i Integration) races(t *testing.T, tests []string) {
	t.Helper()
	o := optionsOf(i.Path, i.Options)
	variables := sync.OnceValues(o.testVariables)
	begin := func(w any) control.Servers {
		return &servers{Integration: i, world: w.(*sim.World), options: o, variables: variables, calm: true}
	}
	control.Races(t, api.Public.Config(i.Config), tests, begin, func(w any, suite control.Suite) {
		overlap.Run(w.(*sim.World), suite)
	})
}
