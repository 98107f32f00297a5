package sim_test

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// A guardedContext takes a lock in Done, as a context of the program's own may do.
type guardedContext struct {
	context.Context
	mu sync.Mutex
}

func (c *guardedContext) Done() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.Context.Done()
}

// Done and Err of a context may wait for a goroutine that cancels it. The simulated network must not
// hold its own lock then.
func TestLookupWhileCancelled(t *testing.T) {
	sim.Config{Runs: 200}.Test(t, func(w *sim.World) {
		w.Node("b", func(context.Context, *sim.Node) error { select {} })
		w.Node("a", func(ctx context.Context, n *sim.Node) error {
			ctx, cancel := context.WithCancel(ctx)
			guarded := &guardedContext{Context: ctx}
			go func() {
				guarded.mu.Lock()
				defer guarded.mu.Unlock()
				cancel()
			}()
			for range 3 {
				runtime.Gosched()
				for _, ctx := range []context.Context{ctx, guarded} {
					if _, err := n.Net().LookupHost(ctx, "b"); err != nil && !errors.Is(err, context.Canceled) {
						return err
					}
				}
			}
			<-ctx.Done()
			if _, err := n.Net().LookupHost(guarded, "b"); !errors.Is(err, context.Canceled) {
				w.Errorf("a cancelled look-up returns %v", err)
			}
			return nil
		})
		w.Run(time.Second)
	})
}
