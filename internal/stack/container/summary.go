package container

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// ReadyWithin is how much virtual time a deployment gets to be ready.
const ReadyWithin = 10 * time.Minute

// AwaitListeners fails the world if a service that has to listen never does. Faults may have kept it from that, and it
// may be slow. So heal is called first, and the service gets as much time as a deployment. MaxTime is that of sim.Config.
func (r *Runtime) AwaitListeners(maxTime time.Duration, heal func()) {
	// A service that has opened some port is only a suspect, so waiting for it must not run into that limit.
	hasTime := maxTime == 0 || r.elapsed()+2*ReadyWithin < maxTime
	late := func() (*Container, string) {
		for _, c := range r.All() {
			switch {
			case c.shouldListen() && !c.hasListened():
				return c, c.deafness(c.ports()).Error()
			case hasTime:
				if why := c.halfway(); why != "" {
					return c, why
				}
			}
		}
		return nil, ""
	}
	c, why := late()
	if c == nil {
		return
	}
	r.World.Logf("the test has returned, but node %s has not come up yet; all faults end, and it gets %v more",
		c.Name, ReadyWithin)
	heal()
	deadline := r.elapsed() + ReadyWithin
	if maxTime > 0 { // the limit would end the world too, but would not say why
		deadline = min(deadline, maxTime-time.Second)
	}
	for pause := 10 * time.Millisecond; c != nil; pause = min(2*pause, 5*time.Second) {
		left := deadline - r.elapsed()
		if left <= 0 {
			message := fmt.Sprintf("node %s has not come up: %s", c.Name, why)
			r.World.Fail(results.Failure{Message: message, Node: c.Name}, nil, nil)
		}
		kernel.Sleep(min(pause, left))
		c, why = late()
	}
}

// NoteService tells the summary that a node runs a service of a compose file, or that the world does without one.
func (r *Runtime) NoteService(s results.Service) {
	r.locked(func() {
		if s.LeftOut != "" {
			r.leftOut = append(r.leftOut, s)
		} else {
			r.composed = append(r.composed, s)
		}
	})
}

// Summary returns what a passing test says about the world's stack. Servers that the test has started itself are no
// news, unless programs run beside them.
func (r *Runtime) Summary() (all []results.Service) {
	isStack := false
	for _, n := range r.Nodes.All() {
		s := results.Service{Name: n.Name}
		r.locked(func() {
			for _, noted := range r.composed {
				if noted.Name == n.Name {
					s = noted
				}
			}
		})
		if c := Of(n); c != nil {
			c.describe(&s)
		}
		if s.Runs != nil {
			all, isStack = append(all, s), isStack || s.Composed || !n.Server
		}
	}
	if !isStack {
		return nil
	}
	r.locked(func() { all = append(all, r.leftOut...) })
	return all
}

// describe completes what the summary says about the container.
func (c *Container) describe(s *results.Service) {
	c.locked(func() {
		switch {
		case c.Spared, s.Runs != nil:
		case c.Server:
			s.Runs = []string{"a server"}
		default:
			if s.Runs = slices.Clone(c.ran); s.Runs == nil {
				s.Runs = []string{"its start script"}
			}
		}
		s.Exited = c.succeeded && !c.history.failed
	})
	if s.Runs == nil {
		return
	}
	is := c.Condition()
	h, _ := c.suspect()
	// A worker that runs like cron also exits at once each time. But one that prints its usage, or lacks its
	// queue, finds no server.
	onlyExits := h.instant >= earlyEndsKept && !hooks.OfHost(c.node.Host).Heard().FoundServer
	s.Stuck = is.Loops != nil || is.Waits || onlyExits || c.waitsInVain()
	s.Closed = c.neverOpened(c.Listen.Promised)
	s.Addrs = c.addrs(cmp.Or(c.Listen.Service, c.Name))
}

// addrs returns where the test reaches the node's open TCP ports, given a name of the node.
func (c *Container) addrs(name string) (all []string) {
	for _, p := range c.ports().Open {
		if !p.UDP && !p.Loopback {
			all = append(all, fmt.Sprint(name, ":", p.Number))
		} else if !p.UDP && !c.Composed { // a program beside a compose file shares the test's localhost
			all = append(all, fmt.Sprint("localhost:", p.Number))
		}
	}
	return slices.Compact(all)
}

// noteStep notes for the summary that the container runs a step.
func (c *Container) noteStep(s control.Step) {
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
