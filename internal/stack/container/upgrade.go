package container

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/node"
)

// CurrentSteps returns a copy of what the container runs.
func (c *Container) CurrentSteps() (steps []control.Step) {
	c.locked(func() { steps = slices.Clone(c.Steps) })
	return steps
}

// ReplaceSteps stops the container, and starts it with other steps. One that is down gets them when it is back.
func (c *Container) ReplaceSteps(steps []control.Step) {
	c.runtime.linkSteps(steps)
	c.restartAfter(func() { c.Steps = steps })
}

// Replace is like ReplaceSteps, but also gives the container the files and the settings of another. It keeps its
// names, its address and its volumes.
func (c *Container) Replace(next control.Container) {
	c.runtime.Check(&next)
	c.restartAfter(func() {
		c.formerFiles = cmp.Or(c.formerFiles, c.Files)
		c.Steps, c.Env, c.Dir, c.Programs = next.Steps, next.Env, next.Dir, next.Programs
		c.Files, c.Tmpfs, c.Volumes, c.Bound = next.Files, next.Tmpfs, next.Volumes, next.Bound
		c.Listen, c.Daemon, c.Restart, c.MaxRestarts = next.Listen, next.Daemon, next.Restart, next.MaxRestarts
		if c.Image != nil {
			c.setHostname()
		}
	})
	c.locked(func() { c.StopSignal, c.StopGrace = next.StopSignal, next.StopGrace })
}

// restartAfter makes a change under the lock, and then has a new container take the place of the present one.
func (c *Container) restartAfter(change func()) {
	n := c.node
	c.locked(func() {
		change()
		c.renew = c.Composed
	})
	wasDown := n.State() == node.Crashed
	if !wasDown {
		n.Stop()
	}
	c.locked(func() { c.finished, c.succeeded = false, false })
	if !wasDown && !n.IsHeldDown() && !n.Running() { // a fault that has ended meanwhile may have started it
		n.Restart()
	}
}

// SetBoot has the container's later processes run a function.
func (c *Container) SetBoot(boot func(context.Context) error) {
	c.locked(func() { c.Steps = []control.Step{{Args: c.launched.Args, Func: boot}} })
}

// Version returns what upgrades machines to a program, for a storm or a plan. It leaves those alone that run other
// packages. It returns nil if the name is no path of a program.
func (r *Runtime) Version(name string) (upgrade func(machine string)) {
	if !isPath(name) {
		return nil
	}
	r.Link(control.Program{Path: name})
	return func(machine string) {
		n := r.Nodes.Named(machine)
		if r.Runs(n, name) {
			steps, _ := r.InRelease(n, []string{name})
			Of(n).ReplaceSteps(steps)
		}
	}
}

// Runs reports whether a node has a program with the package of some version.
func (r *Runtime) Runs(n *node.Node, version string) bool {
	hasPackage := func(p control.Program) bool { return r.newestOf(p, []string{version}) != "" }
	return Of(n) != nil && slices.ContainsFunc(Of(n).CurrentSteps(), func(s control.Step) bool {
		return slices.ContainsFunc(s.Programs(), hasPackage)
	})
}

func isPath(version string) bool {
	return strings.Contains(version, "/") || strings.HasPrefix(version, ".")
}

// InRelease returns the steps of a node in which each program is the last of some versions with its package. It also
// returns the versions that the node does not run yet.
func (r *Runtime) InRelease(n *node.Node, versions []string) (steps []control.Step, programs []string) {
	c := Of(n)
	if c == nil {
		return nil, nil
	}
	for _, s := range c.CurrentSteps() {
		steps = append(steps, s.WithPrograms(func(p control.Program) control.Program {
			if name := r.newestOf(p, versions); name != "" && RevisionOf(name) != RevisionOf(p.Path) {
				p.Path, programs = name, append(programs, name) // it keeps its build tags
				r.Link(p)
			}
			return p
		}))
	}
	return steps, slices.Compact(programs)
}

// newestOf returns the last of some versions that has the package of a program, or "".
func (r *Runtime) newestOf(p control.Program, versions []string) string {
	now := link.Find(r.build(p))
	for _, name := range slices.Backward(versions) {
		if now == nil || !isPath(name) {
			continue
		}
		if version := r.Link(control.Program{Path: name}); version != nil && version.Package == now.Package {
			return name
		}
	}
	return ""
}

// RevisionOf returns "" for a program of the working tree.
func RevisionOf(path string) string {
	_, revision, _ := strings.Cut(path, "@")
	return revision
}
