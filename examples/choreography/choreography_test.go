package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/web"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// TestChoreography: in the end, who has paid is sent the goods, and who is not sent any has their money.
//
// With CHOREOGRAPHY_BUG=1 the payment does nothing if it hears that goods are sold out before it hears of the order.
func TestChoreography(t *testing.T) { sim.Test(t, world(os.Getenv("CHOREOGRAPHY_BUG") != "")) }

// TestFix runs one world of TestChoreography on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestChoreography", "CHOREOGRAPHY_BUG=1") }

// TestOvertaken is TestChoreography with the mistake. Its worlds have to find it.
func TestOvertaken(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 300}.Test(t, world(true))
}

// services are the shop's, with those that each follows, and the goods of the stock.
var services = []struct{ name, follows, goods string }{
	{"order", "", ""},
	{"payment", "order,stock", ""},
	{"stock", "order", "lamp=1000"},
	{"delivery", "payment,stock", ""},
}

func world(forget bool) func(*sim.World) {
	return func(w *sim.World) {
		for _, s := range services {
			args := []string{"-listen=:80", "-follow=" + s.follows, fmt.Sprint("-forget=", forget), s.name}
			w.Program(s.name, main, append(args, strings.Fields(s.goods)...)...)
		}
		// The stock is far away, so that on a good day the payment hears of an order long before it is sold out.
		if err := w.Net().SetLink("stock", "payment", simnet.Link{Latency: simnet.Constant(50 * time.Millisecond)}); err != nil {
			w.Fatal(err)
		}
		var mu sync.Mutex
		var orders []string
		for range 2 {
			w.Client(func(ctx context.Context, n *sim.Node) {
				for i := 0; ctx.Err() == nil; i++ {
					order, item := fmt.Sprint(n.Name(), "-", i), sim.Draw(w, rapid.SampledFrom([]string{"lamp", "vase"}), "order")
					if buy(ctx, "order", order, item) == nil {
						mu.Lock()
						orders = append(orders, order)
						mu.Unlock()
					}
					time.Sleep(time.Second)
				}
			})
		}
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		audits := make(chan error)
		w.Node("auditor", func(ctx context.Context, _ *sim.Node) error {
			for {
				mu.Lock()
				err := audit(ctx, "payment", "delivery", orders)
				mu.Unlock()
				audits <- err
			}
		})
		w.Eventually(time.Minute, "money and goods go together", func() error { return <-audits })
	}
}

func buy(ctx context.Context, shop, order, item string) error {
	url := fmt.Sprint("http://", shop, "/orders/", order, "/", item)
	_, err := web.Ask(ctx, 2*time.Second, http.MethodPost, url, "")
	return err
}

// audit returns an error unless all orders are paid for and sent, or neither.
func audit(ctx context.Context, payment, delivery string, orders []string) error {
	last := make(map[string]map[string]string) // by service and order
	for _, service := range []string{payment, delivery} {
		events, err := fetch(ctx, service, 0)
		if err != nil {
			return err
		}
		last[service] = make(map[string]string)
		for _, e := range events {
			last[service][e.Order] = e.Kind
		}
	}
	for _, order := range orders {
		money, goods := last[payment][order], last[delivery][order]
		if money == "" || (money == paid) != (goods == sent) {
			return fmt.Errorf("order %s: the payment says %q, and the delivery %q", order, money, goods)
		}
	}
	return nil
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	dir := t.TempDir()
	var pairs []string // of names and addresses
	for i, address := range loopback.Addresses(t, len(services)) {
		pairs = append(pairs, services[i].name, address)
	}
	at := strings.NewReplacer(pairs...).Replace
	for _, s := range services {
		data := filepath.Join(dir, s.name)
		args := []string{"-listen=" + at(s.name), "-follow=" + at(s.follows), "-data=" + data, s.name}
		loopback.Start(t, run, append(args, strings.Fields(s.goods)...)...)
	}
	for _, item := range []string{"lamp", "vase"} {
		loopback.Await(t, func() bool { return buy(t.Context(), at("order"), "my-"+item, item) == nil })
	}
	loopback.Await(t, func() bool {
		return audit(t.Context(), at("payment"), at("delivery"), []string{"my-lamp", "my-vase"}) == nil
	})
}

// symptom is the failure that TestOvertaken expects.
const symptom = `^money and goods go together: .*: the payment says "\w*", and the delivery "\w*"`
