package sim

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
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/machine"
	"github.com/terrella-go/terrella/internal/machine/goproc"
	"github.com/terrella-go/terrella/internal/machine/provision"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// On a node with a container image, the first process stands for the container runtime. The image's command and its
// health checks are the children of that process.

// An imageState is how far a container with an image has come.
type imageState struct {
	shortcut *provision.Shortcut // for its next start; nil if that has none
	runs     bool                // its present process has started the image's command
}

// prepareImage sets up a new node whose container has an image.
func (n *Node) prepareImage() {
	w, c := n.world, n.container
	w.noteImage(c.Image)
	n.machine.FromImage, c.variables = true, nil
	if !slices.ContainsFunc(c.Env, func(v string) bool { return strings.HasPrefix(v, "HOSTNAME=") }) {
		c.Env = append([]string{"HOSTNAME=" + n.machine.Name}, c.Env...)
	}
	if c.Inherited != nil { // what a job has left differs from world to world
		return
	}
	shortcut, err := provision.FirstStart(provision.Container{
		Root: c.Files, RootName: c.Image.RootName, Hostname: n.machine.Name, Hosts: c.Hosts,
		Start: c.startOf(c.Steps[0], true), Init: c.Image.Init, Time: w.start,
	})
	if err != nil {
		worldControl{w}.Refuse(fmt.Sprintf("node %s can't start the image %s: %v", n.name, c.Image.Name, err))
	}
	if shortcut != nil {
		c.Files, c.image.shortcut = shortcut.Files, shortcut
	}
}

// startOf returns how a process of the image begins.
func (c *container) startOf(s control.Step, main bool) machine.Start {
	return machine.Start{
		Path: s.Args[0], Args: s.Args, Env: c.Env, Dir: c.Dir, Credentials: c.Image.User, Umask: 0o022, Main: main,
	}
}

// runImage is the main function of a process that runs the command of an image.
func (n *Node) runImage(ctx context.Context, s control.Step) error {
	c := n.container
	var shortcut *provision.Shortcut
	n.changeFaults(func(*faultState) { shortcut, c.image = c.image.shortcut, imageState{} })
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
	n.changeFaults(func(*faultState) { c.image.runs = true })
	err := n.present().system.RunContainer(ctx, start, cmp.Or(c.StopSignal, syscall.SIGTERM), c.Image.Init)
	var end *goproc.EndError
	switch {
	case !errors.As(err, &end):
		return err
	case ctx.Err() != nil: // it has done what it was told, whatever its exit code
		n.noteStopCode(end.ExitCode())
		return nil
	}
	n.processEnded(err, false)
	return err
}

// runBesideInImage runs a step as a further process of the container, as docker exec does.
func (n *Node) runBesideInImage(s control.Step, limit time.Duration) error {
	var runs bool
	n.changeFaults(func(*faultState) { runs = n.container.image.runs })
	if !runs || !n.Running() {
		return errors.New("its process does not run")
	}
	p, result := n.present(), make(chan error, 1)
	go n.do(p, "command", func() { result <- p.system.RunBeside(n.container.startOf(s, false), s.Output, limit) })
	late := time.NewTimer(limit) // the node may be paused
	defer late.Stop()
	select {
	case err := <-result:
		return err
	case <-late.C:
		return fmt.Errorf("it did not end within %v", limit)
	case <-p.killed:
		return errors.New("the node's process has ended")
	}
}

// execInImage is runBesideInImage for a command with its own streams, variables and user.
func (n *Node) execInImage(c control.Command) (code int, err error) {
	start, p := n.container.startOf(c.Step, false), n.present()
	start.Env, start.Dir = control.MergeEnv(start.Env, c.Env), cmp.Or(c.Dir, start.Dir)
	if d := n.simDisk(); c.User != "" {
		hooks.Equip(d, func() {
			passwd, _ := disk.ReadFile(d, "etc/passwd") // an image needs neither
			groups, _ := disk.ReadFile(d, "etc/group")
			start.Credentials, _, err = users.Lookup(c.User, nil, string(passwd), string(groups))
		})
		if err != nil {
			return 0, err
		}
	}
	// The part of the first start that the cache skips takes time too, and has no process to run a command beside.
	for runs := false; !runs; kernel.Sleep(time.Millisecond) {
		if n.changeFaults(func(*faultState) { runs = n.container.image.runs }); !n.Running() {
			return 0, errors.New("the container does not run")
		}
	}
	code = control.Killed
	n.do(p, "command", func() { code, err = p.system.RunAttached(start, c.Stdin, c.Stdout, c.Stderr, c.Limit) })
	if err != nil {
		code = exitCode(err, false)
	}
	return code, err
}
