package deploys

import (
	"context"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// A Wallet is a release of a service that takes payments from one balance, and sends a receipt for each.
type Wallet struct {
	// PayLock and ReceiptLock are the first statements of their transactions.
	PayLock, ReceiptLock string
	// KeyPrefix is stored with the key of each payment.
	KeyPrefix string
	Fee       int
	// Greeting is the text of a receipt.
	Greeting string
}

// Serve runs a replica until the context ends.
func (w Wallet) Serve(ctx context.Context, url string) error {
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return err
	}
	defer pool.Close()
	go func() {
		for ; ctx.Err() == nil; time.Sleep(time.Second) {
			send := func(tx pgx.Tx) error { return w.sendReceipts(ctx, tx) }
			pgx.BeginFunc(ctx, pool, send) // the next round tries again
		}
	}()
	return serve(ctx, http.HandlerFunc(func(rw http.ResponseWriter, req *http.Request) {
		pay := func(tx pgx.Tx) error { return w.pay(req.Context(), tx, req.FormValue("key")) }
		if err := pgx.BeginFunc(req.Context(), pool, pay); err != nil {
			http.Error(rw, err.Error(), http.StatusInternalServerError)
		}
	}))
}

func (w Wallet) pay(ctx context.Context, tx pgx.Tx, key string) error {
	const price = 10
	if _, err := tx.Exec(ctx, w.PayLock); err != nil {
		return err
	}
	var balance int
	if err := tx.QueryRow(ctx, `SELECT balance FROM wallet`).Scan(&balance); err != nil {
		return err
	}
	added, err := tx.Exec(ctx, `INSERT INTO payments (key) VALUES ($1) ON CONFLICT DO NOTHING`, w.KeyPrefix+key)
	if err != nil || added.RowsAffected() == 0 {
		return err
	}
	_, err = tx.Exec(ctx, `UPDATE wallet SET balance = $1`, balance-price-w.Fee)
	return err
}

func (w Wallet) sendReceipts(ctx context.Context, tx pgx.Tx) error {
	if _, err := tx.Exec(ctx, w.ReceiptLock); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, `INSERT INTO receipts (payment, text)
		SELECT id, $1 FROM payments WHERE id NOT IN (SELECT payment FROM receipts)`, w.Greeting)
	return err
}
