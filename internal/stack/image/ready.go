package image

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim"
)

const (
	// Patience is how much virtual time a node gets to be ready, unless its health check says less.
	Patience = 10 * time.Minute
	// settledAfter is how long a server has to open no further port. Images expose the ports of features that are off.
	settledAfter = 5 * time.Second
	// SteadyWithoutPort and SteadyWithPort are how long a process that listens nowhere has to run to count as started,
	// if its container names no port, and if it names one.
	SteadyWithoutPort, SteadyWithPort = time.Second, 30 * time.Second
)

// Await returns when the node of the image has come up, or an error when Docker would call it unhealthy. Ports are
// those that the node has to open, if the user names any. The health check runs only with check. A patient caller waits
// on where Docker gives up.
func (r *Real) Await(w *sim.World, n *sim.Node, ports []int, check, patient bool) error {
	node, began := control.OfNode(n), w.Now()
	watch := watcher{world: w, node: n, wanted: ports}
	if len(ports) == 0 {
		watch.wanted = r.Ports
	}
	h := r.Health
	err, asked := errors.New("it has not come up"), began
	for pause := time.Millisecond; w.Now().Sub(began) < Patience; pause = min(2*pause, 100*time.Millisecond) {
		time.Sleep(pause)
		is, started := node.Condition(), watch.hasStarted()
		switch waited := w.Now().Sub(asked); {
		case is.Loops != nil:
			return fmt.Errorf("node %s does not come up: %w", n.Name(), is.Loops)
		case h == nil || !check:
			if started || node.Succeeded() {
				node.Settle()
				return nil
			}
			err = cmp.Or(is.Down, err)
		// A check can cost as much as the server's start. So it is not asked more often than under Docker, until the
		// ports suggest that it will succeed.
		case waited >= h.Interval || started && waited >= min(asked.Sub(began)/4, time.Second):
			if err = node.RunBeside(r.Check(), h.Timeout); err == nil {
				node.Settle()
				return nil
			}
			err, asked = fmt.Errorf("%q: %w", strings.Join(h.Args, " "), err), w.Now()
			limit := h.StartPeriod + time.Duration(h.Retries)*h.Interval
			if !patient && asked.Sub(watch.since) >= limit {
				return fmt.Errorf("node %s is unhealthy after %v: %w", n.Name(), limit, err)
			}
		}
	}
	return fmt.Errorf("node %s is not ready after %v: %w%s", n.Name(), Patience, err, node.LastWords())
}

// A watcher judges by its ports whether a container has started.
type watcher struct {
	world  *sim.World
	node   *sim.Node
	wanted []int

	incarnation   int
	since, opened time.Time // when that began, and when it last opened a port
	ports         int       // how many were open then
}

func (w *watcher) hasStarted() bool {
	now := w.world.Now()
	var open []int
	for _, p := range hooks.OfHost(w.node.Net()).Ports().Open {
		if !p.UDP && !p.Loopback {
			open = append(open, p.Number)
		}
	}
	if !w.node.Running() || w.node.Incarnation() != w.incarnation || w.since.IsZero() {
		w.incarnation, w.since = w.node.Incarnation(), now
	}
	if len(open) != w.ports {
		w.ports, w.opened = len(open), now
	}
	closed := slices.DeleteFunc(slices.Clone(w.wanted), func(port int) bool { return slices.Contains(open, port) })
	switch {
	case len(w.wanted) == 0:
		return len(open) > 0 || now.Sub(w.since) >= SteadyWithoutPort
	case len(closed) == 0:
		return true
	case len(closed) < len(w.wanted):
		return now.Sub(w.opened) >= settledAfter
	}
	return now.Sub(w.since) >= SteadyWithPort
}
