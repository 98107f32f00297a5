package container

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
)

// On a node with a container image, the first process stands for the container runtime. The image's command and its
// health checks are the children of that process.

// An imageState is how far a container with an image has come.
type imageState struct {
	shortcut *provision.Shortcut // for its next start; nil if that has none
	runs     bool                // its present process has started the image's command
}

// prepareImage sets up a new node whose container has an image.
func (c *Container) prepareImage() {
	r := c.runtime
	r.locked(func() { r.images = append(r.images, c.Image) })
	c.node.Machine.FromImage, c.variables = true, nil
	c.setHostname()
	if !c.Steps[0].InImage { // it has programs of the test, which no rehearsal can run
		c.node.Machine.ImageUser = c.Image.User
		return
	}
	if c.Inherited != nil || c.Sharing != nil { // what others have left in a volume differs from world to world
		return
	}
	shortcut, err := provision.FirstStart(provision.Container{
		Root: c.Files, RootName: c.Image.RootName, Hostname: c.node.Machine.Name, Hosts: c.Hosts,
		Start: c.startOf(c.Steps[0], true), Init: c.Image.Init, Time: r.Nodes.Start,
	})
	if err != nil {
		r.World.Refuse(fmt.Sprintf("node %s can't start the image %s: %v", c.Name, c.Image.Name, err))
	}
	if shortcut != nil {
		c.Files, c.image.shortcut = shortcut.Files, shortcut
	}
}

// startOf returns how a process of the image begins.
func (c *Container) startOf(s control.Step, main bool) machine.Start {
	return machine.Start{
		Path: s.Args[0], Args: s.Args, Env: c.Env, Dir: c.Dir, Credentials: c.Image.User, Umask: 0o022, Main: main,
	}
}

// runImage is the main function of a process that runs the command of an image.
func (c *Container) runImage(ctx context.Context, s control.Step) error {
	var shortcut *provision.Shortcut
	c.locked(func() { shortcut, c.image = c.image.shortcut, imageState{} })
	start := c.startOf(s, true)
	if shortcut != nil {
		start = shortcut.Start
		kernel.Sleep(shortcut.Takes) // the times of its files must not lie in the future
		for _, line := range shortcut.Lines {
			if c.Printed != nil {
				c.Printed(line)
			}
		}
	}
	c.locked(func() { c.image.runs = true })
	err := c.node.Process().System.RunContainer(ctx, start, cmp.Or(c.StopSignal, syscall.SIGTERM), c.Image.Init)
	var end *goproc.EndError
	switch {
	case !errors.As(err, &end):
		return err
	case ctx.Err() != nil: // it has done what it was told, whatever its exit code
		c.noteStopCode(end.ExitCode())
		return nil
	}
	c.node.Ended(err, false)
	return err
}

// runBesideInImage runs a step as a further process of the container, as docker exec does.
func (c *Container) runBesideInImage(s control.Step, limit time.Duration) error {
	var runs bool
	c.locked(func() { runs = c.image.runs })
	if !runs || !c.node.Running() {
		return ErrDown
	}
	p, result := c.node.Process(), make(chan error, 1)
	go c.node.Do(p, "command", func() { result <- p.System.RunBeside(c.startOf(s, false), s.Output, limit) })
	late := time.NewTimer(limit) // the node may be paused
	defer late.Stop()
	select {
	case err := <-result:
		return err
	case <-late.C:
		return fmt.Errorf("it did not end within %v", limit)
	case <-p.Killed:
		return errors.New("the node's process has ended")
	}
}

// execInImage is runBesideInImage for a command with its own streams, variables and user.
func (c *Container) execInImage(command control.Command) (code int, err error) {
	start, p := c.startOf(command.Step, false), c.node.Process()
	start.Env, start.Dir = control.MergeEnv(start.Env, command.Env), cmp.Or(command.Dir, start.Dir)
	if d := c.node.Disk(); command.User != "" {
		hooks.OfDisk(d).Equip(func() {
			passwd, _ := disk.ReadFile(d, "etc/passwd") // an image needs neither
			groups, _ := disk.ReadFile(d, "etc/group")
			start.Credentials, _, err = users.Lookup(command.User, nil, string(passwd), string(groups))
		})
		if err != nil {
			return 0, err
		}
	}
	// The part of the first start that the cache skips takes time too, and has no process to run a command beside.
	for runs := false; !runs; kernel.Sleep(time.Millisecond) {
		if c.locked(func() { runs = c.image.runs }); !c.node.Running() {
			return 0, errors.New("the container does not run")
		}
	}
	code = control.Killed
	c.node.Do(p, "command", func() {
		code, err = p.System.RunAttached(start, command.Stdin, command.Stdout, command.Stderr, command.Limit)
	})
	if err != nil {
		code = exitCode(err, false)
	}
	return code, err
}

// setHostname gives the container of an image the variable that Docker sets.
func (c *Container) setHostname() {
	if !slices.ContainsFunc(c.Env, func(v string) bool { return strings.HasPrefix(v, "HOSTNAME=") }) {
		c.Env = append([]string{"HOSTNAME=" + c.node.Machine.Name}, c.Env...)
	}
}
