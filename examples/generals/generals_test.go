package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/shared"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// TestOrders: whoever asks for the last order is told the last one that was confirmed, or one that was given since.
//
// With GENERALS_BUG=1 the messenger is content with a majority of the generals.
func TestOrders(t *testing.T) {
	sim.Config{Runs: planted.Worlds()}.Test(t, world(os.Getenv("GENERALS_BUG") != ""))
}

// TestFix runs one world of TestOrders on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestOrders", "GENERALS_BUG=1") }

// TestMajority is TestOrders with the mistake. Its worlds have to find it.
func TestMajority(t *testing.T) {
	if testing.Short() {
		t.Skip("long: searches for a rare bug")
	}
	sim.Config{Planted: true, Expect: symptom, Runs: 1000}.Test(t, world(true))
}

func world(majority bool) func(*sim.World) {
	return func(w *sim.World) {
		if err := w.Net().SetLinks(simnet.LAN); err != nil {
			w.Fatal(err)
		}
		for _, name := range []string{"a", "b", "c", "d"} {
			w.Program(name, main, "-listen=:80", "general")
		}
		w.Node("traitor", betray)
		w.Program("messenger", main, "-listen=:80", "-generals=http://a,http://b,http://c,http://d,http://traitor",
			fmt.Sprint("-majority=", majority), "messenger")
		text := func(order int) string { return fmt.Sprint("attack hill ", order) }
		var given, confirmed shared.Value[int]
		var wrong error
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for ctx.Err() == nil {
				order := given.Get() + 1
				given.Set(order)
				url := fmt.Sprint("http://messenger/orders/", order)
				if _, err := ask(ctx, http.MethodPut, url, text(order)); err == nil {
					confirmed.Set(order)
				}
				time.Sleep(2 * time.Second)
			}
		})
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for ctx.Err() == nil {
				before := confirmed.Get()
				if told, err := ask(ctx, http.MethodGet, "http://messenger/order", ""); err == nil {
					number := 0
					fmt.Sscan(told, &number)
					invented := number > 0 && told != fmt.Sprintf("%d %q", number, text(number))
					if number < before || number > given.Get() || invented {
						wrong = fmt.Errorf("order %d was confirmed, and the messenger says: %s", before, told)
					}
				}
				time.Sleep(200 * time.Millisecond)
			}
		})
		w.Invariant("the last order is known", func() error { return wrong })
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
	}
}

// betray is the general who lies. He confirms all orders and forgets them, and tells of one that nobody has given.
func betray(ctx context.Context, _ *sim.Node) error {
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /orders/{number}", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("GET /orders", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, "%d %q\n%d %q", 1, "attack hill 1", 1000, "retreat")
	})
	s := &http.Server{Addr: ":80", Handler: mux}
	defer context.AfterFunc(ctx, func() { s.Close() })()
	if err := s.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// The same programs on this machine's own loopback and in a folder of its own. The last general does not answer.
func TestForReal(t *testing.T) {
	addresses := loopback.Addresses(t, 6)
	urls := loopback.URLs(addresses)
	start := func(address string, args ...string) {
		data := filepath.Join(t.TempDir(), "orders")
		loopback.Start(t, run, append([]string{"-listen=" + address, "-data=" + data}, args...)...)
	}
	for _, address := range addresses[1:5] { // the fifth general never answers
		start(address, "general")
	}
	start(addresses[0], "-generals="+strings.Join(urls[1:], ","), "messenger")
	loopback.Await(t, func() bool {
		_, err := ask(t.Context(), http.MethodPut, urls[0]+"/orders/1", "attack")
		return err == nil
	})
	if told, err := ask(t.Context(), http.MethodGet, urls[0]+"/order", ""); err != nil || told != `1 "attack"` {
		t.Errorf("the messenger says %q, %v", told, err)
	}
}

// symptom is the failure that TestMajority expects.
const symptom = `^the last order is known: order \d+ was confirmed, and the messenger says: \d`
