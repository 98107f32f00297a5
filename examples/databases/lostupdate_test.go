package databases

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/terrella-go/terrella/examples/databases/internal/need"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// TestSpend: the wallet lacks just what was spent.
func TestSpend(t *testing.T) {
	need.Postgres(t)
	sim.Config{Runs: runs()}.Test(t, shoppingWorld(Spend))
}

// TestSpendUnlocked has to find the lost update. That takes no fault.
func TestSpendUnlocked(t *testing.T) {
	need.Postgres(t)
	sim.Config{Planted: true, Expect: lostUpdate, Runs: 100}.Test(t, shoppingWorld(SpendUnlocked))
}

func shoppingWorld(spend func(context.Context, *pgxpool.Pool, string, int) error) func(*sim.World) {
	const owner, clients, purchases, price = "ann", 2, 5, 10
	return func(w *sim.World) {
		db := services.Postgres(w, "db", services.Schema("schema.sql"))
		var shopping sync.WaitGroup
		shopping.Add(clients)
		for range clients {
			w.Client(func(ctx context.Context, n *sim.Node) {
				defer shopping.Done()
				pool := connect(w, db)
				defer pool.Close()
				random := w.Rand(n.Name())
				for range purchases {
					time.Sleep(time.Duration(random.IntN(20)) * time.Millisecond)
					if err := spend(ctx, pool, owner, price); err != nil {
						w.Fatal(err)
					}
				}
			})
		}
		shopping.Wait()

		pool := connect(w, db)
		defer pool.Close()
		var balance int
		if err := pool.QueryRow(w.T().Context(), "SELECT balance FROM wallets").Scan(&balance); err != nil {
			w.Fatal(err)
		}
		if spent := clients * purchases * price; balance != 1000-spent {
			w.Fatalf("%q has spent %d of 1000, but %d are left", owner, spent, balance)
		}
	}
}

// lostUpdate is the failure that TestSpendUnlocked expects.
const lostUpdate = `has spent \d+ of 1000, but \d+ are left`
