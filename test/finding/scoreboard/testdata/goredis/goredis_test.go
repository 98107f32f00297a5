//go:build ignore

// Package goredis tests redis/go-redis with a real server.
package goredis

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// TestReplies checks that each command gets its own reply or an error, and that the client works after the faults.
// Three goroutines share a client with the default options, and send pipelines of one to five commands.
func TestReplies(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		addr := services.Redis(w, "redis").Addr()
		var sent, answered atomic.Int64
		w.Node("app", func(ctx context.Context, _ *sim.Node) error {
			client := redis.NewClient(&redis.Options{Addr: addr})
			defer client.Close()
			var users sync.WaitGroup
			for user := range 3 {
				users.Go(func() {
					rng := w.Rand(fmt.Sprint("user ", user))
					for ; ctx.Err() == nil; time.Sleep(time.Duration(rng.IntN(1000)) * time.Millisecond) {
						if echo(ctx, w, client, &sent, 1+rng.IntN(5)) == nil {
							answered.Add(1)
						}
					}
				})
			}
			users.Wait()
			return nil
		})
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
		w.Heal()
		before := answered.Load()
		w.Eventually(time.Minute, "the client works again", func() error {
			if count := answered.Load() - before; count < 10 {
				return fmt.Errorf("only %d pipelines have succeeded", count)
			}
			return nil
		})
	})
}

// echo has the server repeat some new words, in one pipeline.
func echo(ctx context.Context, w *sim.World, client *redis.Client, sent *atomic.Int64, count int) error {
	pipe := client.Pipeline()
	var replies []*redis.StringCmd
	for range count {
		replies = append(replies, pipe.Echo(ctx, fmt.Sprint("word-", sent.Add(1))))
	}
	_, err := pipe.Exec(ctx)
	for _, r := range replies {
		// If Exec gets no connection, it leaves the commands without a reply and without an error.
		if word := r.Args()[1]; r.Err() == nil && r.Val() != word && (err == nil || r.Val() != "") {
			w.Errorf("a command gets a wrong reply: ECHO %s returns %q", word, r.Val())
		}
	}
	return err
}
