package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/reexec/link"
	"github.com/terrella-go/terrella/internal/trace"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// A container is what a deployment says about a node, and how far its processes have come. It is guarded by the
// directory's lock.
type container struct {
	control.Container
	endless   bool     // its program runs again after each fault, even if it has finished
	variables []string // of the machine, without the container's

	step      int    // that the present process runs
	next      int    // that the next process runs
	finished  bool   // its last step has succeeded, and no policy starts it again
	succeeded bool   // its last step has, since it got its steps
	said      string // the last words of the process before
	stopCode  int    // the exit code with which its process has obeyed a stop
	restarts  restarts
	history   history
	ran       []string // the programs of the steps that it has started
	sidecars  []*sidecar
	guests    guests
	image     imageState
	between   bool // its process has ended, and another of its steps follows
	renew     bool // its next start is that of a new container

	mainGoroutine uint64 // of the present process; see watchStart
}

func (w *World) startContainer(c *container) *Node {
	for _, v := range c.Env {
		if name, _, ok := strings.Cut(v, "="); !ok || name == "" || strings.Contains(v, "\x00") {
			w.Fatalf(`sim: node %q has the variable %q; want "NAME=value"`, c.Name, v)
		}
	}
	w.need(c.Steps)
	n := w.addNode(&Node{name: c.Name, container: c})
	c.variables = n.machine.Variables
	n.machine.Name, n.machine.MoreHosts = cmp.Or(c.Hostname, c.Name), c.Hosts
	n.keepRecycled(c.Recycles, c.Replicable)
	if c.Faults != nil || c.Internal {
		n.machine.Faults = n.readFaults
	}
	for _, alias := range c.Aliases {
		if err := hooks.AddName(n.host, alias); err != nil {
			w.misused("node %q: %v", c.Name, err)
		}
	}
	if c.Composed {
		kernel.Unmarked(0, func() { hooks.Contain(n.host, c.Sink) })
	}
	if c.SinkPort != 0 {
		kernel.Unmarked(0, func() { hooks.SinkPort(n.host, uint16(c.SinkPort)) })
	}
	if c.Address.IsValid() {
		if err := hooks.FixAddress(n.host, c.Address); err != nil {
			w.misused("node %q: %v", c.Name, err)
		}
	}
	if c.Image != nil {
		n.prepareImage()
	}
	n.inherit(c.Inherited)
	n.start(trace.Start)
	if c.Started != nil {
		c.Started(n)
	}
	return n
}

// A launch is a step, ready to run as a process.
type launch struct {
	control.Step
	linked *link.Linked // nil for a function, and for a program that the binary lacks
}

// launch prepares the machine for a process that runs a step.
func (n *Node) launch(s control.Step) launch {
	c, l := n.container, launch{Step: s}
	l.Dir = cmp.Or(s.Dir, c.Dir)
	if len(l.Args) == 0 {
		l.Args = []string{n.name}
	}
	n.machine.Variables, n.machine.Executable = slices.Concat(c.variables, c.Env, s.Env), s.Executable
	n.machine.Variables = slices.DeleteFunc(n.machine.Variables, func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return slices.Contains(s.Unset, name)
	})
	if s.IsProgram() {
		l.linked = link.Find(n.world.build(s.Program))
	}
	return l
}

var errSilentExit = errors.New("its server has exited with code 0")

// nextStep makes the next step of the node's container that of its next process.
func (n *Node) nextStep() {
	var s control.Step
	var renew bool
	c := n.container
	n.changeFaults(func(*faultState) {
		c.step, c.next, c.finished = min(c.next, len(c.Steps)-1), 0, false
		c.restarts.began, s = kernel.WorldTime(), c.Steps[c.step]
		c.noteStep(s)
		c.guests, c.between, renew, c.renew = guests{}, false, c.renew, false
	})
	if c.Composed {
		hooks.HideNames(n.host, false)
	}
	if renew {
		n.keepOnlyVolumes()
	}
	if c.Image != nil {
		n.machine.ChangeDisk() // Docker writes /etc/hosts and its like at each start
	}
	n.noteBeginning()
	l := n.launch(s)
	n.changeFaults(func(*faultState) {
		n.args, n.program, n.step = l.Args, s.IsProgram(), l
		n.boot = func(ctx context.Context, n *Node) error {
			err := l.run(ctx, n)
			if err == nil && ctx.Err() == nil && c.Daemon && n.blamesDisk(errSilentExit) {
				err = errSilentExit
			}
			if ctx.Err() == nil && (err == nil || n.tolerates()) {
				n.processEnded(err, err == nil)
			}
			return err
		}
	})
	if c.step == 0 && len(c.Tmpfs) > 0 {
		d := n.simDisk()
		hooks.Equip(d, func() {
			for _, dir := range c.Tmpfs {
				emptyDirectory(d, diskName(dir))
			}
		})
	}
}

// diskName returns the name that a disk has for an absolute path.
func diskName(name string) string { return cmp.Or(path.Clean("/" + name)[1:], ".") }

// emptyDirectory removes what it can. A fault of the disk may leave something.
func emptyDirectory(d *disk.Disk, dir string) {
	entries, _ := d.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() {
			emptyDirectory(d, path.Join(dir, e.Name()))
		}
		d.Remove(path.Join(dir, e.Name()))
	}
}

// enter is the first thing that a process does: it enters its directory, and initializes its packages.
func (l launch) enter(n *Node) {
	if l.Dir != "" {
		d := n.simDisk()
		if info, err := d.Stat(diskName(l.Dir)); err != nil || !info.IsDir() {
			hooks.Equip(d, func() { d.MkdirAll(diskName(l.Dir), fs.ModePerm) }) // Chdir says what is wrong
		}
		if err := syscall.Chdir(l.Dir); err != nil {
			n.world.addLine(fmt.Sprintf("terrella: cannot enter the directory %s: %v", l.Dir, err))
			syscall.Exit(1)
		}
	}
	if l.linked != nil && l.linked.Binary == "" {
		n.world.initialize(l.linked.Packages...)
	} else if l.Script == nil && !l.InImage {
		n.world.initialize()
	}
}

// run runs the step. It does not return from a program.
func (l launch) run(ctx context.Context, n *Node) error {
	switch {
	case l.Script != nil:
		return n.runScript(ctx, l.Step)
	case l.InImage:
		return n.runImage(ctx, l.Step)
	case l.Func != nil:
		return l.Func(ctx)
	case l.linked == nil:
		select {} // the world is about to end
	case l.linked.Binary != "":
		n.runWithC(l)
	}
	l.linked.Main()
	os.Exit(0)
	return nil
}

// lastWords returns the last line of the node's output, as an addition to a sentence. It says so if that line is not
// from the latest process, which may have ended for another reason.
func (n *Node) lastWords() string {
	said := n.present().system.LastWords()
	n.changeFaults(func(*faultState) {
		if _, line, ok := strings.Cut(n.container.said, ": "); ok && said == "" {
			said = "; the last line of an earlier process is: " + line
		}
	})
	return said
}

// finished reports whether the node has run a job to its end.
func (n *Node) finished() bool {
	n.world.dir.mu.Lock()
	defer n.world.dir.mu.Unlock()
	return n.container != nil && n.container.finished
}

// staysFinished brings the machine of a finished job back, without a process. It reports whether it is one.
func (n *Node) staysFinished(host func(*simnet.Host)) bool {
	if n.container == nil || !n.finished() {
		return false
	}
	n.become(exited)
	host(n.host)
	return true
}

// hideNames takes the names of a stopped container out of the name service, as Docker does.
func (n *Node) hideNames() {
	if n.container != nil && n.container.Composed {
		kernel.Unmarked(0, func() { hooks.HideNames(n.host, true) })
	}
}

// advice returns a further line for the message of a process that has given up, or "".
func (n *Node) advice() (line string) {
	if n != nil && n.container != nil && n.container.Advice != nil {
		kernel.Unmarked(0, func() { line = n.container.Advice() })
	}
	if line != "" {
		line = "\n" + line
	}
	return line
}
