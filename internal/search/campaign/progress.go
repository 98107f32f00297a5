package campaign

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// Describe says what a worker does for a request, how far it is, and what it has found so far. Before the worker has
// said anything, the progress is zero.
func Describe(q *worker.Request, at worker.Progress) string {
	stage := "running the world"
	switch {
	case q.Keep != nil && at.Runs > 0:
		stage = "minimizing"
	case q.Verify != nil && at.Of > 0:
		stage = "trying variations"
	case q.Replay == nil:
		stage = "repeating the failure"
	}
	stage = cmp.Or(outside.Line(at.Stage), stage)
	switch {
	case at.Of > 0 && q.Verify != nil:
		return fmt.Sprintf("%s: %d of %s, %d failed", stage, at.Runs, source.Count(at.Of, "run"), at.Failed)
	case at.Of > 0:
		return fmt.Sprintf("%s: %d of %s", stage, at.Runs, source.Count(at.Of, "run"))
	case at.Faults+at.Operations > 0:
		text := fmt.Sprintf("%s: %s and %s are left after %s", stage,
			source.Count(at.Faults, "fault"), source.Count(at.Operations, "operation"), source.Count(at.Runs, "run"))
		if at.Done > 0 {
			text += fmt.Sprintf("; %.0f %% of the budget is used", 100*at.Done)
		}
		return text
	case at.Runs > 0:
		return fmt.Sprintf("%s: %s", stage, source.Count(at.Runs, "run"))
	}
	return stage
}

// announce adds a request about a failure to those that [Status.Doing] tells of, until end is called.
func (c *Campaign) announce(t *target, q *worker.Request) (tell func(worker.Progress), end func()) {
	text := new(string)
	tell = func(at worker.Progress) {
		c.mu.Lock()
		defer c.mu.Unlock()
		*text = t.Test + ": " + Describe(q, at)
	}
	tell(worker.Progress{})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.doing = append(c.doing, text)
	return tell, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.doing = slices.DeleteFunc(c.doing, func(other *string) bool { return other == text })
	}
}
