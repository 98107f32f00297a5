package container

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
)

// A course is how far one process of a container has come.
type course struct {
	step  int
	opens int // how many ports it has opened
	lived time.Duration
}

// A history tells whether a container is in a crash loop. That can't be seen at one moment, since each of its
// processes may look healthy for a while. So the present process has to get further than those that ended early.
type history struct {
	opensBefore, disturbancesBefore int // of the host and of the world, when the present process began

	ended   string // how a process last ended by itself
	endedIn int    // the incarnation of that process
	failed  bool   // it did not exit with code 0

	early       []course // of the last processes, which have all ended early; the latest is last
	undisturbed int      // how many of the latest of these had no fault to blame
	instant     int      // how many of the last processes have exited with code 0 within a second
}

// Two early ends in a row make a container suspect. Three are kept, so that one long life among them doesn't raise
// the bar for the next process.
const suspectAfter, earlyEndsKept = 2, 3

// surpassedBy reports whether a process has got further than those that have ended early: to a later step, to more
// open ports, or to twice their age.
func (h *history) surpassedBy(c course) bool {
	if len(h.early) == 0 {
		return true
	}
	last, age := h.early[len(h.early)-1], loopLasts
	for _, e := range h.early {
		age = min(age, 2*e.lived)
	}
	return c.step > last.step || c.step == last.step && (c.opens > last.opens || c.lived > age)
}

// course returns how far the present process has come.
func (c *Container) course() (now course) {
	opens := c.ports().Opens
	c.locked(func() { now = course{c.step, opens - c.history.opensBefore, kernel.WorldTime().Sub(c.restarts.began)} })
	return now
}

func (c *Container) ports() (p hooks.Ports) {
	kernel.Unmarked(0, func() { p = hooks.OfHost(c.node.Host).Ports() })
	return p
}

func (c *Container) demand() hooks.Demand { return hooks.OfHost(c.node.Host).Demand() }

// noteBeginning is called before a process of the container starts.
func (c *Container) noteBeginning() {
	opens := c.ports().Opens
	c.locked(func() {
		h := &c.history
		h.opensBefore, h.disturbancesBefore = opens, c.runtime.Nodes.Weather().Disturbances
	})
}

// noteEnd is called when the node's process has ended by itself, with err or with success.
func (c *Container) noteEnd(err error, success bool) {
	if c.node.Process().Ending {
		return
	}
	now, serves := c.course(), c.shouldListen()
	weather, othersAreUp := c.runtime.Nodes.Weather(), c.runtime.Nodes.AllAreUp()
	c.locked(func() {
		h := &c.history
		h.ended, h.endedIn, h.failed = "its process exited with code 0", c.node.Incarnation(), !success
		if !success {
			h.ended = err.Error()
		}
		if c.step < len(c.Steps)-1 && (success || c.launched.MayFail) || c.launched.Until {
			return // its start script goes on
		}
		if h.instant++; !success || now.lived >= time.Second {
			h.instant = 0
		}
		early := (!success || serves) && now.lived < loopLasts
		if !early || len(h.early) >= suspectAfter && h.surpassedBy(now) {
			h.early, h.undisturbed = nil, 0
		}
		if !early {
			return
		}
		h.early = append(h.early[max(0, len(h.early)+1-earlyEndsKept):], now)
		if h.undisturbed++; weather.Faulty || weather.Disturbances != h.disturbancesBefore || !othersAreUp {
			h.undisturbed = 0
		}
	})
}

// TakenDown implements [node.Supervisor].
func (c *Container) TakenDown(wasRunning bool) {
	if wasRunning {
		now := c.course()
		c.locked(func() {
			if h := &c.history; h.surpassedBy(now) {
				h.early, h.undisturbed = nil, 0
			}
		})
	}
	c.hideNames()
}

// suspect returns the node's history, and reports whether it may be in a crash loop.
func (c *Container) suspect() (h history, yes bool) {
	now := c.course()
	c.locked(func() {
		h = c.history
		yes = len(h.early) >= suspectAfter && !(c.node.State() == node.Running && h.surpassedBy(now))
	})
	return h, yes
}

// ErrDown says that a node does not run.
var ErrDown = errors.New("its process does not run")

// Condition says what is wrong with the container.
func (c *Container) Condition() (is control.Condition) {
	h, suspect := c.suspect()
	said := c.LastWords()
	is.Ended = h.ended
	if suspect && h.undisturbed >= suspectAfter {
		is.Loops = fmt.Errorf("it keeps ending, the last time after %v: %s%s",
			h.early[len(h.early)-1].lived.Round(time.Millisecond), h.ended, said)
	}
	c.locked(func() {
		switch waits := c.scriptWaits(); {
		case waits != nil:
			is.Waits, is.Down = true, fmt.Errorf("%w%s", waits, said)
		case c.launched.Until && c.node.State() != node.Crashed && !c.finished && (c.node.State() == node.Running || h.failed):
			is.Waits = true
			is.Down = fmt.Errorf("its start script still waits for %q to succeed%s", strings.Join(c.launched.Args, " "), said)
		case c.node.State() == node.Running, c.finished, c.succeeded && c.node.State() == node.Exited && !h.failed:
		case h.ended != "" && h.endedIn == c.node.Incarnation():
			is.Down = fmt.Errorf("%w, because %s%s", ErrDown, h.ended, said)
		default:
			is.Down = ErrDown
		}
	})
	if ports := c.ports(); c.shouldListen() && !c.listensAt(ports.Open) {
		is.Deaf = c.deafness(ports)
		is.Elsewhere = !c.hasListened() && c.everOpened() != nil && !slices.ContainsFunc(c.demand().Waits, goesOnTrying)
	}
	return is
}

// FailsToStart reports whether the container's last process has failed early, or whether it has never opened a
// port that it has to. It may be called after the end of the world.
func (c *Container) FailsToStart() (fails bool) {
	deaf := c.Listen.Required && len(c.Listen.Ports) > 0 && !c.hasListened()
	c.locked(func() {
		h := &c.history
		fails = deaf && !c.finished || h.failed && len(h.early) > 0 && h.endedIn == c.node.Incarnation()
	})
	return fails
}

// listensAt reports whether some ports include one that the container names, and that others can reach.
func (c *Container) listensAt(ports []hooks.Port) bool {
	return slices.ContainsFunc(ports, func(p hooks.Port) bool {
		return !p.Loopback && slices.Contains(c.Listen.Ports, p.Number)
	})
}

// hasListened reports whether the node has ever opened one of the ports that its container names.
func (c *Container) hasListened() bool { return c.listensAt(c.ports().Ever) }

// shouldListen reports whether the node's service is known to be one that listens.
func (c *Container) shouldListen() bool {
	listen := &c.Listen
	if len(listen.Ports) == 0 {
		return false
	}
	return c.hasListened() || listen.Required && !slices.ContainsFunc(listen.Unless, func(name string) bool {
		other := Of(c.runtime.Nodes.Named(name))
		return other != nil && other.hasListened()
	}) && !c.servesElsewhere()
}

// deafness describes a node that listens at none of the ports of its container.
func (c *Container) deafness(ports hooks.Ports) error {
	listen := &c.Listen
	wanted := anyOf(listen.Ports)
	text, remedy := "it has never listened on "+wanted, ""
	if listen.Composed {
		remedy = fmt.Sprintf("If it need not listen, add compose.Ignore(%q, \"ports\").", listen.Service)
	}
	if c.listensAt(ports.Ever) {
		text, remedy = "it listened on "+wanted+" before, but does not now", ""
	}
	var others, loopback []int
	for _, p := range ports.Open {
		if !p.Loopback {
			others = append(others, p.Number)
		} else if slices.Contains(listen.Ports, p.Number) {
			loopback = append(loopback, p.Number)
		}
	}
	if loopback != nil {
		text += "; it has " + listPorts(loopback) + " open only on a loopback address, which no other node can reach"
	}
	if others != nil {
		text += "; it listens on " + listPorts(others) + " instead"
	}
	c.locked(func() {
		if h := &c.history; c.node.State() != node.Running && h.ended != "" {
			text += "; " + h.ended
		}
	})
	if said := c.LastWords(); said != "" {
		text += said
	} else {
		text += "; it has logged nothing"
	}
	return errors.New(strings.TrimSpace(text + "\n" + remedy))
}

// anyOf names some sorted ports in a sentence that denies them.
func anyOf(ports []int) string {
	if len(ports) == 1 {
		return fmt.Sprint("port ", ports[0])
	}
	return "any of the ports " + listPorts(ports)
}

// listPorts returns the first few of some sorted ports.
func listPorts(ports []int) string {
	const shown = 5
	ports = slices.Compact(slices.Clone(ports))
	text := strings.ReplaceAll(strings.Trim(fmt.Sprint(ports[:min(len(ports), shown)]), "[]"), " ", ", ")
	if len(ports) > shown {
		text += fmt.Sprintf(" and %d more", len(ports)-shown)
	}
	return text
}

// Ready returns what keeps a deployment from using the container, or nil. A job has to be done. Any other program has to
// listen at one of its ports. With await, one without ports has to listen at any, or to have run for a second.
func (c *Container) Ready(job, await bool) error {
	switch ports := c.ports(); {
	case job && !c.Finished():
		return errors.New("its job is not done" + c.LastWords())
	case len(c.Listen.Ports) > 0 && !c.listensAt(ports.Open):
		return c.deafness(ports)
	case await && !job && len(c.Listen.Ports) == 0 && !c.hasStarted():
		return errors.New("it neither listens nor keeps running" + c.LastWords())
	}
	return nil
}

// hasStarted reports whether the node's program listens, has run for a second, or has done its work.
func (c *Container) hasStarted() bool {
	listens := slices.ContainsFunc(c.ports().Open, func(p hooks.Port) bool { return !p.UDP && !p.Loopback })
	return c.Finished() || c.node.Running() && (listens || c.course().lived >= time.Second)
}
