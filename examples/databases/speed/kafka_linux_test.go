package speed

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/twmb/franz-go/pkg/kgo"
)

// BenchmarkThreeBrokers compares the CPU time of a world with a cluster of Kafka with that of a world with one broker.
func BenchmarkThreeBrokers(b *testing.B) {
	for _, rate := range []int{2, 50} {
		b.Run(fmt.Sprint(rate, "-records-a-second"), func(b *testing.B) {
			worlds(b, sim.Config{Runs: 1}, records(3, rate)) // it fills the caches
			var one, three time.Duration
			for b.Loop() {
				one += worlds(b, sim.Config{Runs: 4}, records(1, rate)).cpu
				three += worlds(b, sim.Config{Runs: 4}, records(3, rate)).cpu
			}
			b.ReportMetric(0, "ns/op") // it would include both sides
			b.ReportMetric(float64(three)/float64(one), "x-one-broker")
		})
	}
}

// records returns a world of 30 seconds, in which a producer waits for acks=all, and a group consumes its records.
func records(brokers, rate int) func(*sim.World) {
	return func(w *sim.World) {
		k := services.Kafka(w, "kafka", services.Brokers(brokers), services.Topic("orders", 3))
		run := func(step func(context.Context, *kgo.Client) error, options ...kgo.Opt) {
			w.Client(func(ctx context.Context, _ *sim.Node) {
				c, err := kgo.NewClient(append(options, kgo.SeedBrokers(k.Addr()))...)
				if err != nil {
					w.Fatal(err)
				}
				defer c.Close()
				for err == nil {
					err = step(ctx, c)
				}
				if ctx.Err() == nil {
					w.Fatal(err)
				}
			})
		}
		pace := time.NewTicker(time.Second / time.Duration(rate))
		defer pace.Stop()
		run(func(ctx context.Context, c *kgo.Client) error {
			select {
			case now := <-pace.C:
				return c.ProduceSync(ctx, &kgo.Record{Topic: "orders", Key: []byte(now.String())}).FirstErr()
			case <-ctx.Done():
				return ctx.Err()
			}
		})
		run(func(ctx context.Context, c *kgo.Client) error { return c.PollFetches(ctx).Err() },
			kgo.ConsumerGroup("shipping"), kgo.ConsumeTopics("orders"))
		w.Run(30 * time.Second)
	}
}
