package databases

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/terrella-go/terrella/examples/databases/internal/need"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// TestPay: after a storm, each payment that was confirmed is there once.
func TestPay(t *testing.T) {
	need.Postgres(t)
	sim.Config{Runs: runs()}.Test(t, payingWorld(Pay))
}

// TestPayWithoutKey has to find a payment that was made twice.
func TestPayWithoutKey(t *testing.T) {
	need.Postgres(t)
	sim.Config{Planted: true, Expect: paidTwice, Runs: 100}.Test(t, payingWorld(PayWithoutKey))
}

func payingWorld(pay func(context.Context, *pgxpool.Pool, int, int) error) func(*sim.World) {
	return func(w *sim.World) {
		db := services.Postgres(w, "db", services.Schema("schema.sql"))
		result := make(chan int, 1)
		w.Client(func(ctx context.Context, _ *sim.Node) {
			pool := connect(w, db)
			defer pool.Close()
			invoice := 0
			for pay(ctx, pool, invoice, 995) == nil {
				invoice++
				time.Sleep(100 * time.Millisecond)
			}
			result <- invoice
		})
		w.Inject(sim.Storm{Every: 500 * time.Millisecond, Length: time.Second})
		w.Run(5 * time.Second)
		w.Heal()
		confirmed := <-result // the next invoice may be paid or not

		var paid []int
		w.Eventually(time.Minute, "the payments can be read", func() (err error) {
			paid, err = invoices(db.URL())
			return err
		})
		times := make([]int, confirmed+1)
		for _, invoice := range paid {
			times[invoice]++
		}
		for invoice, n := range times {
			if n > 1 || n == 0 && invoice < confirmed {
				w.Fatalf("invoice %d was paid %d times", invoice, n)
			}
		}
	}
}

// invoices returns the invoice of each payment.
func invoices(url string) ([]int, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return nil, err
	}
	defer conn.Close(ctx)
	rows, err := conn.Query(ctx, "SELECT invoice FROM payments")
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[int])
}

// paidTwice is the failure that TestPayWithoutKey expects.
const paidTwice = `^invoice \d+ was paid [2-9] times`
