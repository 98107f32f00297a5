package sim

import (
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/search/runner"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Main is [World.Program] for a main package, named by its directory or its import path: "./cmd/api". A
// directory is seen from the test, or else from the root of its module. Each process runs the init
// functions of its own imports only.
//
// A version may follow. "./cmd/api@HEAD~1" and "./cmd/api@v1.4.0" are revisions of the git repository.
// "example.com/tool@v1.2.3" is a release, as for go install. Each has the libraries of its own go.mod.
//
// The first time that a test asks for a program, the test binary is linked with it, and all its tests start again.
// Later runs have it at once. See https://github.com/terrella-go/terrella/blob/main/docs/stacks.md.
func (w *World) Main(name, program string, args ...string) *Node {
	step := control.Step{Program: control.Program{Path: program}, Args: append([]string{name}, args...)}
	return w.startContainer(control.Container{Name: name, Steps: []control.Step{step}, Endless: true})
}

// UpgradeTo stops a node of [World.Main] or [World.Deploy], and starts it with another program, which it keeps.
// Its arguments and its disk stay. A node that is down gets the program when it is back.
func (n *Node) UpgradeTo(program string) {
	var steps []control.Step
	c := container.Of(n.node)
	if c != nil {
		steps = c.CurrentSteps()
	}
	if len(steps) == 0 || !steps[len(steps)-1].IsProgram() {
		n.world.misused("UpgradeTo: node %s runs no program by its path; use Upgrade", n.Name())
	}
	steps[len(steps)-1].Program.Path = program
	c.ReplaceSteps(steps)
}

// refuse ends a world whose test can't be set up.
func (w *World) refuse(reason string) {
	w.refused = reason
	kernel.Stop()
}

// endIfUnfit ends the test if a world could not be set up. If it has asked for programs that the binary lacks,
// the tests start again.
func (p *program) endIfUnfit(w *World) {
	p.t.Helper()
	if w.refused == "" && w.failure != nil {
		w.refused = w.real.unable // another machine would have run another world, so the seed is not to blame
	}
	if w.refused != "" {
		why := w.secrets().Mask(w.refused)
		runner.Refuse(why)
		p.t.Fatal(why)
	}
	if missing := w.containers.Builds().Missing; len(missing) > 0 {
		err := runner.StartAgainWith(link.Union(missing))
		runner.Refuse(err.Error())
		p.t.Fatalf("sim: %v", err)
	}
}
