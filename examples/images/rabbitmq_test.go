package images

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

var newQueue = os.Getenv("NEW_QUEUE") != ""

// This storm has only a few power failures, because each start of RabbitMQ takes seconds of real time.
func TestPlaceUnconfirmed(t *testing.T) {
	need(t, "rabbitmq:3")
	crashes := sim.Storm{Kinds: []string{"crash"}, Every: 5 * time.Second, Length: time.Second}
	sim.Config{Runs: 30, Planted: true, Expect: "lost write"}.Test(t, orders(crashes, (*Orders).PlaceUnconfirmed))
}

func TestRabbitMQInStorms(t *testing.T) {
	need(t, "rabbitmq:3")
	sim.Config{Runs: 30}.Test(t, orders(sim.Storm{}, (*Orders).Place))
}

func orders(faults sim.Storm, place func(*Orders, context.Context, string) error) func(*sim.World) {
	connect := func(ctx context.Context, _ *sim.Node, server string) (*Orders, error) {
		return Dial(ctx, server, "shop", password)
	}
	system := workload.System[*Orders]{Servers: []string{"rabbitmq:5672"}, Connect: connect}
	return func(w *sim.World) {
		up(w, "rabbitmq")
		if err := declareQueues(); err != nil {
			w.Fatal(err)
		}
		storm(w, faults, system, workload.Writes[*Orders]{
			Write: func(ctx context.Context, o *Orders, order string) error { return place(o, ctx, order) },
			Read:  func(ctx context.Context, o *Orders) ([]string, error) { return o.All(ctx) },
		})
	}
}

// declareQueues makes the queue of orders, and then another. RabbitMQ 3.10 can forget the last queue that it has declared,
// with all its messages. To search for that bug instead, set NEW_QUEUE=1.
func declareQueues() error {
	if newQueue {
		return nil
	}
	o, err := Dial(context.Background(), "rabbitmq:5672", "shop", password)
	if err != nil {
		return err
	}
	defer o.Close()
	time.Sleep(100 * time.Millisecond)
	const durable = true
	_, err = o.channel.QueueDeclare("unused", durable, false, false, false, nil)
	return err
}
