package sim

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
)

// A RestartPolicy says when a process that has ended by itself starts again. The first pause is 100 ms. It
// doubles up to a minute, and begins anew after a process has run for ten seconds, as with Docker.
//
// A panic fails the world under each policy, unless [Config.PanicIsCrash] is set: then it counts as an exit code
// other than 0. A crash loop always fails the world. That is a process that keeps failing for a minute after
// [World.Heal].
type RestartPolicy uint8

const (
	RestartNever     = RestartPolicy(control.RestartNever)     // an exit code other than 0 fails the world
	RestartOnFailure = RestartPolicy(control.RestartOnFailure) // after an exit code other than 0
	RestartAlways    = RestartPolicy(control.RestartAlways)    // after each exit
)

// A Deployment is a program with what it has in production. Only Name and Program are required.
type Deployment struct {
	// Name is the node's name. Replicas are called name-1, name-2 and so on, and the name resolves to those
	// whose machines are up, in turn.
	Name string
	// Program and Args are as for [World.Main].
	Program string
	Args    []string
	// Env has further environment variables, as "NAME=value".
	Env []string
	// Dir is the working directory, an absolute path. It is made if Files lack it.
	Dir string
	// Files are on each node's disk from the start, seen from its root directory.
	Files fs.FS
	// Replicas is the number of nodes. 0 means one.
	Replicas int
	// Restart is the restart policy. Faults restart a node under each policy.
	Restart RestartPolicy
	// Ports are the TCP or UDP ports that the program serves. A node is not ready before it has one of them open
	// on an address that other nodes can reach. If another one stays closed, the test fails only if the program
	// is evidently stuck in its start.
	Ports []int
	// Await has Deploy wait for a program without Ports as it would for a service of a compose file: until the program
	// listens on any port, or else until it has run for a second.
	Await bool
	// Health is called for each node until it returns nil. It runs in the goroutine that calls Deploy.
	Health func(*Node) error
	// Job says that the program runs to its end, as a migration does. A fault before its end starts it again.
	// A fault after its end does not.
	Job bool
}

// Deploy adds the nodes of a deployment. It returns when they are healthy, or when their job is done. If that
// takes ten minutes of virtual time, the world fails.
func (w *World) Deploy(d Deployment) []*Node {
	c, err := d.described()
	if err != nil {
		w.misused("deployment %q: %v", d.Name, err)
	}
	var nodes []*Node
	for _, replica := range c.Replicas(max(d.Replicas, 1)) {
		nodes = append(nodes, w.startContainer(replica))
	}
	deadline := w.Now().Add(container.ReadyWithin)
	for _, n := range nodes {
		for pause := 10 * time.Millisecond; ; pause = min(2*pause, time.Second) {
			if err = container.Of(n.node).Ready(d.Job, d.Await); err == nil && d.Health != nil {
				err = d.Health(n)
			}
			if err == nil {
				break
			}
			if w.Now().After(deadline) {
				w.recorder.NotReady(n.node)
				w.misused("node %s is not ready after %v: %v", n.Name(), container.ReadyWithin, err)
			}
			kernel.Sleep(pause)
		}
	}
	return nodes
}

func (d *Deployment) described() (c control.Container, err error) {
	switch {
	case d.Replicas < 0:
		return c, fmt.Errorf("it has %d replicas", d.Replicas)
	case d.Dir != "" && d.Dir[0] != '/':
		return c, fmt.Errorf("its directory %q is not absolute", d.Dir)
	case d.Restart > RestartAlways:
		return c, fmt.Errorf("its restart policy is %d; want a constant such as sim.RestartOnFailure", d.Restart)
	case d.Job && (d.Restart == RestartAlways || d.Health != nil):
		return c, errors.New("a job ends, so it has neither RestartAlways nor a health check")
	case d.Job && len(d.Ports) > 0:
		return c, errors.New("a job ends, so it has no ports")
	case slices.ContainsFunc(d.Ports, func(port int) bool { return port < 1 || port > math.MaxUint16 }):
		return c, fmt.Errorf("its ports are %v; want numbers from 1 to %d", d.Ports, math.MaxUint16)
	}
	ports := slices.Compact(slices.Sorted(slices.Values(d.Ports)))
	c = control.Container{
		Name: d.Name, Env: slices.Clone(d.Env), Dir: d.Dir, Restart: control.Restart(d.Restart), Endless: !d.Job,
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
	n := &Node{world: w}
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
	w.awaitRealLoops()
	summary := w.containers.Summary()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.progress.services = summary
}
