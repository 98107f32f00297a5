package container

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/node"
)

// This file runs commands beside the container's own process, as docker exec does.

// newSidecar returns a process for a step, and its main function. Prepare sets the machine up for that process.
func (c *Container) newSidecar(s control.Step, prepare func(*node.Sidecar)) (_ *node.Sidecar, main func() error) {
	var l launch
	p := c.node.NewSidecar(func(p *node.Sidecar) {
		l = c.launch(s)
		p.Step = l.Step
		prepare(p)
	})
	return p, func() error {
		c.enter(l)
		return c.run(context.Background(), l)
	}
}

// RunBeside runs a step, and returns an error unless it succeeds within the limit. Its output is not logged.
func (c *Container) RunBeside(s control.Step, limit time.Duration) (err error) {
	if s.InImage {
		return c.runBesideInImage(s, limit)
	}
	if !c.node.Running() {
		return ErrDown
	}
	p, main := c.newSidecar(s, func(*node.Sidecar) { c.node.Machine.Print = func(string) {} })
	c.node.StartSidecar(p, main)
	late := time.NewTimer(limit)
	defer late.Stop()
	select {
	case how := <-p.Result:
		err = how.Err
	case <-late.C:
		err = fmt.Errorf("it did not end within %v", limit)
	case <-p.Killed:
		return errors.New("the node's process has ended")
	}
	c.node.RemoveSidecar(p)
	return err
}

// Exec is RunBeside for a command with its own streams. It returns the exit code. The error says why the command has not
// run to its end.
func (c *Container) Exec(command control.Command) (code int, err error) {
	if command.InImage {
		return c.execInImage(command)
	}
	if !c.node.Running() {
		return 0, errors.New("the container does not run")
	}
	p, main := c.newSidecar(command.Step, func(*node.Sidecar) {})
	p.System.Attach(command.Stdin, command.Stdout, command.Stderr)
	c.node.StartSidecar(p, main)
	var late <-chan time.Time
	if command.Limit > 0 {
		late = time.After(command.Limit)
	}
	code = control.Killed
	select {
	case how := <-p.Result:
		code = how.Status()
	case <-late:
	case <-p.Killed:
		return code, nil
	}
	c.node.RemoveSidecar(p)
	return code, nil
}
