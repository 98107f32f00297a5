package compose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim"
)

// The service that fails first is often not the one that is to blame. So a stack that does not come up tells of all.

// states returns the state and the last lines of each service but the one that has failed. It returns "" once the stack
// is up.
func (s *Stack) states(failed *running) string {
	if len(s.running) < 2 || isClosed(s.up) {
		return ""
	}
	lines := []string{"The stack has not come up. These are its other services:"}
	for _, r := range s.running {
		if r == failed {
			continue
		}
		if !isClosed(r.started) {
			lines = append(lines, fmt.Sprintf("  %s %s", r.Name, s.whyNotStarted(r)))
			continue
		}
		for _, n := range r.nodes {
			lines = append(lines, fmt.Sprintf("  %s %s", n.Name(), r.stateOf(n)))
			const most = 2
			for _, line := range control.OfNode(n).LastLines(most) {
				lines = append(lines, "    "+line)
			}
		}
	}
	return strings.Join(lines, "\n")
}

func (s *Stack) whyNotStarted(r *running) string {
	for _, d := range r.DependsOn {
		if other := s.find(d.Service); other != nil && !isClosed(other.reaches(d.Condition)) {
			return "waits for " + other.Name
		}
	}
	return "is starting"
}

// reaches returns the channel that is closed when a service meets a condition of depends_on.
func (r *running) reaches(condition string) chan struct{} {
	if condition == started {
		return r.started
	}
	return r.ready
}

func (r *running) stateOf(n *sim.Node) string {
	is := control.OfNode(n).Condition()
	var state string
	switch {
	case control.OfNode(n).Succeeded():
		return "has exited with code 0"
	case !n.Running():
		state = "is down"
	case isClosed(r.ready) && is.Err() == nil:
		state = "is ready"
	default:
		state = "runs, but is not ready"
	}
	if is.Ended != "" {
		state += "; earlier, " + is.Ended
	}
	return state
}

// advice returns what may explain why a service has given up.
func (s *Stack) advice(r *running) string {
	return strings.TrimSpace(s.adviceOnOrder(r) + "\n" + s.states(r))
}

// adviceOnOrder explains the end of a service that has started before one that it depends on was ready. If nobody has
// dialled that one yet, the service has ended for another reason.
func (s *Stack) adviceOnOrder(r *running) string {
	for _, d := range r.DependsOn {
		other := s.find(d.Service)
		if other != nil && d.Condition == started && !isClosed(other.ready) && other.wasDialled() {
			return fmt.Sprintf("%s was not ready yet. As under Docker, a plain depends_on waits only until a "+
				"container has started. Give %[1]s a health check, and %s the condition service_healthy, or let the "+
				"program try again.", other.Name, r.Name)
		}
	}
	return ""
}

// wasDialled reports whether any node has tried to connect to the service.
func (r *running) wasDialled() bool {
	return slices.ContainsFunc(r.nodes, func(n *sim.Node) bool {
		ports := hooks.OfHost(n.Net()).Ports()
		return ports.Used || len(ports.Lacking) > 0
	})
}
