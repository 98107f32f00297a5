package sim

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/worker"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// A stackState is what a world knows about its containers as a whole. It is guarded by the directory's lock.
type stackState struct {
	faulty       bool // faults were injected, and the world was not healed since
	disturbances int  // how often that has changed, or a node was taken down

	composed []worker.Service // the nodes of compose files; see control.Node.NoteService
	leftOut  []worker.Service
	summary  []worker.Service // set at the end of the test
}

// noteFaults is called when faults are injected, and when the world is healed.
func (w *World) noteFaults(faulty bool) {
	w.dir.mu.Lock()
	defer w.dir.mu.Unlock()
	w.stack.faulty = faulty
	w.stack.disturbances++
}

// finishServices is called when the test's function has returned. A test need not ask whether its services are
// healthy, so this fails the world if one has never come up.
func (w *World) finishServices() {
	w.awaitListeners()
	w.awaitLoops()
	w.awaitRealLoops()
	summary := w.describeServices()
	w.dir.mu.Lock()
	defer w.dir.mu.Unlock()
	w.stack.summary = summary
}

// awaitListeners fails the world if a service that has to listen never does. Faults may have kept it from that,
// and it may be slow. So the world is healed first, and the service gets as much time as a deployment.
func (w *World) awaitListeners() {
	// A service that has opened some port is only a suspect, so waiting for it must not run into Config.MaxTime.
	hasTime := w.maxTime == 0 || w.Elapsed()+2*deployWithin < w.maxTime
	late := func() (*Node, string) {
		for _, n := range w.dir.all() {
			switch {
			case n.container == nil:
			case n.shouldListen() && !n.hasListened():
				return n, n.deafness(n.ports()).Error()
			case hasTime:
				if why := n.halfway(); why != "" {
					return n, why
				}
			}
		}
		return nil, ""
	}
	n, why := late()
	if n == nil || w.Failed() {
		return
	}
	w.Logf("the test has returned, but node %s has not come up yet; all faults end, and it gets %v more",
		n.name, deployWithin)
	w.Heal()
	deadline := w.Elapsed() + deployWithin
	if w.maxTime > 0 { // the limit would end the world too, but would not say why
		deadline = min(deadline, w.maxTime-time.Second)
	}
	for pause := 10 * time.Millisecond; n != nil; pause = min(2*pause, 5*time.Second) {
		left := deadline - w.Elapsed()
		if left <= 0 {
			w.failWith(&failure{message: fmt.Sprintf("node %s has not come up: %s", n.name, why), where: n.name})
			kernel.Stop()
		}
		kernel.Sleep(min(pause, left))
		n, why = late()
	}
}

// describeServices returns what the summary of a passing test says about the world's stack. Servers that the test
// has started itself are no news, unless programs run beside them.
func (w *World) describeServices() (all []worker.Service) {
	isStack := false
	for _, n := range w.dir.all() {
		s, server := worker.Service{Name: n.name}, false
		n.changeFaults(func(*faultState) {
			for _, noted := range w.stack.composed {
				if noted.Name == n.name {
					s = noted
				}
			}
			c := n.container
			switch server = c != nil && c.Server; {
			case c != nil && c.Spared:
			case s.Runs != nil:
			case server:
				s.Runs = []string{"a server"}
			case c != nil:
				if s.Runs = slices.Clone(c.ran); s.Runs == nil {
					s.Runs = []string{"its start script"}
				}
			}
			s.Exited = c != nil && c.succeeded && !c.history.failed
		})
		if s.Runs == nil {
			continue
		}
		if n.container != nil {
			is, listen := n.containerCondition(), &n.container.Listen
			h, _ := n.suspect()
			// A worker that prints its usage and exits is no failure, since one that runs like cron does the same.
			s.Stuck = is.Loops != nil || is.Waits || h.instant >= earlyEndsKept || n.waitsInVain()
			s.Of, s.Closed = listen.Service, n.neverOpened(listen.Promised)
			s.Addrs = n.addrs(cmp.Or(s.Of, n.name))
		}
		all, isStack = append(all, s), isStack || s.Composed || !server
	}
	if !isStack {
		return nil
	}
	w.dir.mu.Lock()
	defer w.dir.mu.Unlock()
	return append(all, w.stack.leftOut...)
}

// addrs returns where the test reaches the node's open TCP ports, given a name of the node.
func (n *Node) addrs(name string) (all []string) {
	for _, p := range n.ports().Open {
		if !p.UDP && !p.Loopback {
			all = append(all, fmt.Sprint(name, ":", p.Number))
		} else if !p.UDP && !n.container.Composed { // a program beside a compose file shares the test's localhost
			all = append(all, fmt.Sprint("localhost:", p.Number))
		}
	}
	return slices.Compact(all)
}

// noteStep notes for the summary that the container runs a step.
func (c *container) noteStep(s control.Step) {
	name := s.Program.Path
	if s.Script != nil && s.Programs() != nil {
		return // its guests are noted as they start
	}
	if !s.IsProgram() {
		if name = "a function"; len(s.Args) > 0 {
			name = path.Base(s.Args[0])
		}
	}
	if !slices.Contains(c.ran, name) {
		c.ran = append(c.ran, name)
	}
}
