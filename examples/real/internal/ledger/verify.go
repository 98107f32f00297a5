package ledger

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// Verify has a new node call read until that succeeds. The world fails unless it does so in time, and
// finds each key that is acknowledged by now.
func (l *Ledger) Verify(w *sim.World, within time.Duration, name string, read func(context.Context) ([]string, error)) {
	acked := l.Acknowledged()
	var mu sync.Mutex
	var found []string
	failure := errors.New("nobody has read the keys")
	w.Node("reader", func(ctx context.Context, _ *sim.Node) error {
		for ctx.Err() == nil {
			keys, err := read(ctx)
			mu.Lock()
			found, failure = keys, err
			mu.Unlock()
			if err == nil {
				break
			}
			time.Sleep(100 * time.Millisecond)
		}
		return nil
	})
	w.Eventually(within, name, func() error {
		mu.Lock()
		defer mu.Unlock()
		if failure != nil {
			return failure
		}
		return l.Compare(acked, found)
	})
}
