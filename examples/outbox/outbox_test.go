package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/loopback"
	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/examples/internal/shared"
	"github.com/terrella-go/terrella/sim"
)

// TestOutbox: each order that the shop has confirmed has one invoice in the end.
//
// With OUTBOX_BUG=1 the shop notes that a message was sent before it is.
func TestOutbox(t *testing.T) { sim.Test(t, world(os.Getenv("OUTBOX_BUG") != "")) }

// TestFix runs one world of TestOutbox on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestOutbox", "OUTBOX_BUG=1") }

func world(markFirst bool) func(*sim.World) {
	return func(w *sim.World) {
		w.Program("billing", main, "-listen=:80", "billing")
		w.Program("shop", main, "-listen=:80", "-billing=http://billing", fmt.Sprint("-mark-first=", markFirst), "shop")
		var confirmed, found shared.Value[[]string]
		w.Client(func(ctx context.Context, n *sim.Node) {
			for i := 0; ctx.Err() == nil; i++ {
				order := fmt.Sprint(i)
				once, cancel := context.WithTimeout(ctx, 2*time.Second)
				if post(once, "http://shop/orders/"+order) == nil {
					confirmed.Set(append(confirmed.Get(), order))
				}
				cancel()
				time.Sleep(500 * time.Millisecond)
			}
		})
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		w.Node("auditor", func(ctx context.Context, _ *sim.Node) error {
			for ctx.Err() == nil {
				if all, err := invoices(ctx, "http://billing"); err == nil {
					found.Set(all)
				}
				time.Sleep(time.Second)
			}
			return nil
		})
		w.Eventually(time.Minute, "one invoice for each order", func() error { return compare(confirmed.Get(), found.Get()) })
	}
}

func compare(confirmed, found []string) error {
	for _, order := range confirmed {
		if n := len(slices.DeleteFunc(slices.Clone(found), func(s string) bool { return s != order })); n != 1 {
			return fmt.Errorf("order %s was confirmed, and has %d invoices", order, n)
		}
	}
	return nil
}

func invoices(ctx context.Context, billing string) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, billing+"/invoices", nil)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	return strings.Fields(string(data)), err
}

// TestMarkedTooEarly is TestOutbox with the mistake. Its worlds have to find it.
func TestMarkedTooEarly(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 300}.Test(t, world(true))
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	dir, addresses := t.TempDir(), loopback.Addresses(t, 2)
	billing, shop := "http://"+addresses[0], "http://"+addresses[1]
	loopback.Start(t, run, "-listen="+addresses[0], "-data="+filepath.Join(dir, "billing"), "billing")
	loopback.Start(t, run, "-listen="+addresses[1], "-data="+filepath.Join(dir, "shop"), "-billing="+billing, "shop")
	loopback.Await(t, func() bool { return post(t.Context(), shop+"/orders/7") == nil })
	loopback.Await(t, func() bool {
		all, err := invoices(t.Context(), billing)
		return err == nil && compare([]string{"7"}, all) == nil
	})
}

// symptom is the failure that TestMarkedTooEarly expects.
const symptom = `^one invoice for each order: .* was confirmed, and has 0 invoices`
