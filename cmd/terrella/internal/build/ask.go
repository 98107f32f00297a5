package build

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/campaign"
	"github.com/terrella-go/terrella/internal/worker"
)

// Ask has a new process of a package's tests answer a request, and says how far it has come.
func Ask(ctx context.Context, p *campaign.Package, test string, q worker.Request) (*worker.Answer, error) {
	program := p.Program()
	var at atomic.Pointer[worker.Progress]
	at.Store(new(worker.Progress))
	status := func() (string, float64) {
		now := at.Load()
		if q.Keep != nil {
			return progressText(&q, now), 0 // it usually ends long before its limit
		}
		return progressText(&q, now), now.Done
	}
	stop := console.Screen.Watch(status)
	a, err := program.Ask(ctx, test, q, func(now worker.Progress) { at.Store(&now) })
	stop()
	var refused worker.Refusal
	switch {
	case ctx.Err() != nil:
		done, _ := status()
		return nil, console.Interruption(ctx, done)
	case errors.As(err, &refused):
		return nil, console.Usage("%w", err)
	case err != nil:
		return nil, console.Environment(fmt.Errorf("%s: %w", p.Path, err))
	}
	return a, nil
}

func progressText(q *worker.Request, at *worker.Progress) string {
	switch {
	case q.Verify != nil && at.Of == 0:
		return "replaying the failure"
	case q.Verify != nil:
		return fmt.Sprintf("%d of %s of the world, %d of them failed", at.Runs, source.Count(at.Of, "run"), at.Failed)
	case q.Keep != nil && at.Faults+at.Operations > 0:
		return fmt.Sprintf("minimizing: %s and %s are left after %s of the world; %.0f %% of the limit is used",
			source.Count(at.Faults, "fault"), source.Count(at.Operations, "operation"), source.Count(at.Runs, "run"), 100*at.Done)
	case q.Keep != nil:
		return fmt.Sprintf("minimizing: %s of the world", source.Count(at.Runs, "run"))
	}
	return "the world runs"
}
