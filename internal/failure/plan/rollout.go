package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
)

// A Rollout says how far a deploy has come when the request of a scenario is sent. The nodes are upgraded in the order
// in which they were added. All that are left follow once the request is done with.
type Rollout struct {
	// Upgraded is how many nodes have got the new release. Some may be jobs, such as migrations.
	Upgraded int `json:"upgraded,omitempty"`
	// Worker is the release that gets the first chance at the work which the request leaves behind, while the other is
	// paused. It is set if both run.
	Worker Release `json:"worker,omitempty"`
	// Stopped is how many of the last nodes have been stopped, if none is upgraded. Their work waits for the new release.
	Stopped int `json:"stopped,omitempty"`
	// Delay puts the request off, so that it comes at another moment between two rounds of a worker.
	Delay Duration `json:"delay,omitempty"`
	// Client is the one that sends the request, from 0. Clients may have different servers.
	Client int `json:"client,omitempty"`
}

// A Release is one of the two in a deploy.
type Release string

// The releases.
const (
	OldRelease Release = "old"
	NewRelease Release = "new"
)

// IsMixed reports whether both releases run.
func (r *Rollout) IsMixed() bool { return r != nil && r.Upgraded > 0 }

// Stage says when the request is sent, as in "just before the upgrade".
func (r *Rollout) Stage() string {
	switch {
	case r.IsMixed():
		return fmt.Sprintf("after the upgrade of %s, with its work left to the %s release",
			source.Count(r.Upgraded, "node"), r.Worker)
	case r.Stopped > 0:
		return "just before the upgrade, with " + source.Count(r.Stopped, "node") + " stopped"
	}
	return "just before the upgrade"
}

// String differs for all rollouts.
func (r *Rollout) String() string {
	parts := []string{r.Stage()}
	if r.Delay > 0 {
		parts = append(parts, "put off by "+time.Duration(r.Delay).String())
	}
	if r.Client > 0 {
		parts = append(parts, "from the second client")
	}
	return strings.Join(parts, ", ")
}

// check returns an error if the rollout makes no sense for its scenario.
func (r *Rollout) check(s Scenario) error {
	first := s.Steps[slices.IndexFunc(s.Steps, func(step Step) bool { return step.Start != Setup })]
	switch {
	case len(s.Requests()) != 1 || first.Request == "" || first.Copies > 0 || s.HasTest():
		return errors.New("plan.scenario has a rollout, so its setup has to be followed by one request, and then only skips")
	case min(r.Upgraded, r.Stopped, r.Client) < 0 || r.Client > 1:
		return errors.New("plan.scenario.rollout has a negative number, or another client than 0 or 1")
	case r.Delay < 0 || time.Duration(r.Delay) > time.Hour:
		return errors.New("plan.scenario.rollout has a delay that is negative, or longer than an hour")
	case r.IsMixed() && (r.Stopped > 0 || r.Worker != OldRelease && r.Worker != NewRelease):
		return fmt.Errorf("plan.scenario.rollout has upgraded nodes, so it needs the worker %q or %q, and can stop none",
			OldRelease, NewRelease)
	}
	return nil
}
