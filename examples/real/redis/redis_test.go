// Package redis tests the client redis/go-redis against miniredis, a server in Go that keeps all in memory.
package redis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"
	"github.com/terrella-go/terrella/sim"
)

// TestCounter: clients that add to a counter in transactions of their own never get the same number, whatever the client
// library repeats. The counter begins again with each process of the server, so that the process is part of the number.
func TestCounter(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Node("redis", func(ctx context.Context, n *sim.Node) error {
			s := miniredis.NewMiniRedis()
			if err := s.Set("process", fmt.Sprint(n.Incarnation())); err != nil {
				return err
			}
			if err := s.StartAddr(":6379"); err != nil {
				return err
			}
			<-ctx.Done()
			s.Close()
			return nil
		})
		var got numbers
		for range 3 {
			w.Client(func(ctx context.Context, n *sim.Node) {
				c := redis.NewClient(&redis.Options{Addr: "redis:6379"})
				defer c.Close()
				for ctx.Err() == nil {
					if number, err := next(ctx, c); err == nil {
						got.add(w, number)
					}
					time.Sleep(50 * time.Millisecond)
				}
			})
		}
		w.Inject(sim.Storm{})
		w.Run(time.Minute)
		w.Heal()
		var reached atomic.Bool
		w.Node("late", func(ctx context.Context, n *sim.Node) error {
			c := redis.NewClient(&redis.Options{Addr: "redis:6379"})
			defer c.Close()
			for ctx.Err() == nil && !reached.Load() {
				_, err := next(ctx, c)
				reached.Store(err == nil)
			}
			return nil
		})
		w.Eventually(time.Minute, "the counter can be reached", func() error {
			if !reached.Load() {
				return errors.New("it can't")
			}
			return nil
		})
	})
}

// next adds 1 to the counter, if nobody else does meanwhile, and returns the process and the sum.
func next(ctx context.Context, c *redis.Client) (number string, err error) {
	err = c.Watch(ctx, func(tx *redis.Tx) error {
		process, err := tx.Get(ctx, "process").Result()
		if err != nil {
			return err
		}
		n, err := tx.Get(ctx, "counter").Int()
		if err != nil && !errors.Is(err, redis.Nil) {
			return err
		}
		number = fmt.Sprintf("%s/%d", process, n+1)
		_, err = tx.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Set(ctx, "counter", n+1, 0).Err() })
		return err
	}, "counter", "process")
	return number, err
}

// numbers are those that clients have got.
type numbers struct {
	mu  sync.Mutex
	all []string
}

func (l *numbers) add(w *sim.World, number string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if slices.Contains(l.all, number) {
		w.Fatalf("two clients got the number %s", number)
	}
	l.all = append(l.all, number)
}
