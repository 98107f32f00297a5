package databases

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/terrella-go/terrella/examples/databases/internal/need"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// TestItem: in a storm, customers see their own orders or an error. After it, the replica answers them.
func TestItem(t *testing.T) {
	need.Postgres(t)
	sim.Config{Runs: runs()}.Test(t, orderingWorld(Shop.Item))
}

// TestItemFromReplica has to find an order that its customer does not see.
func TestItemFromReplica(t *testing.T) {
	need.Postgres(t)
	sim.Config{Planted: true, Expect: staleRead, Runs: 100}.Test(t, orderingWorld(Shop.ItemFromReplica))
}

func orderingWorld(item func(Shop, context.Context, Receipt) (string, error)) func(*sim.World) {
	return func(w *sim.World) {
		primary := services.Postgres(w, "primary", services.Schema("schema.sql"))
		replica := services.Postgres(w, "replica", services.ReplicaOf(primary))

		// visit places an order and looks at it. It reports whether the replica has answered.
		visit := func(ctx context.Context, shop Shop, ordered string) (byReplica bool) {
			ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
			defer cancel()
			receipt, err := shop.Place(ctx, ordered)
			if err != nil {
				return false
			}
			time.Sleep(100 * time.Millisecond) // the browser follows a redirect
			before := shop.Primary.Stat().AcquireCount()
			shown, err := item(shop, ctx, receipt)
			switch {
			case errors.Is(err, pgx.ErrNoRows):
				w.Fatalf("order %d was placed, but the shop does not find it", receipt.Order)
			case err == nil && shown != ordered:
				w.Fatalf("order %d was placed for %q, but the shop shows %q", receipt.Order, ordered, shown)
			}
			return err == nil && shop.Primary.Stat().AcquireCount() == before
		}

		w.Client(func(ctx context.Context, _ *sim.Node) {
			shop := Shop{Primary: connect(w, primary), Replica: connect(w, replica)}
			for i := 0; ctx.Err() == nil; i++ {
				visit(ctx, shop, fmt.Sprint("book ", i))
				time.Sleep(100 * time.Millisecond)
			}
		})
		w.Inject(sim.Storm{Every: 500 * time.Millisecond, Length: time.Second})
		w.Run(5 * time.Second)
		w.Heal()

		shop := Shop{Primary: connect(w, primary), Replica: connect(w, replica)}
		defer shop.Primary.Close()
		defer shop.Replica.Close()
		// After a storm, the replica may wait on a dead connection to its primary until TCP gives up, after 15 minutes.
		w.Eventually(20*time.Minute, "the replica answers again", func() error {
			if !visit(context.Background(), shop, "pen") {
				return errors.New("it is down or behind")
			}
			return nil
		})
	}
}

// staleRead is the failure that TestItemFromReplica expects.
const staleRead = `^order \d+ was placed, but the shop does not find it`
