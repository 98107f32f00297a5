//go:build ignore

// Package nats tests any release of nats-server from 2.10 on.
package nats

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// TestLog has three replicas that sync each write.
func TestLog(t *testing.T) { testLog(t, true, func(*cluster) sim.Storm { return sim.Storm{} }) }

// TestLateSync has three replicas that sync as they do by default. Its storm leaves out errors of disks. They
// part replicas too, and the symptom would not tell the two causes apart.
func TestLateSync(t *testing.T) {
	testLog(t, false, func(*cluster) sim.Storm { return sim.Storm{Without: []string{"io-error", "disk-full"}} })
}

// TestBitRot is TestLog with flipped bits on one disk. The default storm damages no synced data.
func TestBitRot(t *testing.T) {
	testLog(t, true, func(c *cluster) sim.Storm {
		return sim.Storm{Damage: sim.Minority(c.nodes), Kinds: []string{"bit-rot", "kill"}}
	})
}

// system gives the servers two minutes to recover. They need up to 90 seconds to give up a connection between them
// that has gone silent: each sends a ping every 30 seconds, and lets two go unanswered.
func (c *cluster) system() workload.System[*client] {
	return workload.System[*client]{
		Servers: c.names, Connect: connect, Clients: 1, MaxValue: 64,
		Duration: 20 * time.Second, Recovery: 2 * time.Minute,
	}
}

func testLog(t *testing.T, always bool, storm func(*cluster) sim.Storm) {
	sim.Test(t, func(w *sim.World) {
		accept(w)
		c := start(w, always, "a", "b", "c")
		c.create(w, jetstream.LimitsPolicy)
		w.Inject(storm(c))
		workload.Run(w, c.system(), workload.Log[*client]{Append: publish, Read: read})
		if w.Failed() {
			c.diagnose(w)
		}
	})
}

// TestQueue has one server with a work queue, which syncs each write.
func TestQueue(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		accept(w)
		c := start(w, true, "a")
		c.create(w, jetstream.WorkQueuePolicy)
		w.Inject(sim.Storm{})
		var last, again atomic.Int64 // sequence numbers; one client puts
		put := func(ctx context.Context, conn *client, value string) error {
			seq, err := publish(ctx, conn, value)
			if err == nil {
				if before := last.Swap(seq); seq == 1 && before > 0 {
					again.Store(before)
				}
			}
			return err
		}
		workload.Run(w, c.system(), workload.Queue[*client]{Put: put, Take: take, Ack: ack, Redelivery: time.Second})
		if again.Load() > 0 {
			w.Errorf("sequence numbers start again %s: 1 follows %d", c.power(), again.Load())
		}
	})
}

func publish(ctx context.Context, c *client, value string) (int64, error) {
	answer, err := c.js.Publish(ctx, "event", []byte(value), jetstream.WithRetryAttempts(0))
	if err != nil {
		return 0, err
	}
	return int64(answer.Sequence), nil
}

// read asks any one replica for its own records. Releases before 2.11 send only the first.
func read(ctx context.Context, c *client, from int64) (records []workload.Record, _ error) {
	inbox, err := c.SubscribeSync(nats.NewInbox())
	if err != nil {
		return nil, err
	}
	defer inbox.Unsubscribe()
	question := fmt.Appendf(nil, `{"seq":%d,"next_by_subj":"event","batch":10000}`, max(from, 1))
	if err := c.PublishRequest("$JS.API.DIRECT.GET.events", inbox.Subject, question); err != nil {
		return nil, err
	}
	for {
		m, err := inbox.NextMsgWithContext(ctx)
		if err != nil {
			return nil, err
		}
		if status := m.Header.Get("Status"); status == "204" || status == "404" {
			return records, nil
		}
		seq, err := strconv.ParseInt(m.Header.Get("Nats-Sequence"), 10, 64)
		if err != nil {
			return nil, fmt.Errorf("the answer is no record: %v", m.Header)
		}
		records = append(records, workload.Record{Offset: seq, Value: string(m.Data)})
		if m.Header.Get("Nats-Num-Pending") == "" {
			return records, nil
		}
	}
}

func take(ctx context.Context, c *client) (_ string, err error) {
	if c.consumer == nil {
		if c.consumer, err = c.js.Consumer(ctx, "events", "workers"); err != nil {
			return "", err
		}
	}
	batch, err := c.consumer.FetchNoWait(1)
	if err != nil {
		return "", err
	}
	if c.taken = <-batch.Messages(); c.taken == nil {
		return "", errors.Join(batch.Error(), c.FlushWithContext(ctx)) // silence is no empty queue
	}
	return string(c.taken.Data()), nil
}

func ack(ctx context.Context, c *client, _ string) error { return c.taken.DoubleAck(ctx) }
