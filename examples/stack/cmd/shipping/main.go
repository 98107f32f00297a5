// Shipping ships each order that has an invoice.
package main

import (
	"context"

	"example.com/shop/internal/orders"
	"github.com/jackc/pgx/v5"
)

func main() {
	ctx := orders.Context()
	db := orders.Database(ctx)
	orders.Consume(ctx, "shipping", orders.Billed, func(ctx context.Context, e orders.Event) error {
		return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
			// An event may come twice, also while an earlier attempt is still under way.
			if _, err := tx.Exec(ctx, "SELECT FROM orders WHERE id = $1 FOR UPDATE", e.Order); err != nil {
				return err
			}
			_, err := tx.Exec(ctx, `INSERT INTO shipments SELECT $1, $2
				WHERE NOT EXISTS (SELECT FROM shipments WHERE order_id = $1)`, e.Order, e.Invoice)
			return err
		})
	})
}
