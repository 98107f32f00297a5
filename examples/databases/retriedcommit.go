package databases

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

// A retried commit. A payment is tried again after an error. But an error does not say that nothing was
// committed: perhaps only the answer was lost.

// Pay records a payment at most once. All attempts have the same key, and the table takes each key once.
func Pay(ctx context.Context, db *pgxpool.Pool, invoice, cents int) error {
	key := rand.Text()
	return retry(ctx, func(ctx context.Context) error {
		_, err := db.Exec(ctx, `INSERT INTO payments (invoice, cents, idempotency_key) VALUES ($1, $2, $3)
			ON CONFLICT (idempotency_key) DO NOTHING`, invoice, cents, key)
		return err
	})
}

// PayWithoutKey has the bug. If an attempt commits and its answer is lost, the next one pays again.
func PayWithoutKey(ctx context.Context, db *pgxpool.Pool, invoice, cents int) error {
	return retry(ctx, func(ctx context.Context) error {
		_, err := db.Exec(ctx, "INSERT INTO payments (invoice, cents) VALUES ($1, $2)", invoice, cents)
		return err
	})
}

// retry calls attempt until it succeeds or the context ends. Each call has half a second.
func retry(ctx context.Context, attempt func(context.Context) error) error {
	for {
		once, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
		err := attempt(once)
		cancel()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(200 * time.Millisecond):
		}
	}
}
