package engine

import (
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/search/runner"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Main implements [api.World].
func (w *World) Main(name, program string, args ...string) api.Node {
	step := control.Step{Program: control.Program{Path: program}, Args: append([]string{name}, args...)}
	return w.startProgram(control.Container{Name: name, Steps: []control.Step{step}, Endless: true})
}

// UpgradeTo implements [api.Node].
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
	n.world.noteUpgrade(n.node, "is upgraded to "+program)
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
		why := w.masking.secrets().Mask(w.refused)
		runner.Refuse(why)
		p.t.Fatal(why)
	}
	if missing := w.containers.Builds().Missing; len(missing) > 0 {
		err := runner.StartAgainWith(link.Union(missing))
		runner.Refuse(err.Error())
		p.t.Fatalf("sim: %v", err)
	}
}
