// Refunds pays back each order that is cancelled, once.
package main

import (
	"context"

	"example.com/shop/internal/orders"
)

// refund notes the event and makes the refund in one statement, so a crash leaves both or neither.
const refund = `WITH added AS (INSERT INTO seen VALUES ($1) ON CONFLICT DO NOTHING RETURNING key)
	INSERT INTO refunds SELECT key FROM added`

func main() {
	ctx := orders.Context()
	db := orders.Database(ctx)
	orders.Consume(ctx, "refunds", "cancelled", func(ctx context.Context, e orders.Event) error {
		_, err := db.Exec(ctx, refund, e.Order)
		return err
	})
}
