package engine

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
)

// Deploy implements [api.World].
func (w *World) Deploy(d api.Deployment) []api.Node {
	c, err := describeDeployment(&d)
	if err != nil {
		w.misused("deployment %q: %v", d.Name, err)
	}
	var nodes []api.Node
	for _, replica := range c.Replicas(max(d.Replicas, 1)) {
		nodes = append(nodes, w.startProgram(replica))
	}
	deadline := w.Now().Add(container.ReadyWithin)
	for _, deployed := range nodes {
		n := deployed.(*Node)
		err := w.awaitReady(deadline, func() error {
			if err := container.Of(n.node).Ready(d.Job, d.Await); err != nil || d.Health == nil {
				return err
			}
			return d.Health(n)
		})
		if err != nil {
			w.recorder.NotReady(n.node)
			w.misused("node %s is %v", n.Name(), err)
		}
	}
	return nodes
}

// awaitReady asks until a node is ready, and returns the last error once the deadline has passed.
func (w *World) awaitReady(deadline time.Time, ask func() error) error {
	for pause := 10 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		err := ask()
		if err == nil {
			return nil
		}
		if w.Now().After(deadline) {
			return fmt.Errorf("not ready after %v: %w", container.ReadyWithin, err)
		}
		kernel.Sleep(pause)
	}
}

func describeDeployment(d *api.Deployment) (c control.Container, err error) {
	switch {
	case d.Replicas < 0:
		return c, fmt.Errorf("it has %d replicas", d.Replicas)
	case d.Dir != "" && d.Dir[0] != '/':
		return c, fmt.Errorf("its directory %q is not absolute", d.Dir)
	case d.Restart > api.RestartAlways:
		return c, fmt.Errorf("its restart policy is %d; want a constant such as sim.RestartOnFailure", d.Restart)
	case d.Job && (d.Restart == api.RestartAlways || d.Health != nil):
		return c, errors.New("a job ends, so it has neither RestartAlways nor a health check")
	case d.Job && len(d.Ports) > 0:
		return c, errors.New("a job ends, so it has no ports")
	case slices.ContainsFunc(d.Ports, func(port int) bool { return port < 1 || port > math.MaxUint16 }):
		return c, fmt.Errorf("its ports are %v; want numbers from 1 to %d", d.Ports, math.MaxUint16)
	}
	ports := slices.Compact(slices.Sorted(slices.Values(d.Ports)))
	c = control.Container{
		Name: d.Name, Env: slices.Clone(d.Env), Dir: d.Dir, Restart: d.Restart, Endless: !d.Job,
		Listen: control.Listen{Service: d.Name, Ports: ports, Promised: ports, Required: true},
		Steps:  []control.Step{{Program: control.Program{Path: d.Program}, Args: append([]string{d.Name}, d.Args...)}},
	}
	if d.Files != nil {
		kernel.Unmarked(0, func() { kernel.OnRealMachine(func() { c.Files, err = hooks.Images.Of(d.Files) }) })
	}
	return c, err
}

// startContainer adds a node that runs the steps of a container.
func (w *World) startContainer(described control.Container) *Node {
	w.containers.Check(&described)
	n := w.newNode()
	var c *container.Container
	c, n.node = w.containers.New(described, node.Options{Name: described.Name, Handle: n, Clock: w.newClock()})
	c.Start(w.recorder != nil)
	return n
}

// finishServices is called when the test's function has returned. A test need not ask whether its services are
// healthy, so this fails the world if one has never come up.
func (w *World) finishServices() {
	if !w.failsTest() {
		w.containers.AwaitListeners(w.config.MaxTime, w.Heal)
	}
	w.containers.AwaitLoops()
	w.real.awaitRealLoops()
	summary := w.containers.Summary()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.progress.services = summary
}
