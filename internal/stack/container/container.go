package container

import (
	"cmp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
)

// A Container is what a deployment says about a node, and how far its processes have come.
type Container struct {
	control.Container
	runtime   *Runtime
	node      *node.Node
	variables []string // of the machine, without the container's
	recycled  recycledFiles

	// What follows is guarded by the runtime's lock.
	step          int          // that the present process runs
	next          int          // that the next process runs
	launched      launch       // the present step
	finished      bool         // its last step has succeeded, and no policy starts it again
	succeeded     bool         // its last step has, since it got its steps
	said          string       // the last words of the process before
	stopCode      int          // the exit code with which its process has obeyed a stop
	between       bool         // its process has ended, and another of its steps follows
	renew         bool         // its next start is that of a new container
	guestStarted  bool         // its present start script has started a Go program
	mainGoroutine uint64       // of the present process; see watchStart
	ran           []string     // the programs of the steps that it has started
	formerFiles   *hooks.Image // that its disk still has, if it has got others
	restarts      restarts
	history       history
	image         imageState
	faults        serviceFaults
}

// New returns a container that has not started yet, and its node. The options have what the world gives to each node.
func (r *Runtime) New(described control.Container, o node.Options) (*Container, *node.Node) {
	c := &Container{Container: described, runtime: r}
	o.Supervisor, o.Internal, o.Server, o.RestartAtHeal = c, c.Internal, c.Server, c.RestartAtHeal
	o.Sharing = c.Sharing
	o.PanicsFail = c.Restart != api.RestartNever && !c.Server
	if c.Programs != nil { // faults of the disk spare scripts and guests, as they spare all other programs
		o.Immune = func(name string) bool { return slices.Contains(c.Programs, "/"+name) }
	}
	c.node = r.Nodes.New(o)
	return c, c.node
}

// Check fails the world unless a container can run. It has the test binary linked with the container's programs.
func (r *Runtime) Check(c *control.Container) {
	for _, v := range c.Env {
		if name, _, ok := strings.Cut(v, "="); !ok || name == "" || strings.Contains(v, "\x00") {
			r.World.Misused(`node %q has the variable %q; want "NAME=value"`, c.Name, v)
		}
	}
	r.linkSteps(c.Steps)
}

// Start adds the container's node to the world, and starts its first step. Recorded says that the run is recorded.
func (c *Container) Start(recorded bool) {
	n, w := c.node, c.runtime.World
	c.runtime.Nodes.Add(n)
	m := n.Machine
	c.variables, m.Name, m.MoreHosts = m.Variables, cmp.Or(c.Hostname, c.Name), c.Hosts
	if log := m.Print; c.Printed != nil {
		m.Print = func(line string) { log(line); c.Printed(line) }
	}
	if c.Recycles != "" && (recorded || c.Replicable) {
		m.Discards = c.keepRecycled
	}
	if c.Faults != nil || c.Internal {
		m.Faults = c.readFaults
	}
	for _, alias := range c.Aliases {
		if err := hooks.OfHost(n.Host).AddName(alias); err != nil {
			w.Misused("node %q: %v", c.Name, err)
		}
	}
	if c.Composed {
		kernel.Unmarked(0, func() { hooks.OfHost(n.Host).Contain(c.Sink) })
	}
	if c.SinkPort != 0 {
		kernel.Unmarked(0, func() { hooks.OfHost(n.Host).SinkPort(uint16(c.SinkPort)) })
	}
	if c.Address.IsValid() {
		if err := hooks.OfHost(n.Host).FixAddress(c.Address); err != nil {
			w.Misused("node %q: %v", c.Name, err)
		}
	}
	if c.Image != nil {
		c.prepareImage()
	}
	if c.Sharing != nil {
		n.Disk() // its volumes get their first files now, before the services that depend on it look for them
	}
	c.inherit(c.Inherited)
	n.Start(node.Launch{})
	if c.Started != nil {
		c.Started(n.Handle.Handle())
	}
}

func (c *Container) locked(f func()) { c.runtime.locked(f) }

// ShapeDisk implements [node.Supervisor].
func (c *Container) ShapeDisk(o *disk.Options, chosen bool) {
	server, image := c.Server, c.Image != nil
	if s := c.Sharing; s != nil {
		server, image = s.Server, s.Image
	}
	if server && !chosen {
		o.Personality = disk.Ext4Ordered
		if image { // some servers, such as MySQL 8.4, survive a power failure only on such a drive
			o.Drive = disk.ProtectedCache
		}
	}
	if c.Files != nil {
		o.Files = c.Files
	}
}

// StopWith implements [node.Supervisor].
func (c *Container) StopWith() (syscall.Signal, time.Duration) { return c.StopSignal, c.StopGrace }

// Finished implements [node.Supervisor].
func (c *Container) Finished() (is bool) {
	c.locked(func() { is = c.finished })
	return is
}

// Succeeded reports whether the container's last step has succeeded since it got its steps.
func (c *Container) Succeeded() (has bool) {
	c.locked(func() { has = c.succeeded })
	return has
}

// Hint implements [node.Supervisor].
func (c *Container) Hint() string {
	if c.Advice == nil {
		return ""
	}
	return c.Advice()
}

// Exited implements [node.Supervisor].
func (c *Container) Exited() {
	if !c.between {
		c.hideNames()
	}
}

// hideNames takes the names of a stopped container out of the name service, as Docker does.
func (c *Container) hideNames() {
	if c.Composed {
		kernel.Unmarked(0, func() { hooks.OfHost(c.node.Host).HideNames(true) })
	}
}

// LastWords returns the last line of the node's output, as an addition to a sentence. It says so if that line is not
// from the latest process, which may have ended for another reason.
func (c *Container) LastWords() string {
	said := c.node.Process().System.LastWords()
	c.locked(func() {
		if _, line, ok := strings.Cut(c.said, ": "); ok && said == "" {
			said = "; the last line of an earlier process is: " + line
		}
	})
	return said
}

// Halt stops the container as docker stop does, and no fault starts it again. It returns the exit code.
func (c *Container) Halt(grace time.Duration) (code int) {
	began := kernel.WorldTime()
	c.locked(func() { c.StopGrace, c.finished, c.stopCode = grace, true, 0 })
	if grace > 0 {
		c.node.Stop()
	} else {
		c.node.Kill()
	}
	if kernel.Since(began) >= grace {
		return control.Killed
	}
	c.locked(func() { code = c.stopCode })
	return code
}
