package workload

import (
	"testing"
	_ "unsafe" // for go:linkname

	"github.com/terrella-go/terrella/internal/setup/probe"
	"github.com/terrella-go/terrella/sim"
)

// runProbe is [probe.Run]. While terrella init looks for requests, its test calls this by its link name, since a test
// of another module can import nothing internal.
//
//go:linkname runProbe
func runProbe(t *testing.T, start func(*sim.World) any) { probe.Run(t, start) }

var _ = runProbe // a linter does not see the link
