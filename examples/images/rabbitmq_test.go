package images

import (
	"context"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// The bug needs only a broken connection. Crashes would show it too, but each start of RabbitMQ takes seconds.
func TestPlaceUnconfirmed(t *testing.T) {
	need(t, "rabbitmq:3")
	network := sim.Storm{Kinds: []string{"isolate", "reset-conns"}}
	sim.Config{Runs: 30, Planted: true, Expect: "lost write"}.Test(t, orders(network, (*Orders).PlaceUnconfirmed))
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
	return storm("rabbitmq", faults, system,
		workload.Writes[*Orders]{
			Write: func(ctx context.Context, o *Orders, order string) error { return place(o, ctx, order) },
			Read:  func(ctx context.Context, o *Orders) ([]string, error) { return o.All(ctx) },
		})
}
