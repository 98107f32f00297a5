package container

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
)

// A launch is a step, ready to run as a process.
type launch struct {
	control.Step
	linked *link.Linked // nil for a function, and for a program that the binary lacks
}

// launch prepares the machine for a process that runs a step.
func (c *Container) launch(s control.Step) launch {
	l, m := launch{Step: s}, c.node.Machine
	l.Dir = cmp.Or(s.Dir, c.Dir)
	if len(l.Args) == 0 {
		l.Args = []string{c.Name}
	}
	m.Executable = s.Executable
	m.Variables = slices.DeleteFunc(slices.Concat(c.variables, c.Env, s.Env), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return slices.Contains(s.Unset, name)
	})
	if s.IsProgram() {
		l.linked = link.Find(c.runtime.build(s.Program))
	}
	return l
}

var errSilentExit = errors.New("its server has exited with code 0")

// Next implements [node.Supervisor]: it prepares the node for the container's next step.
func (c *Container) Next() node.Launch {
	var s control.Step
	var renew bool
	n := c.node
	c.locked(func() {
		c.step, c.next, c.finished = min(c.next, len(c.Steps)-1), 0, false
		c.restarts.began, s = kernel.WorldTime(), c.Steps[c.step]
		c.noteStep(s)
		c.guestStarted, c.between, renew, c.renew = false, false, c.renew, false
	})
	if c.Composed {
		hooks.OfHost(n.Host).HideNames(false)
	}
	if renew {
		c.keepOnlyVolumes()
	}
	if c.Image != nil {
		n.Machine.ChangeDisk() // Docker writes /etc/hosts and its like at each start
	}
	c.noteBeginning()
	l := c.launch(s)
	c.locked(func() { c.launched = l })
	if c.step == 0 && len(c.Tmpfs) > 0 {
		d := n.Disk()
		hooks.OfDisk(d).Equip(func() {
			for _, dir := range c.Tmpfs {
				c.emptyDirectory(d, diskName(dir))
			}
		})
	}
	return node.Launch{
		Args: l.Args, Program: s.IsProgram(),
		Enter: func() { c.watchStart(); c.enter(l) },
		Boot: func(ctx context.Context) error {
			err := c.run(ctx, l)
			if err == nil && ctx.Err() == nil && c.Daemon && n.BlamesDisk(errSilentExit) {
				err = errSilentExit
			}
			if ctx.Err() == nil && (err == nil || c.tolerates()) {
				n.Ended(err, err == nil)
			}
			return err
		},
	}
}

// enter is the first thing that a process does: it enters its directory, and initializes its packages.
func (c *Container) enter(l launch) {
	w := c.runtime.World
	if l.Dir != "" {
		d := c.node.Disk()
		if info, err := d.Stat(diskName(l.Dir)); err != nil || !info.IsDir() {
			hooks.OfDisk(d).Equip(func() { d.MkdirAll(diskName(l.Dir), fs.ModePerm) }) // Chdir says what is wrong
		}
		if err := syscall.Chdir(l.Dir); err != nil {
			w.Print(fmt.Sprintf("terrella: cannot enter the directory %s: %v", l.Dir, err))
			syscall.Exit(1)
		}
	}
	if l.linked != nil && l.linked.Binary == "" {
		w.Initialize(l.linked.Packages...)
	} else if l.Script == nil && !l.InImage {
		w.Initialize()
	}
}

// run runs a step. It does not return from a program.
func (c *Container) run(ctx context.Context, l launch) error {
	switch {
	case l.Script != nil:
		return c.runScript(ctx, l.Step)
	case l.InImage:
		return c.runImage(ctx, l.Step)
	case l.Func != nil:
		return l.Func(ctx)
	case l.linked == nil:
		select {} // the world is about to end
	case l.linked.Binary != "":
		c.runWithC(l)
	}
	l.linked.Main()
	os.Exit(0)
	return nil
}

// WorkingDir returns the working directory of the present step.
func (c *Container) WorkingDir() (dir string) {
	c.locked(func() { dir = c.launched.Dir })
	return dir
}
