package brokers

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

func TestNATSInStorms(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds nats-server")
	}
	sim.Config{Runs: runs()}.Test(t, natsWorld(storm, services.Setting("sync_interval", "always")))
}

func TestNATSLosesByItsOwnDefault(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds nats-server")
	}
	crash := func(w *sim.World, _ *services.Server) {
		w.Inject(sim.Plan{"crash nats at 5s for 1s"})
		w.Run(6 * time.Second)
		w.Heal()
	}
	sim.Config{Planted: true, Expect: "^what is acknowledged stays: "}.Test(t, natsWorld(crash))
}

// A program that can do without some messages is right to rely on the stream that was set up for it.
func TestNATSKeepsItsStreams(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds nats-server")
	}
	sim.Config{Runs: runs()}.Test(t, func(w *sim.World) {
		s, ctx := services.NATS(w, "nats"), context.Background()
		must(w, withJetStream(s, func(js jetstream.JetStream) error {
			_, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: "events"})
			return err
		}))
		w.Inject(sim.Plan{"crash nats at 5s for 1s"})
		w.Run(10 * time.Second)
		must(w, withJetStream(s, func(js jetstream.JetStream) error {
			_, err := js.Publish(ctx, "events", nil)
			return err
		}))
	})
}

func natsWorld(t trouble, options ...services.Option) func(*sim.World) {
	return func(w *sim.World) {
		s, l := services.NATS(w, "nats", options...), newLedger()
		must(w, withJetStream(s, func(js jetstream.JetStream) error {
			_, err := js.CreateStream(context.Background(), jetstream.StreamConfig{Name: "events"})
			return err
		}))
		w.Client(func(ctx context.Context, n *sim.Node) {
			must(w, withJetStream(s, func(js jetstream.JetStream) error {
				repeat(ctx, n, func(key string) {
					if ack, err := js.Publish(ctx, "events", []byte(key)); err == nil {
						l.acknowledge(strconv.FormatUint(ack.Sequence, 10), key)
					}
				})
				return nil
			}))
		})
		t(w, s)
		l.check(w, func(ctx context.Context) (map[string]string, error) {
			found := make(map[string]string)
			return found, withJetStream(s, func(js jetstream.JetStream) error { return readStream(ctx, js, found) })
		})
	}
}

func withJetStream(s *services.Server, use func(jetstream.JetStream) error) error {
	c, err := nats.Connect(s.URL(), nats.MaxReconnects(-1), nats.RetryOnFailedConnect(true))
	if err != nil {
		return err
	}
	defer c.Close()
	js, err := jetstream.New(c)
	if err != nil {
		return err
	}
	return use(js)
}

// readStream notes each message by its number. It fails if the stream takes no new one.
func readStream(ctx context.Context, js jetstream.JetStream, found map[string]string) error {
	stream, err := js.Stream(ctx, "events")
	if err != nil {
		return err
	}
	if _, err := js.Publish(ctx, "events", nil); err != nil {
		return err
	}
	for i := range stream.CachedInfo().State.LastSeq {
		if m, err := stream.GetMsg(ctx, i+1); err == nil {
			found[strconv.FormatUint(i+1, 10)] = string(m.Data)
		} else if !errors.Is(err, jetstream.ErrMsgNotFound) {
			return err
		}
	}
	return nil
}
