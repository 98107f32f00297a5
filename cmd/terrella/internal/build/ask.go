package build

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// Ask has a new process of a package's tests answer a request, and says how far it has come.
func Ask(ctx context.Context, p *campaign.Package, test string, q worker.Request) (*worker.Answer, error) {
	program := p.Program()
	var at atomic.Pointer[worker.Progress]
	at.Store(new(worker.Progress))
	status := func() (string, float64) {
		now := at.Load()
		if q.Keep != nil {
			return campaign.Describe(&q, *now), 0 // it usually ends long before its limit
		}
		return campaign.Describe(&q, *now), now.Done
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

// Minimize has a process of the tests minimize a failure and keep it.
func Minimize(ctx context.Context, p *campaign.Package, test string, k worker.Keep) (*worker.Kept, error) {
	a, err := Ask(ctx, p, test, worker.Request{Keep: &k})
	switch {
	case err != nil:
		return nil, err
	case a.Kept == nil || !a.Kept.Repeats:
		return nil, &console.ExitError{
			Code: console.ExitNondeterministic,
			Err:  errors.New("the failure does not occur a second time in one process: something outlives its world"),
		}
	case a.Kept.Accepted != "":
		return nil, console.Environment(fmt.Errorf("the failure is that of %s, which the test accepts", a.Kept.Accepted))
	case a.Kept.Trouble != "":
		return nil, console.Environment(errors.New(a.Kept.Trouble))
	}
	return a.Kept, nil
}
