//go:build ignore

package worlds

import (
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fluent/fluent-logger-golang/fluent"

	"github.com/terrella-go/terrella/sim"
)

// The handlers of a service share a logger. After the faults, their events reach the collector.
func TestWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		var events atomic.Int64
		w.Node("collector", func(ctx context.Context, _ *sim.Node) error { return collect(ctx, &events) })
		w.Node("service", work)
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
		w.Heal()
		events.Store(0)
		// TCP may take a quarter of an hour to give up on a connection.
		w.Eventually(30*time.Minute, "events arrive", func() error {
			if events.Load() == 0 {
				return errors.New("none has arrived")
			}
			return nil
		})
	})
}

func work(ctx context.Context, _ *sim.Node) error {
	config := fluent.Config{FluentHost: "collector", MarshalAsJSON: true, WriteTimeout: 3 * time.Second}
	logger, err := fluent.New(config)
	for err != nil {
		if ctx.Err() != nil {
			return nil
		}
		time.Sleep(time.Second)
		logger, err = fluent.New(config)
	}
	defer logger.Close()
	var handlers sync.WaitGroup
	for handler := range 3 {
		handlers.Go(func() {
			for ctx.Err() == nil {
				logger.Post("access", map[string]int{"handler": handler}) // an event may be lost
				time.Sleep(rand.N(500 * time.Millisecond))
			}
		})
	}
	handlers.Wait()
	return nil
}

func collect(ctx context.Context, events *atomic.Int64) error {
	listener, err := net.Listen("tcp", ":24224")
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { listener.Close() })
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer conn.Close()
			stream := json.NewDecoder(conn)
			for stream.Decode(new([]any)) == nil {
				events.Add(1)
			}
		}()
	}
}
