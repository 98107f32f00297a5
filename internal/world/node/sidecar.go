package node

import (
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
)

// A Sidecar is a further process of a node: a health check, or a Go program that a script has started. The latter is
// called a guest of that script.
type Sidecar struct {
	Process
	Step   control.Step
	Parent kernel.Group // the process whose script has started it; 0 for none
	Serves bool         // it descends from the node's own process, and so is a part of the service
	Began  time.Time
	Result chan Ending

	Signalled atomic.Bool // its script has passed a signal on to it
	// Exit is how a guest has ended, and ExitStack where it has called os.Exit.
	Exit      machine.Exit
	ExitStack kernel.Stack
}

// An Ending is how a sidecar has ended by itself.
type Ending struct {
	machine.Exit
	Err error // nil if it has succeeded
}

// IsService reports whether the sidecar is a Go program that the node's start script has started.
func (s *Sidecar) IsService() bool { return s.Serves && s.Step.IsProgram() }

// end ends the sidecar from one of its own goroutines. It does not return.
func (s *Sidecar) end(how Ending) {
	select {
	case s.Result <- how:
	default: // another goroutine was first
	}
	select {} // until it is killed
}

// exit is os.Exit in a sidecar.
func (s *Sidecar) exit(code int, reason string) {
	if code == 0 && reason == "" {
		s.end(Ending{})
	}
	s.end(Ending{machine.Exit{Code: code}, fmt.Errorf("it ended with exit code %d%s", code, s.System.LastWords())})
}

// NewSidecar returns a process that has no goroutine yet. Prepare describes it, and sets the machine up for it.
func (n *Node) NewSidecar(prepare func(*Sidecar)) *Sidecar {
	s := &Sidecar{Began: kernel.WorldTime(), Result: make(chan Ending, 1)}
	kernel.Unmarked(0, func() {
		m := n.Machine
		defer func(print func(string), exit func(int, string), executable string, variables []string) {
			m.Print, m.Exit, m.Executable, m.Variables = print, exit, executable, variables
		}(m.Print, m.Exit, m.Executable, m.Variables)
		prepare(s)
		m.Exit = func(code int, reason string) { n.sidecarExits(s, code, reason) }
		s.Process = Process{Group: kernel.NewGroup(), System: goproc.New(m), Killed: make(chan struct{})}
		s.Group.SetProcess(s.System, goproc.Hosted)
		s.Group.NewVariables(false, s.Step.Args...)
	})
	return s
}

// sidecarExits ends a sidecar. Whoever has started it decides what follows, unless the node's service is in a panic. It
// does not return.
func (n *Node) sidecarExits(s *Sidecar, code int, reason string) {
	if s.IsService() {
		if panics := kernel.Panics(); code != 0 && len(panics) > 0 && !n.PanicIsCrash(panics) {
			n.Exit(code, reason)
		}
		stack := kernel.PanicStack()
		n.locked(func() { s.ExitStack = stack })
	}
	s.exit(code, reason)
}

// StartSidecar runs the main goroutine of a sidecar.
func (n *Node) StartSidecar(s *Sidecar, main func() error) {
	n.locked(func() { n.sidecars = append(n.sidecars, s) })
	n.Adopt(s.Group)
	s.Group.Go(n.nextKey("sidecar"), func() {
		what := "a command on node " + n.Name
		if s.Serves {
			what = "node " + n.Name
		}
		n.cluster.World.Guard(what, func() {
			if err := main(); err != nil {
				s.end(Ending{machine.Exit{Code: 1}, err})
			}
			s.end(Ending{})
		})
	})
}

// RemoveSidecar kills a sidecar and those that it has started, while the node goes on.
func (n *Node) RemoveSidecar(s *Sidecar) {
	n.locked(func() { n.sidecars = slices.DeleteFunc(n.sidecars, func(o *Sidecar) bool { return o == s }) })
	children := n.guests(s.Process)
	s.kill()
	s.System.End()
	s.System.CloseFiles()
	for _, child := range children {
		n.RemoveSidecar(child)
	}
}

// RemoveGuest is RemoveSidecar for a guest that has ended.
func (n *Node) RemoveGuest(s *Sidecar, exit machine.Exit) {
	if n.RemoveSidecar(s); s.IsService() {
		n.locked(func() { s.Exit, n.lastGuest = exit, s })
	}
}

// LastGuest returns the Go program of the present start script that has ended last, or nil.
func (n *Node) LastGuest() (s *Sidecar) {
	n.locked(func() { s = n.lastGuest })
	return s
}

// endSidecars kills the node's other processes. The caller may be in one of them, and has more to do. So that one is
// left to the function that it returns, which does not return then.
func (n *Node) endSidecars() (endOwn func()) {
	endOwn = func() {}
	own := n.CurrentSidecar()
	var all []*Sidecar
	n.locked(func() { all, n.sidecars = n.sidecars, nil })
	for _, s := range all {
		if s.System.End(); s == own {
			endOwn = s.kill
		} else {
			s.kill()
		}
	}
	return endOwn
}

// Sidecars returns those that run.
func (n *Node) Sidecars() (all []*Sidecar) {
	if n.Supervisor != nil {
		n.locked(func() { all = slices.Clone(n.sidecars) })
	}
	return all
}

// CurrentSidecar returns the sidecar of the calling goroutine, nil if that is in none of this node.
func (n *Node) CurrentSidecar() *Sidecar {
	m, _ := kernel.Now()
	for _, s := range n.Sidecars() {
		if s.Group == m.Group {
			return s
		}
	}
	return nil
}

// guests returns the sidecars that a process has started.
func (n *Node) guests(p Process) []*Sidecar {
	return slices.DeleteFunc(n.Sidecars(), func(s *Sidecar) bool { return s.Parent != p.Group })
}

// groups returns the goroutines of the node's own process p, and of its guests. Faults strike them together.
func (n *Node) groups(p Process) []kernel.Group {
	groups := []kernel.Group{p.Group}
	for _, s := range n.guests(p) {
		groups = append(groups, s.Group)
	}
	return groups
}

// missedSignal returns an addition to the news that a process has not stopped, if its start script is to blame.
func (n *Node) missedSignal(p Process) (why string) {
	for _, s := range n.guests(p) {
		if s.Step.IsProgram() && !s.Signalled.Load() {
			why = fmt.Sprintf(": the signal went to the shell, and not to %s. Start that with exec", s.Step.Args[0])
		}
	}
	return why
}
