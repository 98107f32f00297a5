package container

import (
	"slices"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
)

// Builds says what a world has found out about the builds of its Go programs.
type Builds struct {
	// Missing are those that it has asked for, and the test binary lacks.
	Missing []link.Program
	// NeedC are those that have called a stub, and RanWithC the paths of all that have run as real programs.
	NeedC    []control.Program
	RanWithC []string
}

// Builds returns them. The world is over.
func (r *Runtime) Builds() Builds { return r.builds }

// build returns the build of a program that this world runs.
func (r *Runtime) build(p control.Program) link.Program {
	if slices.Contains(r.WithC, p) {
		return link.Program(p).WithC()
	}
	return link.Program(p)
}

// linkSteps has the test binary linked with the programs of some steps, unless it holds them.
func (r *Runtime) linkSteps(steps []control.Step) {
	for _, s := range steps {
		for _, p := range s.Programs() {
			r.Link(p)
		}
	}
}

// Link returns a program of the test binary. If that lacks it, Link returns nil, and the world ends when all goroutines
// next wait. The test can ask for more programs until then.
func (r *Runtime) Link(p control.Program) *link.Linked {
	switch w := r.World; {
	case p.Path == "":
		w.Misused("the path of a program is empty")
	case !goproc.Hosted:
		w.Misused("the program %s needs Linux. %s", p.Path, installed.ToLinux())
	case !kernel.OwnVariables():
		w.Misused("the program %s needs variables of its own, but processes share them; see TERRELLA_VARIABLES", p.Path)
	}
	if found := link.Find(r.build(p)); found != nil {
		return found
	}
	var first bool
	r.locked(func() { first, r.builds.Missing = r.builds.Missing == nil, append(r.builds.Missing, r.build(p)) })
	if first {
		r.Nodes.Go("link", func() { r.World.WhenIdle(func() {}); kernel.Stop() })
	}
	return nil
}
