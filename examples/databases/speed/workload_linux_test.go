package speed

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"
)

// A load connects to a server, and runs n transactions, one after the other.
type load func(ctx context.Context, url string, n int) error

func deposits(ctx context.Context, url string, n int) error {
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	for i := range n {
		if err := deposit(ctx, conn, i); err != nil {
			return err
		}
	}
	return nil
}

// deposit is a transaction like that of pgbench. It has seven statements, with BEGIN and COMMIT.
func deposit(ctx context.Context, conn *pgx.Conn, i int) error {
	account, teller, amount := i*7919%10_000, i%10, 1+i%100
	return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		for _, s := range []struct {
			sql  string
			args []any
		}{
			{"UPDATE accounts SET balance = balance + $1 WHERE id = $2", []any{amount, account}},
			{"SELECT balance FROM accounts WHERE id = $1", []any{account}},
			{"UPDATE tellers SET balance = balance + $1 WHERE id = $2", []any{amount, teller}},
			{"UPDATE branches SET balance = balance + $1 WHERE id = 0", []any{amount}},
			{"INSERT INTO history VALUES ($1, $2, $3, now())", []any{teller, account, amount}},
		} {
			tag, err := tx.Exec(ctx, s.sql, s.args...)
			if err != nil {
				return err
			}
			if tag.RowsAffected() != 1 {
				return fmt.Errorf("%s: %d rows; want 1", s.sql, tag.RowsAffected())
			}
		}
		return nil
	})
}

func increments(ctx context.Context, url string, n int) error {
	options, err := redis.ParseURL(url)
	if err != nil {
		return err
	}
	client := redis.NewClient(options)
	defer client.Close()
	for i := range int64(n) {
		sum, err := client.Incr(ctx, "counter").Result()
		if err != nil {
			return err
		}
		if sum != i+1 {
			return fmt.Errorf("the counter is %d; want %d", sum, i+1)
		}
	}
	return nil
}
