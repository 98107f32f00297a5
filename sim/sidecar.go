package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/machine"
	"github.com/terrella-go/terrella/internal/machine/goproc"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// A sidecar is a further process of a node: a health check, or a Go program that a script has started.
type sidecar struct {
	handle
	launch
	parent kernel.Group // the process whose script has started it; 0 for none
	serves bool         // it descends from the node's own process, and so is a part of the service
	began  time.Time
	result chan ending

	signalled atomic.Bool // its script has passed a signal on to it
}

// An ending is how a sidecar has ended by itself.
type ending struct {
	machine.Exit
	err error // nil if it has succeeded
}

// end ends the sidecar from one of its own goroutines. It does not return.
func (p *sidecar) end(how ending) {
	select {
	case p.result <- how:
	default: // another goroutine was first
	}
	select {} // until it is killed
}

// newSidecar returns a process for a step. It has no goroutine yet. Prepare sets the machine up for that process.
func (n *Node) newSidecar(s control.Step, prepare func(*machine.Machine, *sidecar)) *sidecar {
	p := &sidecar{began: kernel.WorldTime(), result: make(chan ending, 1)}
	kernel.Unmarked(0, func() {
		m := n.machine
		defer func(print func(string), exit func(int, string), executable string, variables []string) {
			m.Print, m.Exit, m.Executable, m.Variables = print, exit, executable, variables
		}(m.Print, m.Exit, m.Executable, m.Variables)
		m.Exit = func(code int, reason string) { p.exit(code, reason) }
		p.launch = n.launch(s)
		prepare(m, p)
		p.handle = handle{group: kernel.NewGroup(), system: goproc.New(m), killed: make(chan struct{})}
		p.group.SetProcess(p.system, goproc.Hosted)
		p.group.NewVariables(false, p.Args...)
	})
	return p
}

// exit is os.Exit in a sidecar.
func (p *sidecar) exit(code int, reason string) {
	if code == 0 && reason == "" {
		p.end(ending{})
	}
	p.end(ending{machine.Exit{Code: code}, fmt.Errorf("it ended with exit code %d%s", code, p.system.LastWords())})
}

// startSidecar runs the main goroutine of a sidecar. Begin is its first call.
func (n *Node) startSidecar(p *sidecar, begin func()) {
	var number uint64
	n.changeFaults(func(*faultState) {
		n.jobs++
		n.container.sidecars, number = append(n.container.sidecars, p), n.jobs
	})
	n.world.dir.own(p.group, n)
	p.group.Go(n.key.Name("sidecar").Num(number), func() {
		begin()
		what := "a command on node " + n.name
		if p.serves {
			what = "node " + n.name
		}
		n.world.guard(what, func() {
			p.enter(n)
			if err := p.run(context.Background(), n); err != nil {
				p.end(ending{machine.Exit{Code: 1}, err})
			}
			p.end(ending{})
		})
	})
}

// removeSidecar kills a sidecar and those that it has started, while the node goes on.
func (n *Node) removeSidecar(p *sidecar) {
	var children []*sidecar
	n.changeFaults(func(*faultState) {
		c := n.container
		c.sidecars = slices.DeleteFunc(c.sidecars, func(o *sidecar) bool { return o == p })
		children = slices.DeleteFunc(slices.Clone(c.sidecars), func(o *sidecar) bool { return o.parent != p.group })
	})
	n.end(p.handle)
	p.system.End()
	p.system.CloseFiles()
	for _, child := range children {
		n.removeSidecar(child)
	}
}

// runBeside runs a step as a second process of the node, as docker exec does. Its output is not logged.
func (n *Node) runBeside(s control.Step, limit time.Duration) (err error) {
	if !n.Running() {
		return errors.New("its process does not run")
	}
	p := n.newSidecar(s, func(m *machine.Machine, _ *sidecar) { m.Print = func(string) {} })
	n.startSidecar(p, func() {})
	late := time.NewTimer(limit)
	defer late.Stop()
	select {
	case how := <-p.result:
		err = how.err
	case <-late.C:
		err = fmt.Errorf("it did not end within %v", limit)
	case <-p.killed:
		return errors.New("the node's process has ended")
	}
	n.removeSidecar(p)
	return err
}

// execBeside is runBeside for a command with its own streams.
func (n *Node) execBeside(c control.Command) (code int, err error) {
	if !n.Running() {
		return 0, errors.New("the container does not run")
	}
	p := n.newSidecar(c.Step, func(*machine.Machine, *sidecar) {})
	p.system.Attach(c.Stdin, c.Stdout, c.Stderr)
	n.startSidecar(p, func() {})
	var late <-chan time.Time
	if c.Limit > 0 {
		late = time.After(c.Limit)
	}
	code = control.Killed
	select {
	case how := <-p.result:
		code = how.Status()
	case <-late:
	case <-p.killed:
		return code, nil
	}
	n.removeSidecar(p)
	return code, nil
}

// endSidecars kills the node's other processes. The caller may be in one of them, and has more to do. So that one is
// left to the function that it returns, which does not return then.
func (n *Node) endSidecars() (endOwn func()) {
	endOwn = func() {}
	if n.container == nil {
		return endOwn
	}
	own := n.currentSidecar()
	var all []*sidecar
	n.changeFaults(func(*faultState) { all, n.container.sidecars = n.container.sidecars, nil })
	for _, p := range all {
		if p.system.End(); p == own {
			endOwn = func() { n.end(p.handle) }
		} else {
			n.end(p.handle)
		}
	}
	return endOwn
}

// currentSidecar returns the sidecar of the calling goroutine, nil if that is in none of this node.
func (n *Node) currentSidecar() (found *sidecar) {
	if n.container == nil {
		return nil
	}
	m, _ := kernel.Now()
	kernel.Unmarked(0, func() {
		n.changeFaults(func(*faultState) {
			for _, p := range n.container.sidecars {
				if p.group == m.Group {
					found = p
				}
			}
		})
	})
	return found
}

// endIfSidecar ends the current process for a panic if it is a sidecar of the node. Otherwise it returns.
func (n *Node) endIfSidecar(err error) {
	if p := n.currentSidecar(); p != nil {
		p.end(ending{machine.Exit{Code: 2}, err})
	}
}
