package compose

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim"
)

// prepareHealth works out how the health check of a service runs.
func (s *service) prepareHealth(canRun func() error) {
	h := s.Health
	if h == nil {
		return
	}
	steps, missing := translate(h.Steps, "")
	why := h.Why
	if h.Script != nil && canRun() == nil {
		if step, lacking := scriptStep(h.Script, s.Files, s.Env, ""); lacking == nil || h.Steps == nil || missing != nil {
			steps, missing, why = []control.Step{step}, lacking, ""
			s.notePrograms(h.Script, step)
		}
	}
	switch {
	case s.server != nil && (missing != nil || why != ""):
		s.Notes = append(s.Notes, "its health check can't run here, so it counts as healthy when its server answers")
	case why != "":
		s.problem("healthcheck", "its health check can't run in a world: %s", why)
	case missing != nil:
		s.problem("healthcheck", "its health check runs %s, which is not installed", strings.Join(missing, " and "))
	default:
		s.health = steps
	}
}

// checkHealth runs the health check of a service once.
func (s *service) checkHealth(n *sim.Node) (err error) {
	for _, step := range s.health {
		if err = control.OfNode(n).RunBeside(step, s.Health.Timeout); err != nil && !step.MayFail {
			break
		}
	}
	return err
}

// awaitHealth returns when a node is healthy, or an error when Docker would call it unhealthy. At first it asks more
// often than Docker, so that worlds don't spend their time here. If it is patient, it never gives up early.
func (s *service) awaitHealth(w *sim.World, n *sim.Node, patient bool) error {
	h, began := s.Health, w.Now()
	retries := time.Duration(max(h.Retries, 1))
	since, starts := began, n.Incarnation()
	var slowest time.Duration
	for pause := 10 * time.Millisecond; ; {
		time.Sleep(pause)
		asked := w.Now()
		err := cmp.Or(s.checkHealth(n), control.OfNode(n).Condition().Loops)
		if err == nil {
			return nil
		}
		restarts := s.container.Restart != api.RestartNever && !n.Running()
		if now := n.Incarnation(); now != starts || restarts { // each restart begins the count anew
			since, starts = w.Now(), now
		}
		// Docker's interval runs from the end of one check to the start of the next.
		slowest = max(slowest, w.Now().Sub(asked).Round(time.Second))
		limit, waited := h.StartPeriod+retries*h.Interval+(retries-1)*slowest, asked.Sub(since)
		if patient || asked.Sub(began) >= max(limit, patience) {
			limit, waited = max(limit, patience), asked.Sub(began)
		}
		if waited >= limit {
			return fmt.Errorf("node %s is unhealthy after %v: %q: %w", n.Name(), limit, strings.Join(h.Args, " "), err)
		}
		// A check may start real programs, so one that keeps failing is asked more and more seldom.
		pause = max(min(2*pause, h.Interval, time.Second), min(asked.Sub(began)/10, limit-waited))
	}
}

const patience = image.Patience

// poll calls f until it returns nil, at first often. After the limit it returns f's error.
func poll(w *sim.World, limit, longestPause time.Duration, f func() error) error {
	began := w.Now()
	for pause := 10 * time.Millisecond; ; pause = min(2*pause, longestPause) {
		time.Sleep(pause)
		if err := f(); err == nil || w.Now().Sub(began) >= limit {
			return err
		}
	}
}

// awaitStart returns when a node without a health check is ready, which is when it listens. One that names no port, or
// does not open it, is ready when its process has run for some time. A closed port is no error yet, because the node may
// wait for something that the test starts after Up.
func (s *service) awaitStart(w *sim.World, n *sim.Node) error {
	steady := image.SteadyWithoutPort
	if len(s.Ports) > 0 {
		steady = image.SteadyWithPort
	}
	first := n.Incarnation()
	since, incarnation := w.Now(), first
	err := poll(w, patience, 250*time.Millisecond, func() error {
		if !n.Running() || n.Incarnation() != incarnation || control.OfNode(n).Condition().Waits {
			since, incarnation = w.Now(), n.Incarnation()
		}
		listens := slices.ContainsFunc(hooks.OfHost(n.Net()).Ports().Open, func(p hooks.Port) bool {
			return !p.UDP && (len(s.Ports) == 0 || slices.Contains(s.Ports, p.Number))
		})
		switch is := control.OfNode(n).Condition(); {
		case control.OfNode(n).Succeeded():
			return nil
		case listens || w.Now().Sub(since) >= steady:
			return is.Loops
		case is.Waits || is.Down != nil && n.Incarnation() == first:
			return is.Down
		case is.Ended != "":
			return fmt.Errorf("it keeps ending: %s%s", is.Ended, control.OfNode(n).LastWords())
		}
		return errors.New("faults keep taking it down" + control.OfNode(n).LastWords())
	})
	if err != nil {
		return fmt.Errorf("node %s is not ready after %v: %w", n.Name(), patience, err)
	}
	return nil
}

// awaitPorts returns when a node that should listen does so.
func awaitPorts(w *sim.World, n *sim.Node) error {
	deaf := func() error { return control.OfNode(n).Condition().Deaf }
	if deaf() == nil {
		return nil
	}
	if err := poll(w, patience, 250*time.Millisecond, deaf); err != nil {
		return fmt.Errorf("node %s is not ready after %v: %w", n.Name(), patience, err)
	}
	return nil
}

// awaitEnd returns when the job of a node is done.
func awaitEnd(w *sim.World, n *sim.Node) error {
	return poll(w, patience, 250*time.Millisecond, func() error {
		if control.OfNode(n).Succeeded() {
			return nil
		}
		return fmt.Errorf("the job of node %s is not done after %v%s", n.Name(), patience, control.OfNode(n).LastWords())
	})
}
