package sim

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/machine/goproc"
	"github.com/terrella-go/terrella/internal/reexec/link"
	"github.com/terrella-go/terrella/internal/runner"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// Main is [World.Program] for a main package, named by its directory or its import path: "./cmd/api". A
// directory is seen from the test, or else from the root of its module. Each process runs the init
// functions of its own imports only.
//
// A version may follow. "./cmd/api@HEAD~1" and "./cmd/api@v1.4.0" are revisions of the git repository.
// "example.com/tool@v1.2.3" is a release, as for go install. Each has the libraries of its own go.mod.
//
// The first time that a test asks for a program, the test binary is linked with it, and all its tests start
// again. Later runs have it at once. See docs/stacks.md.
func (w *World) Main(name, program string, args ...string) *Node {
	step := control.Step{Program: control.Program{Path: program}, Args: append([]string{name}, args...)}
	c := control.Container{Name: name, Steps: []control.Step{step}}
	return w.startContainer(&container{Container: c, endless: true})
}

// UpgradeTo stops a node of [World.Main] or [World.Deploy], and starts it with another program, which it keeps.
// Its arguments and its disk stay. A node that is down gets the program when it is back.
func (n *Node) UpgradeTo(program string) {
	steps := n.steps()
	if len(steps) == 0 || !steps[len(steps)-1].IsProgram() {
		n.world.misused("UpgradeTo: node %s runs no program by its path; use Upgrade", n.name)
	}
	steps[len(steps)-1].Program.Path = program
	n.replaceSteps(steps)
}

// steps returns a copy of what the node's container runs, nil if it has none.
func (n *Node) steps() []control.Step {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	if n.container == nil {
		return nil
	}
	return slices.Clone(n.container.Steps)
}

// replaceSteps upgrades the node's container.
func (n *Node) replaceSteps(steps []control.Step) {
	n.world.need(steps)
	var wasDown bool
	n.changeFaults(func(s *faultState) {
		n.container.Steps, n.container.renew, wasDown = steps, n.container.Composed, n.state == crashed
	})
	if !wasDown {
		n.Stop()
	}
	var stays bool
	n.changeFaults(func(s *faultState) {
		n.container.finished, n.container.succeeded, stays = false, false, wasDown || s.holds > 0
	})
	if !stays && !n.Running() { // a fault that has ended meanwhile may have started it
		n.Restart()
	}
}

// programVersion returns what upgrades machines to a program, for a storm or a plan. It leaves those alone
// that run other packages. It returns nil if the name is no path of a program.
func (w *World) programVersion(name string) (upgrade func(machine string)) {
	if !strings.Contains(name, "/") && !strings.HasPrefix(name, ".") {
		return nil
	}
	version := w.linked(control.Program{Path: name})
	return func(machine string) {
		n := w.dir.node(machine)
		steps, changed := n.steps(), false
		for i, s := range steps {
			steps[i] = s.WithPrograms(func(p control.Program) control.Program {
				if now := link.Find(w.build(p)); changed || version == nil || now == nil || now.Package != version.Package {
					return p
				}
				changed = true
				return control.Program{Path: name}
			})
		}
		if changed {
			n.replaceSteps(steps)
		}
	}
}

// need has the test binary linked with the programs of some steps, unless it holds them.
func (w *World) need(steps []control.Step) {
	for _, s := range steps {
		for _, p := range s.Programs() {
			w.linked(p)
		}
	}
}

// linked returns a program of the test binary. If that lacks it, linked returns nil, and the world ends
// when all goroutines next wait. The test can ask for more programs until then.
func (w *World) linked(p control.Program) *link.Linked {
	switch {
	case p.Path == "":
		w.misused("the path of a program is empty")
	case !goproc.Hosted:
		w.misused("the program %s needs Linux: run the test in a container", p.Path)
	case !kernel.OwnVariables():
		w.misused("the program %s needs variables of its own, but processes share them; see TERRELLA_VARIABLES", p.Path)
	}
	found := link.Find(w.build(p))
	if found != nil {
		return found
	}
	w.mu.Lock()
	w.missing = append(w.missing, w.build(p))
	first := len(w.missing) == 1
	w.mu.Unlock()
	if first {
		w.goSystem("link", func() { w.whenIdle(func() {}); kernel.Stop() })
	}
	return nil
}

// endIfUnfit ends the test if a world could not be set up. If it has asked for programs that the binary lacks,
// the tests start again.
func (p *program) endIfUnfit(w *World) {
	p.t.Helper()
	if w.refused == "" && w.failure != nil {
		w.refused = w.unable // another machine would have run another world, so the seed is not to blame
	}
	if w.refused != "" {
		why := w.secrets().Mask(w.refused)
		runner.Refuse(why)
		p.t.Fatal(why)
	}
	if len(w.missing) > 0 {
		err := runner.StartAgainWith(link.Union(w.missing))
		runner.Refuse(err.Error())
		p.t.Fatalf("sim: %v", err)
	}
}
