package container

import (
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/node"
)

// A World is what containers need of the world around them, beyond what their nodes do.
type World interface {
	node.World
	// Print logs a line of a program.
	Print(line string)
	// Initialize gives the variables of the current process their first values: those of some packages, or else the test's.
	Initialize(packages ...string)
	// AddSettings tells the world of variables and command lines, so that it can mask the secret ones.
	AddSettings(settings ...string)
	// Refuse ends a test that can't be set up, and does not return.
	Refuse(reason string)
	// WhenIdle calls f when all goroutines wait, and returns afterwards.
	WhenIdle(f func())
}

// A Runtime has the containers of one world. Its exported fields are set before the first of them starts.
type Runtime struct {
	World World
	Nodes *node.Cluster
	// WithC are the programs that run with C, since they have called a stub in an earlier run of the world.
	WithC []control.Program

	mu       turn.Lock // guards what follows, and the state of each container
	builds   Builds
	images   []*control.Image
	composed []results.Service // see NoteService
	leftOut  []results.Service
}

// Of returns the container of a node, or nil if it has none.
func Of(n *node.Node) *Container {
	if n == nil {
		return nil
	}
	c, _ := n.Supervisor.(*Container)
	return c
}

// All returns the containers in the order in which they were started.
func (r *Runtime) All() (all []*Container) {
	for _, n := range r.Nodes.All() {
		if c := Of(n); c != nil {
			all = append(all, c)
		}
	}
	return all
}

// Images returns those that have run. The world is over.
func (r *Runtime) Images() []*control.Image { return r.images }

// locked calls f with the runtime's lock held. F may ask nodes, but no other container.
func (r *Runtime) locked(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

// elapsed returns the virtual time since the world began.
func (r *Runtime) elapsed() time.Duration { return kernel.WorldTime().Sub(r.Nodes.Start) }

// calm reports whether the world was healed, and nothing has been done to it since.
func (r *Runtime) calm() bool { return r.Nodes.Weather().Healed && r.Nodes.AllAreUp() }
