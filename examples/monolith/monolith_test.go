package main

import (
	"context"
	"errors"
	"fmt"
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

// TestBooks: each book is in the stock or was sold, and confirmed orders are sold.
//
// With MONOLITH_BUG=1 the shop believes that nothing has happened if the stock returns an error.
func TestBooks(t *testing.T) { sim.Test(t, world(true, os.Getenv("MONOLITH_BUG") != "")) }

// TestFix runs one world of TestBooks on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestBooks", "MONOLITH_BUG=1") }

// TestTrust is TestBooks with the mistake. Its worlds have to find it.
func TestTrust(t *testing.T) {
	sim.Config{Planted: true, Expect: symptom, Runs: 300}.Test(t, world(true, true))
}

// TestMonolith: as long as both modules run in one process, the mistake is none.
func TestMonolith(t *testing.T) { sim.Test(t, world(false, true)) }

func world(split, trust bool) func(*sim.World) {
	return func(w *sim.World) {
		stock := "shop"
		if split {
			stock = "stock"
			w.Program("stock", main, "-listen=:80", "stock")
			w.Program("shop", main, "-listen=:80", "-stock=http://stock", fmt.Sprint("-trust=", trust), "shop")
		} else {
			w.Program("shop", main, "-listen=:80", fmt.Sprint("-trust=", trust))
		}
		var confirmed shared.Value[[]string]
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for i := 0; ctx.Err() == nil; i++ {
				order := fmt.Sprint(i)
				if _, err := ask(ctx, http.MethodPost, "http://shop/orders/"+order); err == nil {
					confirmed.Set(append(confirmed.Get(), order))
				}
				time.Sleep(300 * time.Millisecond)
			}
		})
		w.Inject(sim.Storm{})
		w.Run(20 * time.Second)
		w.Heal()
		result := shared.Of(errors.New("nobody has counted yet"))
		w.Node("auditor", func(ctx context.Context, _ *sim.Node) error {
			for ctx.Err() == nil {
				result.Set(count(ctx, "http://shop", "http://"+stock, confirmed.Get()))
				time.Sleep(time.Second)
			}
			return nil
		})
		w.Eventually(time.Minute, "each book is in the stock or was sold", func() error { return result.Get() })
	}
}

func count(ctx context.Context, shop, stock string, confirmed []string) error {
	left, err := ask(ctx, http.MethodGet, stock+"/books")
	if err != nil {
		return err
	}
	orders, err := ask(ctx, http.MethodGet, shop+"/orders")
	if err != nil {
		return err
	}
	sold := strings.Fields(orders)
	for _, order := range confirmed {
		if !slices.Contains(sold, order) {
			return fmt.Errorf("order %s was confirmed, and not sold", order)
		}
	}
	if left != fmt.Sprint(books-len(sold)) {
		return fmt.Errorf("of %d books %d were sold, and %s are left", books, len(sold), left)
	}
	return nil
}

// The same programs on this machine's own loopback and in a folder of its own.
func TestForReal(t *testing.T) {
	addresses := loopback.Addresses(t, 2)
	shop, stock := "http://"+addresses[0], "http://"+addresses[1]
	loopback.Start(t, run, "-listen="+addresses[0], "-data="+filepath.Join(t.TempDir(), "data"), "-stock="+stock, "shop")
	loopback.Start(t, run, "-listen="+addresses[1], "-data="+filepath.Join(t.TempDir(), "data"), "stock")
	order := 0
	loopback.Await(t, func() bool {
		order++
		_, err := ask(t.Context(), http.MethodPost, fmt.Sprint(shop, "/orders/", order))
		return err == nil
	})
	if err := count(t.Context(), shop, stock, []string{fmt.Sprint(order)}); err != nil {
		t.Error(err)
	}
}

// symptom is the failure that TestTrust expects.
const symptom = `^each book is in the stock or was sold: .*: of \d+ books \d+ were sold`
