package sim

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// A Deployment is a program with what it has in production. Only Name and Program are required.
type Deployment struct {
	// Name is that of the node. Replicas are called name-1, name-2 and so on, and the name leads to those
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
	// on an address that other nodes can reach. If another one stays closed, the test prints a warning, or fails
	// if the program is evidently stuck in its start.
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

// deployWithin is how much virtual time a deployment gets to be ready.
const deployWithin = 10 * time.Minute

// Deploy adds the nodes of a deployment. It returns when they are healthy, or when their job is done. If that
// takes ten minutes of virtual time, the world fails.
func (w *World) Deploy(d Deployment) []*Node {
	c, err := d.container()
	if err != nil {
		w.misused("deployment %q: %v", d.Name, err)
	}
	var nodes []*Node
	for _, replica := range c.Replicas(max(d.Replicas, 1)) {
		nodes = append(nodes, w.startContainer(&container{Container: replica, endless: !d.Job}))
	}
	deadline := w.Now().Add(deployWithin)
	for _, n := range nodes {
		for pause := 10 * time.Millisecond; ; pause = min(2*pause, time.Second) {
			if err = d.ready(n); err == nil {
				break
			}
			if w.Now().After(deadline) {
				w.misused("node %s is not ready after %v: %v", n.name, deployWithin, err)
			}
			kernel.Sleep(pause)
		}
	}
	return nodes
}

func (d *Deployment) ready(n *Node) error {
	switch {
	case d.Job && !n.finished():
		return errors.New("its job is not done" + n.lastWords())
	case len(d.Ports) > 0 && !n.listensAt(n.ports().Open):
		return n.deafness(n.ports())
	case d.Await && !d.Job && len(d.Ports) == 0 && !n.hasStarted():
		return errors.New("it neither listens nor keeps running" + n.lastWords())
	case d.Health != nil:
		return d.Health(n)
	}
	return nil
}

// hasStarted reports whether the node's program listens, has run for a second, or has done its work.
func (n *Node) hasStarted() bool {
	listens := slices.ContainsFunc(n.ports().Open, func(p hooks.Port) bool { return !p.UDP && !p.Loopback })
	return n.finished() || n.Running() && (listens || n.course().lived >= time.Second)
}

func (d *Deployment) container() (c control.Container, err error) {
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
		Name: d.Name, Env: slices.Clone(d.Env), Dir: d.Dir, Restart: control.Restart(d.Restart),
		Listen: control.Listen{Service: d.Name, Ports: ports, Promised: ports, Required: true},
		Steps:  []control.Step{{Program: control.Program{Path: d.Program}, Args: append([]string{d.Name}, d.Args...)}},
	}
	if d.Files != nil {
		kernel.Unmarked(0, func() { kernel.OnRealMachine(func() { c.Files, err = hooks.ImageOf(d.Files) }) })
	}
	return c, err
}
