package etcd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/sim"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// TestHistory: clients put and get one key, and one watches it. Gets are linearizable. The watch
// delivers each put once, in the order of revisions.
//
// With SERIALIZABLE=1 a get is answered by one server alone. With WATCH_FROM_NOW=1 the watcher does
// not say at which revision a watch has to begin.
func TestHistory(t *testing.T) {
	serializable, fromNow := os.Getenv("SERIALIZABLE") != "", os.Getenv("WATCH_FROM_NOW") != ""
	sim.Test(t, func(w *sim.World) {
		start(w)
		var h histories
		for i := range hosts {
			w.Client(func(ctx context.Context, _ *sim.Node) { h.use(ctx, i, serializable) })
		}
		w.Client(func(ctx context.Context, _ *sim.Node) { h.watch(ctx, w, len(hosts), fromNow) })
		w.Inject(storm())
		w.Run(30 * time.Second)
		w.Heal()
		checker.Linearizable(w, checker.Register(""), &h.register)
		checker.Linearizable(w, checker.GrowingSet[string](), &h.events)
	})
}

// TestFix runs one world of TestHistory with and without each mistake. Only the first may fail.
func TestFix(t *testing.T) {
	planted.Compare(t, "TestHistory", "SERIALIZABLE=1")
	planted.Compare(t, "TestHistory", "WATCH_FROM_NOW=1")
}

const (
	key      = "register"
	patience = 2 * time.Second
)

type (
	op     = checker.Op[string]
	result = checker.OpResult[string]
)

// histories describe the key in two ways.
type histories struct {
	register checker.History[op, result]   // its latest value
	events   checker.History[op, []string] // all values that were put, as the watcher has got them
}

// eachServer calls visit with a client of one server after the other, until the context ends.
func eachServer(ctx context.Context, first int, visit func(*clientv3.Client)) {
	for i := first; ctx.Err() == nil; i++ {
		c, err := clientv3.New(clientv3.Config{Endpoints: []string{hosts[i%len(hosts)] + ":2379"}, Logger: zap.NewNop()})
		if err == nil {
			visit(c)
			c.Close()
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// use gets and puts in turn. It changes servers after an error.
func (h *histories) use(ctx context.Context, client int, serializable bool) {
	puts := 0
	eachServer(ctx, client, func(c *clientv3.Client) {
		for h.get(ctx, c, client, serializable) == nil {
			puts++
			if h.put(ctx, c, client, fmt.Sprint(client, "-", puts)) != nil {
				return
			}
			time.Sleep(300 * time.Millisecond)
		}
	})
}

func (h *histories) get(ctx context.Context, c *clientv3.Client, client int, serializable bool) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var options []clientv3.OpOption
	if serializable {
		options = append(options, clientv3.WithSerializable())
	}
	_, err := h.register.Do(client, op{Kind: checker.Read}, func() (result, error) {
		got, err := c.Get(ctx, key, options...)
		if err != nil || len(got.Kvs) == 0 {
			return result{}, err
		}
		return result{Value: string(got.Kvs[0].Value)}, nil
	})
	return err
}

func (h *histories) put(ctx context.Context, c *clientv3.Client, client int, value string) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_, err := h.register.Do(client, op{Kind: checker.Write, Value: value}, func() (result, error) {
		_, err := h.events.Do(client, op{Kind: checker.Add, Value: value}, func() ([]string, error) {
			_, err := c.Put(ctx, key, value)
			return nil, err
		})
		return result{}, err
	})
	return err
}

// watch follows the key. Once a second it catches up, which counts as a read of all values.
func (h *histories) watch(ctx context.Context, w *sim.World, client int, fromNow bool) {
	f := &follower{w: w}
	eachServer(ctx, 0, func(c *clientv3.Client) {
		from := f.revision + 1
		if fromNow {
			from = 0
		}
		// Watch waits for the server, so a timer limits that.
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		limit := time.AfterFunc(patience, cancel)
		events := c.Watch(ctx, key, clientv3.WithRev(from))
		limit.Stop()
		catchUp := func() ([]string, error) { return f.catchUp(ctx, c, events) }
		for {
			time.Sleep(time.Second)
			if _, err := h.events.Do(client, op{Kind: checker.Read}, catchUp); err != nil {
				return
			}
		}
	})
}

// A follower holds what watches have delivered.
type follower struct {
	w        *sim.World
	values   []string
	revision int64 // of the last value
}

// catchUp asks for the key's latest revision, takes events up to that, and returns all values.
func (f *follower) catchUp(ctx context.Context, c *clientv3.Client, events clientv3.WatchChan) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	got, err := c.Get(ctx, key)
	if err != nil {
		return nil, err
	}
	for len(got.Kvs) > 0 && f.revision < got.Kvs[0].ModRevision {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case batch, ok := <-events:
			if !ok {
				return nil, errors.New("the watch has ended")
			}
			for _, e := range batch.Events {
				if e.Kv.ModRevision <= f.revision {
					f.w.Fatalf("the watch delivers revision %d after revision %d", e.Kv.ModRevision, f.revision)
				}
				f.values, f.revision = append(f.values, string(e.Kv.Value)), e.Kv.ModRevision
			}
		}
	}
	return slices.Clone(f.values), nil
}
